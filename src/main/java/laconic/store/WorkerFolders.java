package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import laconic.coding.SavedState;
import laconic.node.WorkerDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the folders for the checkpoints and training loop states of a member's workers, one per run. Each is named by the run's session.
 * Only their owner may read them. Members may share them.
 *
 * @param root null if nothing is stored
 */
public record WorkerFolders(Path root) {

    public static final WorkerFolders NONE = new WorkerFolders(null);

    /** Older folders are removed: a member that was away at a run's end leaves its folder behind. */
    private static final Duration ABANDONED = Duration.ofDays(30);

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    /** The folders in the user's state directory, as the XDG Base Directory Specification names it. */
    public static WorkerFolders ofUser() {
        String state = System.getenv().getOrDefault("XDG_STATE_HOME", "");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return in((state.isEmpty() ? Path.of(home, ".local", "state") : Path.of(state)).resolve("laconic"));
    }

    /** The folders in a directory that a server may use, too. */
    public static WorkerFolders in(Path directory) {
        return new WorkerFolders(directory.toAbsolutePath().resolve("workers"));
    }

    /** Creates a run's folder; null if nothing is stored. After a failure the workers cannot write there, and warn the run. */
    public Path of(long session) {
        if (root == null) {
            return null;
        }
        Path folder = root.resolve(RunLogs.name(session));
        try {
            Files.createDirectories(root.getParent());
            if (!Files.isDirectory(folder)) {
                Files.createDirectories(
                        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                removeAbandoned();
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be written to, so the workers' state ends with this process; LACONIC_STATE can name another folder: {}",
                    root,
                    e.toString());
        }
        return folder;
    }

    private void removeAbandoned() throws IOException {
        long before = System.currentTimeMillis() - ABANDONED.toMillis();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, "[0-9a-f]".repeat(16))) {
            for (Path each : folders) {
                if (each.toFile().lastModified() < before) {
                    remove(each);
                }
            }
        }
    }

    public void remove(long session) {
        if (root != null) {
            remove(root.resolve(RunLogs.name(session)));
        }
    }

    private static void remove(Path folder) {
        try {
            TemporaryFolder.remove(folder);
        } catch (IOException | UncheckedIOException e) {
            // The run needed no folder, or another member is removing it, too.
        }
    }

    /** @param folder of a run; null for none */
    public static WorkerDisk disk(Path folder, int worker) {
        return folder == null ? WorkerDisk.NONE : new FileDisk(folder.resolve("worker-" + worker + ".model"));
    }

    private record FileDisk(Path file) implements WorkerDisk {

        @Override
        public void write(SavedState checkpoint) throws Failure {
            Path aside = file.resolveSibling(file.getFileName() + ".new");
            try (RecordFile out = RecordFile.create(aside)) {
                out.append(checkpoint);
                out.force();
                Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            } catch (IOException e) {
                aside.toFile().delete();
                throw new Failure(e);
            }
        }

        @Override
        public SavedState read() throws Failure {
            if (!Files.exists(file)) {
                return null;
            }
            try (RecordFile in = RecordFile.read(file)) {
                return in.next("a worker's checkpoint");
            } catch (IOException e) {
                throw new Failure(e);
            }
        }
    }
}
