package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The folder into which a script writes a model, or in which a model arrives. If this process writes a run directory, the folder is in it,
 * so that the model gets to its place without a copy. The garbage collector removes a folder that nobody has removed.
 */
public final class ExportFolder implements AutoCloseable {

    private static final String PREFIX = ".export-";
    private static final Cleaner CLEANER = Cleaner.create();

    /** So much disk is worth a collection of the garbage. */
    private static final long RECLAIMED_BYTES = 256 << 20;

    private static final List<Path> RUN_DIRECTORIES = new ArrayList<>();

    /** The bytes of each folder's files. An open file takes its room also when its folder is removed. */
    private static final Map<ExportFolder, Long> BYTES = new WeakHashMap<>();

    private final Path path;
    private final Cleaner.Cleanable removal;

    public ExportFolder(Path parent) throws IOException {
        Path made = Files.createTempDirectory(parent, PREFIX);
        path = made;
        removal = CLEANER.register(this, () -> remove(made));
    }

    /** A folder in this process's run directory. Without one, or with several, it is in the temporary folder. */
    public static ExportFolder create() throws IOException {
        reclaim();
        Path directory;
        synchronized (RUN_DIRECTORIES) {
            directory = RUN_DIRECTORIES.size() == 1 ? RUN_DIRECTORIES.getFirst() : null;
        }
        return new ExportFolder(directory == null ? TemporaryFolder.onDisk() : directory);
    }

    /** This process writes the run directory until it closes the result. Only then does that directory have such folders. */
    public static Closeable allowIn(Path directory) throws IOException {
        removeAllIn(directory);
        synchronized (RUN_DIRECTORIES) {
            RUN_DIRECTORIES.add(directory);
        }
        return () -> {
            synchronized (RUN_DIRECTORIES) {
                RUN_DIRECTORIES.remove(directory);
            }
            removeAllIn(directory);
        };
    }

    /** Frees the disk of the large models that nobody reads any more. Only the garbage collector knows which these are. */
    public static void reclaim() {
        long bytes;
        synchronized (BYTES) {
            bytes = BYTES.values().stream().mapToLong(each -> each).sum();
        }
        if (bytes >= RECLAIMED_BYTES) {
            System.gc();
        }
    }

    public Path path() {
        return path;
    }

    /** Notes a file of this folder, so that {@link #reclaim} and this process's exit remove it. */
    void note(Path file, long bytes) {
        synchronized (BYTES) {
            BYTES.merge(this, bytes, Long::sum);
        }
        path.toFile().deleteOnExit();
        file.toFile().deleteOnExit();
    }

    @Override
    public void close() {
        removal.clean();
    }

    private static void removeAllIn(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> folders = Files.newDirectoryStream(directory, PREFIX + "*")) {
                folders.forEach(ExportFolder::remove);
            }
        }
    }

    private static void remove(Path folder) {
        try {
            TemporaryFolder.remove(folder);
        } catch (IOException | UncheckedIOException e) {
            // Another thread is removing it, or NFS keeps a file that is still open.
        }
    }
}
