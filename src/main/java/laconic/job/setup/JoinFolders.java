package laconic.job.setup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import laconic.experiment.BadInputException;
import laconic.process.Timeouts;
import laconic.store.FolderProbe;
import laconic.store.FolderProbe.Need;
import laconic.store.WorkerFolders;

/** Refuses an unfit folder at a machine's start, and not when the run depends on it. */
public final class JoinFolders {

    private JoinFolders() {}

    /** For every machine. Without a writable state folder it warns later, and trains without checkpoints. */
    public static void requireForCheckpoints(WorkerFolders state) {
        try {
            if (state.root() != null) {
                requireOfState(state, Need.RENAME_FILE, Need.APPEND);
            }
        } catch (IOException e) {
            // As on a full disk, or with a read-only home.
        }
    }

    /** What a machine with an invitation needs besides. */
    public static void requireForVotes(WorkerFolders state) {
        try {
            requireOfState(state, Need.LOCK, Need.RENAME_FOLDER);
        } catch (IOException e) {
            throw new BadInputException(
                    "the state folder " + state.root().getParent() + " cannot be written to (" + e
                            + "), but a machine with an invitation must store its votes; name another with LACONIC_STATE",
                    e);
        }
    }

    /** For a machine that may lead. */
    public static void requireForRun(Path directory) {
        try {
            require("the run directory", directory, "--out", Need.values());
        } catch (IOException e) {
            // Whoever makes the directory refuses one that cannot be written to.
        }
    }

    private static void requireOfState(WorkerFolders state, Need... needs) throws IOException {
        require("the state folder", state.root().getParent(), "LACONIC_STATE", needs);
    }

    private static void require(String role, Path folder, String setting, Need... needs) throws IOException {
        Optional<String> lack = probe(role, folder, setting, needs);
        if (lack.isPresent()) {
            throw new BadInputException(
                    folder.toAbsolutePath() + " is unfit for " + role + ", because its file system cannot " + lack.get()
                            + "; name a folder on a disk or on NFS with " + setting);
        }
    }

    /** A command touches its folders here first, so a mount that hangs ends it with a sentence. */
    private static Optional<String> probe(String role, Path folder, String setting, Need... needs) throws IOException {
        FutureTask<Optional<String>> probe = new FutureTask<>(() -> FolderProbe.lack(folder, needs));
        Thread.ofPlatform().daemon().name("laconic-folder-probe").start(probe);
        Duration timeout = Timeouts.current().disk();
        try {
            return probe.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (TimeoutException e) {
            throw new BadInputException(folder.toAbsolutePath() + " is unfit for " + role + ", because its disk has not"
                    + " answered within " + timeout.toSeconds() + " s; name another folder with " + setting);
        }
    }
}
