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
import java.util.stream.Stream;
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

    /** A member of a permanent cluster keeps the last checkpoints of so many runs that have ended. */
    public static final int ENDED_MAX = 3;

    /** The folder in a run's folder that has the last state of a single server, or of a coordinator. */
    public static final String SERVER = "server";

    /** Marks the folders that count for {@link #ENDED_MAX}. */
    private static final String RETIRED = "retired";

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
            Files.deleteIfExists(folder.resolve(RETIRED));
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

    /** Keeps the folder of a permanent cluster's run that has ended, and removes the oldest such folders. */
    public void retire(long session) {
        try {
            Files.writeString(path(session).resolve(RETIRED), "");
            beyondKept(root, RETIRED).forEach(WorkerFolders::remove);
        } catch (IOException e) {
            LOG.warn("old checkpoints in {} cannot be removed: {}", root, e.toString());
        }
    }

    /** The runs' folders that have this file, but for the {@link #ENDED_MAX} in which it is newest. */
    static List<Path> beyondKept(Path parent, String file) throws IOException {
        Map<Path, Long> written = new HashMap<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, SESSION)) {
            folders.forEach(
                    each -> written.put(each, each.resolve(file).toFile().lastModified()));
        }
        return written.keySet().stream()
                .filter(each -> written.get(each) > 0)
                .sorted(Comparator.<Path, Long>comparing(written::get).reversed())
                .skip(ENDED_MAX)
                .toList();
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
                Stream.concat(
                                CheckpointFiles.in(each).stream(),
                                Stream.of(ofServer(each)).filter(Files::exists))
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

    private static Path ofServer(Path folder) {
        return folder.resolve(SERVER).resolve(RunRecords.LAST);
    }

    /** Whether a run's folder has a {@link #SERVER}'s state, and no peer has trained since. */
    public static boolean hasServer(Path folder) {
        long moved = folder.resolve(SERVER).toFile().lastModified();
        return Files.exists(ofServer(folder))
                && CheckpointFiles.in(folder).stream()
                        .allMatch(each -> each.toFile().lastModified() <= moved);
    }

    /** Whether a run's folder has a checkpoint, or a training loop's state. The folder may be null. */
    public static boolean hasTraining(Path folder) {
        String[] names = folder == null ? null : folder.toFile().list();
        return names != null && Stream.of(names).anyMatch(name -> name.matches("worker-\\d+\\.(model|state(-\\d+)?)"));
    }

    /** @param folder of a run; null for none */
    public static WorkerDisk disk(Path folder, int worker) {
        return folder == null ? WorkerDisk.NONE : new CheckpointFiles(folder, worker);
    }
}
