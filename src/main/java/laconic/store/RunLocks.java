package laconic.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * Shows all hosts that share a state folder which runs are running. Each process of a run holds a shared lock on that run's byte of one
 * file. The file is outside the runs' folders, because NFS removes no folder with an open file.
 */
public final class RunLocks {

    /** They stay open, because closing any channel of a file frees all locks that this process has on it. */
    private static final Map<Path, FileChannel> OPEN = new HashMap<>();

    private RunLocks() {}

    /** @param run a run's folder in the {@link WorkerFolders} */
    public static Path file(Path run) {
        return run.getParent().resolveSibling("running");
    }

    /** Marks the run as running until this process ends, or releases it. */
    public static synchronized void hold(Path run) {
        try {
            tryLock(run, true);
        } catch (IOException | OverlappingFileLockException e) {
            // The file system has no locks, or this process holds this one already.
        }
    }

    public static synchronized void releaseAll() {
        for (FileChannel channel : OPEN.values()) {
            try {
                channel.close();
            } catch (IOException e) {
                // Its locks end with this process.
            }
        }
        OPEN.clear();
    }

    /** Whether another process holds the run. */
    public static synchronized boolean isHeld(Path run) {
        if (!Files.exists(file(run))) {
            return false;
        }
        try (FileLock free = tryLock(run, false)) {
            return free == null;
        } catch (IOException | OverlappingFileLockException e) {
            return false;
        }
    }

    private static FileLock tryLock(Path run, boolean isShared) throws IOException {
        Path file = file(run);
        if (!OPEN.containsKey(file)) {
            OPEN.put(
                    file,
                    FileChannel.open(
                            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        }
        return OPEN.get(file).tryLock(run.getFileName().toString().hashCode() & Integer.MAX_VALUE, 1, isShared);
    }
}
