package laconic.job.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.KeeperCall;
import laconic.network.socket.HostPort;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;

/** A machine's requests to the run's {@link Keeper}. */
record KeeperClient(SharedInvitation invitation, HostPort address, Consumer<String> notices) {
    static final String VARIABLE = "LACONIC_KEEPER";

    private static final long RETRY_MILLIS = 2000;
    private static final int NAMED_MAX = 5;

    @FunctionalInterface
    interface Attempt {
        void run() throws IOException;
    }

    static Optional<HostPort> addressOfEnvironment() {
        String text = System.getenv().getOrDefault(VARIABLE, "");
        if (!text.isEmpty() && HostPort.parse(text) == null) {
            throw new BadInputException(VARIABLE + "=" + text + " is not of the form HOST:PORT");
        }
        return Optional.ofNullable(HostPort.parse(text));
    }

    KeeperStatus status() throws IOException {
        return ask(Keeper.Request.STATUS, (in, out) -> {});
    }

    void report(KeeperStatus status) throws IOException {
        ask(Keeper.Request.REPORT, (in, out) -> out.writeUTF(status.text()));
    }

    /** Returns the status after the request. */
    KeeperStatus resume() throws IOException {
        return ask(Keeper.Request.RESUME, (in, out) -> {});
    }

    Keeper.Stock stock() throws IOException {
        AtomicReference<Keeper.Stock> stock = new AtomicReference<>();
        ask(Keeper.Request.STOCK, (in, out) -> {
            out.flush();
            stock.set(Keeper.Stock.read(in));
        });
        return stock.get();
    }

    /** Names the files that this machine cannot read. The keeper gets all others. */
    void store(String part, Parcel parcel) throws IOException {
        boolean isStored = parcel.isEmpty();
        while (!isStored) {
            try {
                ask(Keeper.Request.STORE, (in, out) -> {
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
        ask(Keeper.Request.FETCH, (in, out) -> {
            out.writeBoolean(withWorkers);
            out.flush();
            Parcel.receive(in, into);
        });
    }

    private KeeperStatus ask(Keeper.Request request, KeeperCall body) throws IOException {
        AtomicReference<String> status = new AtomicReference<>();
        KeeperCall.make(invitation, address.toString(), (in, out) -> {
            out.writeUTF(request.name());
            body.exchange(in, out);
            status.set(in.readUTF());
        });
        return KeeperStatus.parse(status.get());
    }

    /**
     * Retries until the time-out, or until this thread is interrupted. Returns whether an attempt has succeeded.
     *
     * @param task completes "the keeper cannot"
     */
    boolean persist(String task, Duration timeout, Attempt attempt) {
        long began = System.nanoTime();
        boolean isTold = false;
        while (true) {
            try {
                attempt.run();
                return true;
            } catch (IOException e) {
                String obstacle = "the keeper at " + address + " cannot " + task + ": " + e.getMessage();
                if (System.nanoTime() - began >= timeout.toNanos()
                        || Thread.currentThread().isInterrupted()) {
                    notices.accept("warning: " + obstacle);
                    return false;
                }
                if (!isTold) {
                    notices.accept(obstacle + "; retrying for " + timeout.toSeconds() + " s");
                }
                isTold = true;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }
}
