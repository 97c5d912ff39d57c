package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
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

    /** Older folders are removed: a training loop of {@code laconic join} leaves its last checkpoint behind. */
    public static final Duration ABANDONED = Duration.ofDays(30);

    private static final String SESSION = "[0-9a-f]".repeat(16);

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
        Path folder = path(session);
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
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, SESSION)) {
            for (Path each : folders) {
                if (each.toFile().lastModified() < before) {
                    remove(each);
                }
            }
        }
    }

    public void remove(long session) {
        if (root != null) {
            CheckpointFiles.awaitWrites();
            remove(path(session));
        }
    }

    private static void remove(Path folder) {
        try {
            TemporaryFolder.remove(folder);
        } catch (IOException | UncheckedIOException e) {
            // The run needed no folder, or another member is removing it, too.
        }
    }

    /** The folder of a run, which need not exist; null if nothing is stored. */
    public Path path(long session) {
        return root == null ? null : root.resolve(RunLogs.name(session));
    }

    /** The runs of which this machine has a checkpoint of the model, the newest checkpoint first. */
    public List<Long> withCheckpoints() throws IOException {
        if (root == null || !Files.isDirectory(root)) {
            return List.of();
        }
        Map<Long, Long> written = new HashMap<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, SESSION)) {
            for (Path each : folders) {
                CheckpointFiles.in(each).stream()
                        .findFirst()
                        .ifPresent(file -> written.put(
                                HexFormat.fromHexDigitsToLong(each.getFileName().toString()),
                                file.toFile().lastModified()));
            }
        }
        return written.keySet().stream()
                .sorted(Comparator.<Long, Long>comparing(written::get).reversed())
                .toList();
    }

    /** Whether a run's folder has a checkpoint of the model. */
    public static boolean hasCheckpoint(Path folder) {
        return !CheckpointFiles.in(folder).isEmpty();
    }

    /** @param folder of a run; null for none */
    public static WorkerDisk disk(Path folder, int worker) {
        return folder == null ? WorkerDisk.NONE : new CheckpointFiles(folder, worker);
    }
}
