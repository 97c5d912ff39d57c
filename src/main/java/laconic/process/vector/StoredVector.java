package laconic.process.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.store.OpenFile;

/**
 * An append-only float32 vector, such as the initial model x⁰, stored in a temporary file if it is longer than one range. The operating
 * system caches the file as far as memory allows.
 */
public final class StoredVector implements Parameters {

    /** Coordinates that are read at a time. They fit in the L2 cache. */
    private static final int BLOCK = 1 << 15;

    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(Float.BYTES * BLOCK).order(ByteOrder.LITTLE_ENDIAN));

    /** Null if the vector is in the file. */
    private final float[] small;

    private final OpenFile file;
    private int length;
    private long digest;

    /** Creates an empty vector, to which {@link #append} adds the ranges. */
    public StoredVector(int dimension, int range) {
        small = dimension <= range ? new float[dimension] : null;
        file = small == null ? OpenFile.temporary() : null;
    }

    public StoredVector append(float[] range, int count) {
        for (int j = 0; j < count; j++) {
            digest += Vectors.digest(range[j], length + j);
        }
        if (small == null) {
            file.append(Float32Bytes.bytes(range, count));
        } else {
            System.arraycopy(range, 0, small, length, count);
        }
        length += count;
        return this;
    }

    /** As {@link Vectors#digest(double[])}. */
    public long digest() {
        return digest;
    }

    @Override
    public void read(int from, int count, float[] into, int at) {
        if (small != null) {
            System.arraycopy(small, from, into, at, count);
            return;
        }
        ByteBuffer bytes = BUFFER.get();
        for (int done = 0; done < count; done += BLOCK) {
            int some = Math.min(BLOCK, count - done);
            file.read((long) Float.BYTES * (from + done), bytes.clear().limit(Float.BYTES * some));
            bytes.flip().asFloatBuffer().get(into, at + done, some);
        }
    }

    /** A lazy view of this vector plus z. */
    public Parameters plus(Ranges z) {
        return (from, count, into, at) -> ParallelPasses.each(count, (start, end) -> {
            read(from + start, end - start, into, at + start);
            z.each(
                    from + start,
                    from + end,
                    (array, first, some, coordinate) -> add(array, first, into, at + coordinate - from, some));
        });
    }

    private void add(double[] z, int first, float[] x, int at, int length) {
        Kernels kernels = Kernels.of(this.length);
        ScratchBlock.each(0, length, (block, from, count) -> {
            System.arraycopy(z, first + from, block.wide, 0, count);
            System.arraycopy(x, at + from, block.narrow, 0, count);
            block.addWide(kernels, count);
            System.arraycopy(block.narrow, 0, x, at + from, count);
        });
    }

    /** A lazy view of this vector plus a float32 z. */
    public Parameters plus(Parameters z) {
        return (from, count, into, at) -> {
            float[] displacement = new float[count];
            z.read(from, count, displacement, 0);
            read(from, count, into, at);
            for (int j = 0; j < count; j++) {
                into[at + j] += displacement[j];
            }
        };
    }
}
