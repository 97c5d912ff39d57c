package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import laconic.math.FloatStore;

/** A {@link FloatStore} in a temporary file. The operating system caches the file as far as memory allows. */
public final class FloatFile implements FloatStore {

    /** Numbers that are copied at a time. They fit in the L2 cache. */
    private static final int BLOCK = 1 << 15;

    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(Float.BYTES * BLOCK).order(ByteOrder.nativeOrder()));

    private final OpenFile file;

    /** @param folder of the run's state; null for none. The temporary folder may be in memory, so it is the second choice */
    public FloatFile(Path folder, long count) {
        try {
            file = folder == null ? OpenFile.temporary() : OpenFile.temporary(folder, Float.BYTES * count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void read(long position, int count, float[] into, int at) {
        ByteBuffer bytes = BUFFER.get();
        for (int done = 0; done < count; done += BLOCK) {
            int some = Math.min(BLOCK, count - done);
            file.read(Float.BYTES * (position + done), bytes.clear().limit(Float.BYTES * some));
            bytes.flip().asFloatBuffer().get(into, at + done, some);
        }
    }

    @Override
    public void write(long position, int count, float[] values, int at) {
        ByteBuffer bytes = BUFFER.get();
        for (int done = 0; done < count; done += BLOCK) {
            int some = Math.min(BLOCK, count - done);
            bytes.clear().asFloatBuffer().put(values, at + done, some);
            file.write(Float.BYTES * (position + done), bytes.limit(Float.BYTES * some));
        }
    }
}
