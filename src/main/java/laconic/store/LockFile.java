package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.process.Timeouts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lock of a folder, which may be on NFS. The lock's file names the holder's host. A holder on this host is alive, because the kernel
 * frees a dead process's lock at once. A holder on another host may be dead.
 */
public final class LockFile implements Closeable {

    private static final String NAME = "lock";
    private static final String HERE = ThisHost.identity();
    private static final int HOLDER_BYTES_MAX = 512;
    private static final long POLL_MILLIS = 250;
    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");

    private final Path file;
    private final FileChannel channel;

    private LockFile(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Locks a folder, and waits for a holder on another host. Empty if a process of this host has the lock.
     *
     * @throws IOException that names the file, if the other host's lock stays
     */
    public static Optional<LockFile> acquire(Path folder) throws IOException {
        return acquire(folder, Timeouts.current().lock(), NOTICES::info);
    }

    static Optional<LockFile> acquire(Path folder, Duration patience, Consumer<String> notices) throws IOException {
        Path file = folder.resolve(NAME);
        long began = System.nanoTime();
        for (boolean isFirst = true; true; isFirst = false) {
            Optional<LockFile> lock = ifFree(folder);
            String holder = lock.isPresent() ? HERE : holder(file);
            if (holder.equals(HERE) || holder.isEmpty()) { // Earlier releases name no host.
                return lock;
            }
            String held = file + " is locked by the host " + holder.split(" ", 2)[0];
            if (System.nanoTime() - began >= patience.toNanos()) {
                throw new IOException(held + "; end the command there, or delete that file if the host is dead");
            }
            if (isFirst) {
                notices.accept(held + ", which may be dead; waiting up to " + patience.toSeconds() + " s");
            }
            pause();
        }
    }

    /** Empty if any process has the lock. */
    static Optional<LockFile> ifFree(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                sign(channel);
                return Optional.of(new LockFile(file, channel));
            }
        } catch (OverlappingFileLockException e) {
            // This process holds the lock.
        } catch (IOException e) {
            channel.close();
            throw new IOException(file + " cannot be locked: " + e.getMessage(), e);
        }
        channel.close();
        return Optional.empty();
    }

    private static void sign(FileChannel channel) throws IOException {
        try {
            channel.truncate(channel.write(StandardCharsets.UTF_8.encode(HERE)));
            channel.force(false);
        } catch (IOException e) {
            if (!channel.isOpen()) { // Else the disk is full, and the lock holds without a name.
                throw e;
            }
        }
    }

    private static String holder(Path file) {
        try (var in = Files.newInputStream(file)) {
            return new String(in.readNBytes(HOLDER_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return ""; // SMB lets nobody read a locked file.
        }
    }

    private static void pause() throws InterruptedIOException {
        try {
            Thread.sleep(POLL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for a lock was interrupted");
        }
    }

    /** Removes the folder with all that it contains. */
    public void removeFolder() throws IOException {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(file.getParent(), each -> !each.equals(file))) {
            for (Path each : others) {
                TemporaryFolder.remove(each);
            }
        }
        removeEmptyFolder();
    }

    /** Frees the lock first. NFS only renames a file that is open, so the folder would not be empty. */
    void removeEmptyFolder() throws IOException {
        close();
        Files.deleteIfExists(file);
        Files.delete(file.getParent());
    }

    public boolean isHeld() {
        return channel.isOpen();
    }

    /** Frees the lock. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
