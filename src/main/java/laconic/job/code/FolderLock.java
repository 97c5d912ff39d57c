package laconic.job.code;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Keeps a reception from changing files that another command writes, or trains with. Any number of commands may use the same files. */
final class FolderLock implements AutoCloseable {

    static final String FILE = ".laconic-lock";

    private final Path file;

    /** Null if the folder is read-only, or if its file system has no locks. */
    private FileChannel channel;

    private FileLock held;

    FolderLock(Path folder) {
        file = folder.resolve(FILE);
        open();
    }

    private void open() {
        try {
            channel = FileChannel.open(
                    file,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    LinkOption.NOFOLLOW_LINKS);
        } catch (IOException _) {
            // Nobody can receive into this folder.
        }
    }

    /** False while another command writes. */
    boolean holdForUse() {
        return hold(true);
    }

    /** False while another command writes the files, or uses them. */
    boolean holdForWriting() {
        return hold(false);
    }

    private boolean hold(boolean isShared) {
        try {
            boolean isHeld = channel == null || lock(isShared);
            if (isHeld && isDeleted()) {
                release();
                open();
                return channel == null || lock(isShared);
            }
            return isHeld;
        } catch (IOException _) {
            release();
            return true;
        }
    }

    private boolean lock(boolean isShared) throws IOException {
        if (held != null) {
            held.release();
        }
        held = channel.tryLock(0, 1, isShared);
        return held != null;
    }

    private boolean isDeleted() throws IOException {
        return channel != null && channel.size() > 0;
    }

    /** The last command deletes the file. It then writes a byte into it, for a command that has opened the file just before. */
    @Override
    public void close() {
        try {
            if (channel != null && lock(false) && !isDeleted()) {
                Files.delete(file);
                channel.write(ByteBuffer.allocate(1));
            }
        } catch (IOException _) {
            // The file stays.
        }
        release();
    }

    private void release() {
        try (FileChannel _ = channel) {
            channel = null;
            held = null;
        } catch (IOException _) {
            // The lock ends with the process.
        }
    }
}
