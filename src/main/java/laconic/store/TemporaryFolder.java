package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Creates this JVM's private temporary folders and removes those of killed processes. A JVM holds a lock in each of its folders, so a free
 * lock marks a folder for removal.
 */
public final class TemporaryFolder {

    public static final Path MEMORY = Path.of("/dev/shm");

    private static final String PREFIX = "laconic-jvm-";
    private static final String LOCK = "lock";
    private static final Duration MAKING = Duration.ofSeconds(10);

    /** The free space that {@link #MEMORY} must have. A container often has only 64 MB there, which a model fills. */
    public static final long ROOM = 1L << 30;

    private static final Map<Path, Path> FOLDERS = new HashMap<>();
    /** Held here so that the garbage collector does not close them. */
    private static final List<FileChannel> LOCKS = new ArrayList<>();

    private TemporaryFolder() {}

    public static Path onDisk() throws IOException {
        return in(Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** This JVM's private folder: in shared memory if that has room, else on the disk. */
    public static Path inMemory() throws IOException {
        Path disk = onDisk();
        if (!Files.isWritable(MEMORY)) {
            return disk;
        }
        Path memory = in(MEMORY);
        return Files.getFileStore(memory).getUsableSpace() >= ROOM ? memory : disk;
    }

    /** The folders on the disk of this user's live JVMs. */
    public static List<Path> ofLiveProcesses() throws IOException {
        Path own = onDisk();
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(own.getParent(), PREFIX + "*")) {
            for (Path folder : folders) {
                try {
                    if (Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))) {
                        found.add(folder);
                    }
                } catch (NoSuchFileException e) {
                    // Its JVM has just ended.
                }
            }
        }
        return found;
    }

    /** Removes the folders of the JVMs that have been killed since this JVM has made its own. */
    public static synchronized void removeLeftovers() throws IOException {
        inMemory();
        for (Map.Entry<Path, Path> each : FOLDERS.entrySet()) {
            removeLeftovers(each.getKey(), each.getValue());
        }
    }

    static synchronized Path in(Path parent) throws IOException {
        Path folder = FOLDERS.get(parent);
        if (folder == null || !Files.isDirectory(folder)) { // Some systems remove old temporary files.
            folder = Files.createTempDirectory(parent, PREFIX);
            lock(folder);
            FOLDERS.put(parent, folder);
            removeLeftovers(parent, folder);
        }
        return folder;
    }

    /** The file gets its name only when it is locked, so no other JVM finds it free. */
    private static void lock(Path folder) throws IOException {
        Path aside = Files.createTempFile(folder, "", "");
        FileChannel channel = FileChannel.open(aside, StandardOpenOption.WRITE);
        channel.lock();
        LOCKS.add(channel);
        folder.toFile().deleteOnExit();
        Files.move(aside, folder.resolve(LOCK)).toFile().deleteOnExit();
    }

    private static void removeLeftovers(Path parent, Path own) throws IOException {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path folder : folders) {
                if (!FOLDERS.containsValue(folder)) {
                    removeIfAbandoned(folder, own);
                }
            }
        }
    }

    private static void removeIfAbandoned(Path folder, Path own) {
        try {
            if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(folder).equals(Files.getOwner(own))) {
                return;
            }
            if (!Files.exists(folder.resolve(LOCK))) { // Its JVM left files behind, or is just creating it.
                if (Files.getLastModifiedTime(folder)
                        .toInstant()
                        .isBefore(Instant.now().minus(MAKING))) {
                    remove(folder);
                }
                return;
            }
            try (FileChannel lock = FileChannel.open(folder.resolve(LOCK), StandardOpenOption.WRITE)) {
                if (lock.tryLock() == null) {
                    return;
                }
            }
            remove(folder); // NFS removes no folder with an open file.
        } catch (IOException | UncheckedIOException | OverlappingFileLockException e) {
            // Another JVM is removing it, or this one holds its lock.
        }
    }

    /** Removes a folder with all that it contains, if it exists. Links are not followed. */
    public static void remove(Path folder) throws IOException {
        try (Stream<Path> paths =
                Files.exists(folder, LinkOption.NOFOLLOW_LINKS) ? Files.walk(folder) : Stream.empty()) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
