package laconic.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/**
 * A large file that is in use before it gets its final name. Its process locks it, so a free lock marks what a killed process has left.
 *
 * @param content stays readable when the file is renamed or deleted
 */
public record UnfinishedFile(Path path, OpenFile content) {

    private static final String PREFIX = "unfinished-";
    private static final String SUFFIX = ".new";

    /** Closing any channel of a file would free this process's lock on it, so its own files are known by their names. */
    private static final String OWN = PREFIX + UUID.randomUUID() + "-";

    /** Creates an empty file. */
    public static UnfinishedFile in(Path folder) throws IOException {
        Path path = Files.createTempFile(folder, OWN, SUFFIX);
        path.toFile().deleteOnExit();
        FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            channel.tryLock();
        } catch (IOException e) {
            // The file system has no locks, so nobody removes this file.
        }
        return new UnfinishedFile(path, new OpenFile(channel, folder));
    }

    /** Does nothing if the folder is missing. */
    public static void removeLeftovers(Path folder) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, PREFIX + "*" + SUFFIX)) {
            for (Path each : files) {
                if (!each.getFileName().toString().startsWith(OWN)) {
                    removeIfAbandoned(each);
                }
            }
        } catch (IOException e) {
            // The files stay until the next time.
        }
    }

    private static void removeIfAbandoned(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (channel.tryLock() != null) {
                Files.delete(file);
            }
        }
    }

    /** Returns false if the file cannot get that name, as on another disk. */
    public boolean moveTo(Path target) {
        try {
            Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Deletes the file, unless it has been moved. */
    public void delete() {
        path.toFile().delete();
    }
}
