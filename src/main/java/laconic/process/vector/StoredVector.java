package laconic.process.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.store.OpenFile;

/**
 * An append-only vector, such as the initial model x⁰, stored in a temporary file if it is longer than one range. The operating system
 * caches the file as far as memory allows.
 */
public final class StoredVector {

    /** Bytes that are read at a time. They fit in the L2 cache. */
    private static final int BLOCK = 1 << 17;

    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BLOCK).order(ByteOrder.LITTLE_ENDIAN));

    private final Precision precision;

    /** The vector's bytes on the heap; null if the vector is in the file. */
    private final ByteBuffer small;

    private final OpenFile file;
    private int length;
    private long digest;

    /** Creates an empty vector, to which {@link #append} adds the ranges. */
    public StoredVector(int dimension, int range, Precision precision) {
        this.precision = precision;
        small = dimension <= range ? ByteBuffer.allocate(precision.bytes() * dimension) : null;
        file = small == null ? OpenFile.temporary() : null;
    }

    /** @param range as {@link Precision#encode} gives it */
    public StoredVector append(byte[] range) {
        ByteBuffer numbers = ByteBuffer.wrap(range).order(ByteOrder.LITTLE_ENDIAN);
        while (numbers.hasRemaining()) {
            digest +=
                    Vectors.digest(precision == Precision.FLOAT64 ? numbers.getDouble() : numbers.getFloat(), length++);
        }
        if (small == null) {
            file.append(range);
        } else {
            small.put(range);
        }
        return this;
    }

    /** As {@link Vectors#digest(double[])}. */
    public long digest() {
        return digest;
    }

    /** A view of this vector. */
    public Parameters values() {
        return precision == Precision.FLOAT64 ? (Parameters.Wide) this::readDoubles : this::readFloats;
    }

    private void readFloats(int from, int count, float[] into, int at) {
        for (int done = 0; done < count; done += BLOCK / Float.BYTES) {
            int some = Math.min(BLOCK / Float.BYTES, count - done);
            block(from + done, some).asFloatBuffer().get(into, at + done, some);
        }
    }

    private void readDoubles(int from, int count, double[] into, int at) {
        for (int done = 0; done < count; done += BLOCK / Double.BYTES) {
            int some = Math.min(BLOCK / Double.BYTES, count - done);
            block(from + done, some).asDoubleBuffer().get(into, at + done, some);
        }
    }

    /** A buffer with these coordinates, which is valid until this thread's next call. */
    private ByteBuffer block(int from, int count) {
        int size = precision.bytes();
        if (small != null) {
            return ByteBuffer.wrap(small.array(), size * from, size * count).order(ByteOrder.LITTLE_ENDIAN);
        }
        ByteBuffer bytes = BUFFER.get();
        file.read((long) size * from, bytes.clear().limit(size * count));
        return bytes.flip();
    }

    /** A lazy view of this vector plus z. */
    public Parameters plus(Ranges z) {
        if (precision == Precision.FLOAT64) {
            return plus(Parameters.of(z));
        }
        return (from, count, into, at) -> ParallelPasses.each(count, (start, end) -> {
            readFloats(from + start, end - start, into, at + start);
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

    /** A lazy view of this vector plus z, which is first rounded to this vector's precision. */
    public Parameters plus(Parameters z) {
        if (precision == Precision.FLOAT64) {
            return (Parameters.Wide) (from, count, into, at) -> {
                double[] displacement = new double[count];
                z.read(from, count, displacement, 0);
                readDoubles(from, count, into, at);
                for (int j = 0; j < count; j++) {
                    into[at + j] += displacement[j];
                }
            };
        }
        return (from, count, into, at) -> {
            float[] displacement = new float[count];
            z.read(from, count, displacement, 0);
            readFloats(from, count, into, at);
            for (int j = 0; j < count; j++) {
                into[at + j] += displacement[j];
            }
        };
    }
}
