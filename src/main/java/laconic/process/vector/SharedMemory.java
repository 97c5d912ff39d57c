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

/** The float32 numbers of a file that a process and this end both map. */
public final class SharedMemory implements Closeable {

    /** Numbers in one buffer, which can map 2 GB at most. */
    private static final int MAPPED = 1 << 28;

    private final FileChannel file;
    private final List<FloatBuffer> buffers = new ArrayList<>();

    /** Maps a file that a process has made. */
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

    /** Gives the memory back, which would else wait for a garbage collection. Nobody may use it any more, here or in the process. */
    public void free() throws IOException {
        file.truncate(0);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
