package laconic.script.vector;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemoteCalls;
import laconic.store.OpenFile;

/**
 * An append-only vector, such as the initial model x⁰, stored in a temporary file if it is longer than one range. The operating system
 * caches the file as far as memory allows.
 */
public final class StoredVector {

    /** Bytes that are read at a time. They fit in the L2 cache. */
    private static final int BLOCK = 1 << 17;

    /** Numbers that are hashed in one call. Short calls get compiled sooner. */
    private static final int HASHED = 1024;

    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BLOCK).order(ByteOrder.LITTLE_ENDIAN));

    /** A loop is vectorized only if all its arrays have the same index. */
    private static final ThreadLocal<float[][]> SUMMANDS =
            ThreadLocal.withInitial(() -> new float[2][ScratchBlock.LENGTH]);

    private final Precision precision;

    /** The vector's bytes on the heap; null if the vector is in the file. */
    private final ByteBuffer small;

    private final OpenFile file;
    private long length;
    private long digest;

    /** Creates an empty vector, to which {@link #append} adds the coordinates. */
    public StoredVector(long dimension, int range, Precision precision) {
        this.precision = precision;
        small = dimension <= range ? ByteBuffer.allocate(precision.bytes() * (int) dimension) : null;
        file = small == null ? OpenFile.temporary() : null;
    }

    /** @param encoded the next coordinates, as {@link Precision#encode} gives them */
    public StoredVector append(byte[] encoded) {
        ByteBuffer numbers = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        int count = encoded.length / precision.bytes();
        for (int from = 0; from < count; from += HASHED) {
            digest += digest(numbers, from, Math.min(count, from + HASHED));
        }
        length += count;
        if (small == null) {
            file.append(encoded);
        } else {
            small.put(encoded);
        }
        return this;
    }

    private long digest(ByteBuffer numbers, int from, int to) {
        long sum = 0;
        for (int j = from; j < to; j++) {
            sum += Vectors.digest(
                    precision == Precision.FLOAT64
                            ? numbers.getDouble(Double.BYTES * j)
                            : numbers.getFloat(Float.BYTES * j),
                    length + j);
        }
        return sum;
    }

    /** As {@link Vectors#digest(double[])}. */
    public long digest() {
        return digest;
    }

    /** This vector in the pieces that {@link #append} takes. */
    public LoopRequest.Bulk encoded() {
        return RemoteCalls.vector(
                length, precision.bytes(), it -> precision.encode(values(), it.from(), (int) it.length()));
    }

    /** As {@link OpenFile#replaceBy}, for a file that has {@link #encoded}. */
    public void share(Path equal) throws IOException {
        if (file != null) {
            file.replaceBy(equal);
        }
    }

    /** A view of this vector. */
    public Parameters values() {
        return precision == Precision.FLOAT64 ? (Parameters.Wide) this::readDoubles : this::readFloats;
    }

    private void readFloats(long from, int count, float[] into, int at) {
        for (int done = 0; done < count; done += BLOCK / Float.BYTES) {
            int some = Math.min(BLOCK / Float.BYTES, count - done);
            block(from + done, some).asFloatBuffer().get(into, at + done, some);
        }
    }

    private void readDoubles(long from, int count, double[] into, int at) {
        for (int done = 0; done < count; done += BLOCK / Double.BYTES) {
            int some = Math.min(BLOCK / Double.BYTES, count - done);
            block(from + done, some).asDoubleBuffer().get(into, at + done, some);
        }
    }

    /** A buffer with these coordinates, which is valid until this thread's next call. */
    private ByteBuffer block(long from, int count) {
        int size = precision.bytes();
        if (small != null) {
            return ByteBuffer.wrap(small.array(), size * (int) from, size * count)
                    .order(ByteOrder.LITTLE_ENDIAN);
        }
        ByteBuffer bytes = BUFFER.get();
        file.read(size * from, bytes.clear().limit(size * count));
        return bytes.flip();
    }

    /** A lazy view of this vector plus z. */
    public Parameters plus(Ranges z) {
        if (precision == Precision.FLOAT64) {
            return plus(Parameters.of(z));
        }
        if (z.isPacked()) {
            return (from, count, into, at) -> {
                for (int done = 0; done < count; done += ScratchBlock.LENGTH) {
                    int some = Math.min(ScratchBlock.LENGTH, count - done);
                    readFloats(from + done, some, into, at + done);
                    z.addTo(from + done, some, into, at + done);
                }
            };
        }
        return (from, count, into, at) -> ParallelPasses.each(count, (start, end) -> {
            readFloats(from + start, end - start, into, at + start);
            z.each(
                    from + start,
                    from + end,
                    (array, first, some, coordinate) ->
                            Kernels.of(length).addRounded(array, first, some, into, at + (int) (coordinate - from)));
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
            float[] sum = SUMMANDS.get()[0];
            float[] displacement = SUMMANDS.get()[1];
            for (int done = 0; done < count; done += sum.length) {
                int some = Math.min(sum.length, count - done);
                z.read(from + done, some, displacement, 0);
                readFloats(from + done, some, sum, 0);
                for (int j = 0; j < some; j++) {
                    sum[j] += displacement[j];
                }
                System.arraycopy(sum, 0, into, at + done, some);
            }
        };
    }
}
