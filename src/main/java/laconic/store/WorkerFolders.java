package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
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

    /** How long the last checkpoint of a finished run stays. That of an unfinished run stays until the user removes it. */
    public static final Duration FINISHED_STAYS = Duration.ofDays(30);

    /** A member of a permanent cluster keeps the last checkpoints of so many runs that have ended. */
    public static final int ENDED_MAX = 3;

    /** The folder in a run's folder that has the last state of a single server, or of a coordinator. */
    public static final String SERVER = "server";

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
                removeExpired(Instant.now());
            }
            if (isIn(folder, RunRecord.State.RETIRED) || isIn(folder, RunRecord.State.REMOVED)) {
                new RunRecord(folder).enter(RunRecord.State.BEGUN);
            }
        } catch (IOException e) {
            LOG.warn(
                    "{} cannot be written to, so the workers' state ends with this process; LACONIC_STATE can name another folder: {}",
                    root,
                    e.toString());
        }
        return folder;
    }

    private static boolean isIn(Path folder, RunRecord.State state) {
        return new RunRecord(folder).state() == state;
    }

    /** Removes the runs that have finished more than {@link #FINISHED_STAYS} ago. */
    public void removeExpired(Instant now) throws IOException {
        long before = now.minus(FINISHED_STAYS).toEpochMilli();
        for (Path each : kept()) {
            if (each.toFile().lastModified() < before
                    && new RunRecord(each).state().isOver()) {
                LOG.info("{} is removed: its run has finished more than {} days ago", each, FINISHED_STAYS.toDays());
                remove(each);
            }
        }
    }

    /** Keeps the folder of a permanent cluster's run that has ended, and removes the oldest such folders. */
    public void retire(long session) {
        try {
            new RunRecord(path(session)).enter(RunRecord.State.RETIRED);
            kept().stream()
                    .filter(each -> isIn(each, RunRecord.State.RETIRED))
                    .skip(ENDED_MAX)
                    .forEach(WorkerFolders::remove);
        } catch (IOException e) {
            LOG.warn("old checkpoints in {} cannot be removed: {}", root, e.toString());
        }
    }

    /** The runs' folders that have this file, the newest file first. */
    static List<Path> newestFirst(Path parent, String file) throws IOException {
        Map<Path, Long> written = new HashMap<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, SESSION)) {
            folders.forEach(
                    each -> written.put(each, each.resolve(file).toFile().lastModified()));
        }
        return written.keySet().stream()
                .filter(each -> written.get(each) > 0)
                .sorted(Comparator.<Path, Long>comparing(written::get).reversed())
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
            remove(folder, false);
        } catch (IOException | UncheckedIOException e) {
            // The run needed no folder, or another member is removing it, too.
        }
    }

    /** Deletes a run's checkpoints. The record stays if a run directory may still ask what has become of the run. */
    public static void remove(Path folder, boolean isUnfinished) throws IOException {
        RunRecord record = new RunRecord(folder);
        if (!isUnfinished && !record.wasContinued()) {
            TemporaryFolder.remove(folder);
            return;
        }
        record.enter(record.state()); // Converts the files of an earlier release.
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, each -> !each.endsWith(RunRecord.FILE))) {
            for (Path each : files) {
                TemporaryFolder.remove(each);
            }
        }
        record.enter(RunRecord.State.REMOVED); // Only now a full disk has room.
    }

    /** Ends a sentence on what was found here. */
    public String where() {
        return root == null ? ", because LACONIC_STATE is empty" : " in " + root;
    }

    /** The folder of a run, which need not exist; null if nothing is stored. */
    public Path path(long session) {
        return root == null ? null : root.resolve(RunLogs.name(session));
    }

    /** The folders of the runs that are not removed, the newest first. */
    public List<Path> kept() throws IOException {
        List<Path> all = root == null || !Files.isDirectory(root) ? List.of() : newestFirst(root, "");
        return all.stream().filter(each -> !isIn(each, RunRecord.State.REMOVED)).toList();
    }

    /** Whether a run's folder has the model, in a worker's checkpoint or in a server's. */
    public static boolean hasModel(Path folder) {
        return hasCheckpoint(folder) || Files.exists(ofServer(folder));
    }

    /** Whether a run's folder has a checkpoint of the model. */
    public static boolean hasCheckpoint(Path folder) {
        return !CheckpointFiles.in(folder).isEmpty();
    }

    /** The round of the checkpoint that a worker would read; 0 for none. Names the files that are damaged. */
    public static long intactRound(Path folder) {
        try {
            SavedState saved = new CheckpointFiles(folder, 0).read();
            if (saved == null) {
                return 0;
            }
            long round = new StateReader(saved).number();
            saved.release();
            return round;
        } catch (WorkerDisk.Failure | DecodeException e) {
            return 0;
        }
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
