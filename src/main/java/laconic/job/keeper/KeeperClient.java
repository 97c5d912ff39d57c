package laconic.job.keeper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.job.Keeper;
import laconic.job.KeeperPort;
import laconic.job.KeeperStatus;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.ByteCounter;
import laconic.network.call.KeeperCall;
import laconic.network.socket.HostPort;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;

/** A machine's requests to the run's keeper. They throw {@link KeeperPort.Unavailable} if the keeper or the way to it fails. */
public record KeeperClient(
        SharedInvitation invitation, HostPort address, Consumer<String> notices, ByteCounter traffic) {
    public static final String VARIABLE = "LACONIC_KEEPER";

    private static final int NAMED_MAX = 5;

    public KeeperClient(SharedInvitation invitation, HostPort address, Consumer<String> notices) {
        this(invitation, address, notices, new ByteCounter());
    }

    public static Optional<HostPort> addressOfEnvironment() {
        String text = System.getenv().getOrDefault(VARIABLE, "");
        if (!text.isEmpty() && HostPort.parse(text) == null) {
            throw new BadInputException(VARIABLE + "=" + text + " is not of the form HOST:PORT");
        }
        return Optional.ofNullable(HostPort.parse(text));
    }

    KeeperStatus status() throws IOException {
        return ask(KeeperFolder.Request.STATUS, (in, out) -> {});
    }

    void report(KeeperStatus status) throws IOException {
        ask(KeeperFolder.Request.REPORT, (in, out) -> out.writeUTF(status.text()));
    }

    /** Returns the status after the request. */
    KeeperStatus resume() throws IOException {
        return ask(KeeperFolder.Request.RESUME, (in, out) -> {});
    }

    Keeper.Stock stock() throws IOException {
        AtomicReference<Keeper.Stock> stock = new AtomicReference<>();
        ask(KeeperFolder.Request.STOCK, (in, out) -> {
            out.flush();
            stock.set(KeeperWire.readStock(in));
        });
        return stock.get();
    }

    List<String> addRemovals(List<String> names) throws IOException {
        AtomicReference<String> all = new AtomicReference<>();
        ask(KeeperFolder.Request.REMOVALS, (in, out) -> {
            out.writeUTF(String.join("\n", names));
            out.flush();
            all.set(in.readUTF());
        });
        return all.get().lines().toList();
    }

    /** Names the files that this machine cannot read. The keeper gets all others. */
    void store(String part, Parcel parcel) throws IOException {
        boolean isStored = parcel.isEmpty();
        while (!isStored) {
            try {
                ask(KeeperFolder.Request.STORE, (in, out) -> {
                    out.writeUTF(part);
                    parcel.send(out);
                });
                isStored = true;
            } catch (Parcel.BrokenFile e) {
                continue; // The parcel now has one file less.
            }
        }
        List<String> missing = parcel.missing();
        if (!missing.isEmpty()) {
            notices.accept("warning: the keeper lacks what this machine cannot read: "
                    + String.join(", ", missing.subList(0, Math.min(NAMED_MAX, missing.size())))
                    + (missing.size() > NAMED_MAX ? ", and more" : "") + "; its file " + part + "/" + Parcel.MISSING
                    + " has the list");
        }
    }

    void fetchBackup(Path into, boolean withWorkers) throws IOException {
        TemporaryFolder.remove(into);
        ask(KeeperFolder.Request.FETCH, (in, out) -> {
            out.writeBoolean(withWorkers);
            out.flush();
            Parcel.receive(in, into);
        });
    }

    private KeeperStatus ask(KeeperFolder.Request request, KeeperCall body) throws IOException {
        AtomicReference<String> status = new AtomicReference<>();
        try {
            KeeperCall.make(invitation, address.toString(), traffic.counting((in, out) -> {
                out.writeUTF(request.name());
                body.exchange(in, out);
                status.set(in.readUTF());
            }));
            return KeeperWire.status(status.get());
        } catch (Parcel.BrokenFile e) {
            throw e;
        } catch (IOException e) {
            throw new KeeperPort.Unavailable(String.valueOf(e.getMessage()));
        }
    }
}
