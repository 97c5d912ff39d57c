package laconic.job.machine;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.experiment.BadInputException;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.election.Promise;
import laconic.job.election.ReplicatedEntry;
import laconic.job.setup.JoinFolders;
import laconic.job.training.Failures;
import laconic.network.auth.Token;
import laconic.store.MachineFolder;
import laconic.store.WorkerFolders;

/**
 * A machine's stored identity, and the promise that it has made as a voter. Both are in one file, so a machine
 * that has lost its promise is a new machine. The folder has the machine's name, because machines may share a state folder.
 */
public final class MachineIdentity implements AutoCloseable {

    /** The components are a stored format. */
    public record Stored(String id, Promise promise) {}

    /** Empty for an identity that lasts only as long as the process. */
    private final Optional<MachineFolder> folder;

    private final String name;
    private final Stored stored;
    private final Consumer<String> notices;
    private boolean isForgotten;

    private MachineIdentity(Optional<MachineFolder> folder, String name, Consumer<String> notices) throws IOException {
        this.folder = folder;
        this.name = name;
        this.notices = notices;
        Optional<Path> path = folder.map(MachineFolder::path);
        Optional<Stored> known = path.flatMap(this::read);
        stored = known.orElseGet(
                () -> new Stored(newId(), path.map(this::inherited).orElse(Promise.NONE)));
        if (folder.isPresent()) {
            folder.get().write(Records.encode(Stored.class, stored));
        }
    }

    /** @throws BadInputException if the identity cannot be stored, or if another process has it */
    static MachineIdentity ofVoter(WorkerFolders state, Token token, String name, Consumer<String> notices)
            throws IOException {
        if (state.root() == null) {
            throw new BadInputException(
                    "LACONIC_STATE is empty, but a machine with an invitation must store its votes; name a folder");
        }
        JoinFolders.requireForVotes(state);
        Optional<MachineFolder> folder =
                MachineFolder.lock(machines(state).resolve(token.serverName()).resolve(name));
        if (folder.isEmpty()) {
            throw new BadInputException(startedTwice(name, state));
        }
        return new MachineIdentity(folder, name, notices);
    }

    /**
     * Under a fixed leader a machine stores no votes, and its identity serves only to find a clone. So that identity belongs to the state
     * folder: it stays when {@code --continue} changes the token, and when a clone gets another name. A further process gets one of its own.
     */
    static MachineIdentity underFixedLeader(WorkerFolders state, String name, Consumer<String> notices)
            throws IOException {
        Optional<MachineFolder> folder = Optional.empty();
        try {
            folder = state.root() == null
                    ? folder
                    : MachineFolder.lockIfFree(machines(state).resolve("by-token/machine"));
            return new MachineIdentity(folder, name, notices);
        } catch (IOException e) { // The workers warn of a state folder that cannot be written.
            if (folder.isPresent()) {
                folder.get().close();
            }
            return new MachineIdentity(Optional.empty(), name, notices);
        }
    }

    private String newId() {
        return name + "/" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }

    /** Under a fixed leader: gives the next process another identity, because another machine has this one. */
    void renew() throws IOException {
        if (folder.isPresent()) {
            folder.get().write(Records.encode(Stored.class, new Stored(newId(), Promise.NONE)));
        }
    }

    static Path machines(WorkerFolders state) {
        return state.root().resolveSibling("machines");
    }

    static String startedTwice(String name, WorkerFolders state) {
        return "the machine " + name + " is started twice: another process has that identity in " + machines(state)
                + "; a further machine on this computer needs its own --name, or its own LACONIC_STATE";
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
        return Stream.concat(Stream.of(stored.promise), folder.map(each -> inherited(each.path())).stream())
                .map(Promise::entry)
                .max(ReplicatedEntry.OLDEST_FIRST)
                .orElseThrow();
    }

    Path file(String name) {
        return folder.orElseThrow().path().resolve(name);
    }

    /** If the disk fails, this process keeps its promise in memory, and the next one gets a new identity. */
    void store(Promise promise) {
        try {
            folder.orElseThrow().write(Records.encode(Stored.class, new Stored(stored.id, promise)));
            isForgotten = false;
        } catch (IOException e) {
            forget(e);
        }
    }

    private void forget(IOException cause) {
        try {
            folder.orElseThrow().forget();
        } catch (IOException e) {
            throw new Failure(Ending.unfinished("this machine cannot store its votes: " + Failures.reason(e)));
        }
        if (!isForgotten) {
            notices.accept("warning: " + folder.orElseThrow().path() + " cannot be written (" + cause.getMessage()
                    + "), so after a restart this machine must learn the run from the others");
        }
        isForgotten = true;
    }

    @Override
    public void close() throws IOException {
        if (folder.isPresent()) {
            folder.get().close();
        }
    }
}
