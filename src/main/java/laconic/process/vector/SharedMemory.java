package laconic.process.vector;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** A memory-mapped file of float32 numbers that this JVM shares with a script's process. */
public final class SharedMemory implements Closeable {

    /** Floats in one buffer. A buffer can map at most 2 GB. */
    private static final int MAPPED = 1 << 28;

    private final FileChannel file;
    private final List<FloatBuffer> buffers = new ArrayList<>();

    public SharedMemory(Path path, long numbers) throws IOException {
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        for (long at = 0; at < numbers; at += MAPPED) {
            buffers.add(file.map(
                            FileChannel.MapMode.READ_WRITE,
                            at * Float.BYTES,
                            Math.min(MAPPED, numbers - at) * Float.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asFloatBuffer());
        }
    }

    @FunctionalInterface
    private interface Copy {
        void between(FloatBuffer buffer, int index, int done, int count);
    }

    public void put(long position, float[] from, int at, int count) {
        copy(position, count, (buffer, index, done, some) -> buffer.put(index, from, at + done, some));
    }

    public void get(long position, float[] into, int at, int count) {
        copy(position, count, (buffer, index, done, some) -> buffer.get(index, into, at + done, some));
    }

    private void copy(long position, int count, Copy copy) {
        for (int done = 0; done < count; ) {
            int index = (int) ((position + done) % MAPPED);
            int some = Math.min(count - done, MAPPED - index);
            copy.between(buffers.get((int) ((position + done) / MAPPED)), index, done, some);
            done += some;
        }
    }

    /** Releases the memory without waiting for a garbage collection. Neither this JVM nor the process may use it afterwards. */
    public void free() throws IOException {
        file.truncate(0);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
