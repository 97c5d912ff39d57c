package laconic.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import laconic.compress.coding.Chunks;

/**
 * An open file handle that reads bytes on demand, even after the file is deleted or replaced. The garbage collector closes it. Any thread
 * may read it.
 */
public final class OpenFile implements Chunks.Spool {

    /** Bytes that are read or written at a time: the JDK copies them to a buffer outside the heap. */
    private static final int BLOCK_BYTES = 1 << 18;

    /** A read holds the read lock, so that {@link #replaceBy} closes no channel under it. */
    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    private FileChannel channel;
    private final List<Chunks.Chunk> appended = new ArrayList<>();
    private long end;

    /** Null for the temporary folder, and for a file that is only read. */
    private final Path folder;

    OpenFile(FileChannel channel, Path folder) {
        this.channel = channel;
        this.folder = folder;
    }

    public static OpenFile of(Path file) throws IOException {
        return new OpenFile(FileChannel.open(file, StandardOpenOption.READ), null);
    }

    /** An empty file in the temporary folder. It has no name, so no kill leaves it behind. */
    public static OpenFile temporary() {
        try {
            return unnamed(TemporaryFolder.onDisk(), null);
        } catch (IOException e) {
            throw new UncheckedIOException(noRoom(e));
        }
    }

    /** The same for so many bytes, in this folder unless the temporary one is better. */
    static OpenFile temporary(Path folder, long bytes) throws IOException {
        return Disks.orTemporary(folder, bytes).equals(folder) ? unnamed(folder, folder) : temporary();
    }

    private static OpenFile unnamed(Path parent, Path shown) throws IOException {
        Path file = Files.createTempFile(parent, "", "");
        try {
            return new OpenFile(FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE), shown);
        } finally {
            Files.delete(file);
        }
    }

    private static IOException noRoom(IOException e) {
        return new IOException(
                "the temporary folder " + System.getProperty("java.io.tmpdir") + " cannot take the model ("
                        + e.getMessage() + "); JDK_JAVA_OPTIONS=-Djava.io.tmpdir=DIR names another one",
                e);
    }

    @Override
    public void append(byte[] chunk) {
        write(end, chunk);
        appended.add(chunk(end, chunk.length));
        end += chunk.length;
    }

    void write(long position, byte[] chunk) {
        for (int at = 0; at < chunk.length; at += BLOCK_BYTES) {
            write(position + at, ByteBuffer.wrap(chunk, at, Math.min(BLOCK_BYTES, chunk.length - at)));
        }
    }

    /** Writes the rest of a buffer. Several threads may write at once. */
    public void write(long position, ByteBuffer bytes) {
        try {
            for (long at = position; bytes.hasRemaining(); ) {
                at += channel.write(bytes, at);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    folder == null
                            ? noRoom(e)
                            : new IOException(folder + " cannot take the model (" + e.getMessage() + ")", e));
        }
    }

    /** Frees a temporary file that gets no more bytes, and reads an equal file from now on. */
    public void replaceBy(Path equal) throws IOException {
        FileChannel opened = FileChannel.open(equal, StandardOpenOption.READ);
        FileChannel replaced = channel;
        replacing.writeLock().lock();
        channel = opened;
        replacing.writeLock().unlock();
        replaced.close();
    }

    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Chunks chunks() {
        return new Chunks(List.copyOf(appended));
    }

    /** The whole file, in chunks of at most this size. */
    public Chunks chunks(int bytes) throws IOException {
        List<Chunks.Chunk> all = new ArrayList<>();
        long size = channel.size();
        for (long at = 0; at < size; at += bytes) {
            all.add(chunk(at, (int) Math.min(bytes, size - at)));
        }
        return new Chunks(all);
    }

    Chunks.Chunk chunk(long position, int length) {
        return new Chunks.Chunk(length, () -> {
            byte[] bytes = new byte[length];
            for (int at = 0; at < length; at += BLOCK_BYTES) {
                read(position + at, ByteBuffer.wrap(bytes, at, Math.min(BLOCK_BYTES, length - at)));
            }
            return bytes;
        });
    }

    /** Fills the rest of a buffer. */
    public void read(long position, ByteBuffer into) {
        replacing.readLock().lock();
        try {
            for (long at = position; into.hasRemaining(); ) {
                int count = channel.read(into, at);
                if (count < 0) {
                    throw new EOFException("a file became shorter while it was read");
                }
                at += count;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            replacing.readLock().unlock();
        }
    }
}
