package laconic.job.code;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Keeps a reception from changing files that another command writes, or trains with. Any number of commands may use the same files. */
final class FolderLock implements AutoCloseable {

    static final String FILE = ".laconic-lock";

    /** Null if the folder is read-only, or if its file system has no locks. */
    private FileChannel channel;

    private FileLock held;

    FolderLock(Path folder) {
        try {
            channel = FileChannel.open(
                    folder.resolve(FILE),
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
        if (channel == null) {
            return true;
        }
        try {
            if (held != null) {
                held.release();
            }
            held = channel.tryLock(0, 1, isShared);
            return held != null;
        } catch (IOException _) {
            close();
            return true;
        }
    }

    @Override
    public void close() {
        try (FileChannel _ = channel) {
            channel = null;
        } catch (IOException _) {
            // The lock ends with the process.
        }
    }
}
