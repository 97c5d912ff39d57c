package laconic.job.host;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.experiment.BadInputException;
import laconic.job.election.Promise;
import laconic.job.election.ReplicatedEntry;
import laconic.network.auth.Token;
import laconic.store.MachineFolder;
import laconic.store.ThisHost;
import laconic.store.WorkerFolders;

/**
 * A machine's stored identity in a run with an election, and the promise that it has made as a voter. Both are in one file, so a machine
 * that has lost its promise is a new machine. The folder has the machine's name, because machines may share a state folder.
 */
public final class MachineIdentity implements AutoCloseable {

    /** The components are a stored format. */
    public record Stored(String id, Promise promise) {}

    private final MachineFolder folder;
    private final Stored stored;
    private final Consumer<String> notices;
    private boolean isForgotten;

    /** @throws BadInputException if another process has this identity */
    MachineIdentity(WorkerFolders state, Token token, String name, Consumer<String> notices) throws IOException {
        if (state.root() == null) {
            throw new BadInputException(
                    "LACONIC_STATE is empty, but a machine with an invitation must store its votes; name a folder");
        }
        JoinFolders.requireForVotes(state);
        this.notices = notices;
        Path path = machines(state).resolve(token.serverName()).resolve(name);
        folder = MachineFolder.lock(path).orElseThrow(() -> new BadInputException(startedTwice(name, state)));
        stored = read(path)
                .orElseGet(() -> new Stored(
                        name + "/" + HexFormat.of().toHexDigits(new SecureRandom().nextInt()), inherited(path)));
        folder.write(Records.encode(Stored.class, stored));
    }

    static Path machines(WorkerFolders state) {
        return state.root().resolveSibling("machines");
    }

    static String startedTwice(String name, WorkerFolders state) {
        return "the machine " + name + " is started twice: another process has that identity in " + machines(state)
                + "; a further member on this computer needs its own --name, or its own LACONIC_STATE";
    }

    /** The host's name. Members that divide a computer's GPUs differ by their devices. */
    static String defaultName() {
        String devices = System.getenv().getOrDefault("CUDA_VISIBLE_DEVICES", "");
        String name = (ThisHost.name() + (devices.isEmpty() ? "" : "-gpu-" + devices)).replaceAll("[^\\w.-]", "-");
        return name.substring(0, Math.min(name.length(), JoinPlace.NAME_MAX));
    }

    private Optional<Stored> read(Path path) {
        try {
            Optional<byte[]> bytes = MachineFolder.read(path);
            return bytes.isEmpty() ? Optional.empty() : Optional.of(Records.decode(Stored.class, bytes.get()));
        } catch (IOException | DecodeException e) {
            notices.accept("warning: the identity in " + path + " is damaged, and is not used: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** A new machine takes the newest entry in its state folder. So a run on a shared disk outlives all its machines. */
    private Promise inherited(Path own) {
        return Stream.of(own.getParent().toFile().listFiles())
                .map(File::toPath)
                .filter(each -> !each.equals(own))
                .flatMap(each -> read(each).stream())
                .map(each -> each.promise.entry())
                .max(ReplicatedEntry.OLDEST_FIRST)
                .map(entry -> new Promise(entry.version().term(), entry))
                .orElse(Promise.NONE);
    }

    Stored stored() {
        return stored;
    }

    /** On a shared disk, the other machines' entries tell of an end that this machine has missed. */
    ReplicatedEntry newestOnDisk() {
        return Stream.of(stored.promise, inherited(folder.path()))
                .map(Promise::entry)
                .max(ReplicatedEntry.OLDEST_FIRST)
                .orElseThrow();
    }

    Path file(String name) {
        return folder.path().resolve(name);
    }

    /** If the disk fails, this process keeps its promise in memory, and the next one gets a new identity. */
    void store(Promise promise) {
        try {
            folder.write(Records.encode(Stored.class, new Stored(stored.id, promise)));
            isForgotten = false;
        } catch (IOException e) {
            forget(e);
        }
    }

    private void forget(IOException cause) {
        try {
            folder.forget();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!isForgotten) {
            notices.accept("warning: " + folder.path() + " cannot be written (" + cause.getMessage()
                    + "), so after a restart this machine must learn the run from the others");
        }
        isForgotten = true;
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
