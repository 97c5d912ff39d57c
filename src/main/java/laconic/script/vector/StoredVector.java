package laconic.script.vector;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemoteCalls;
import laconic.store.OpenFile;

/**
 * An append-only vector, such as the initial model x⁰, stored in a file if it is longer than one range. The operating system caches the
 * file as far as memory allows. Blocks of zeros are holes in the file.
 */
public final class StoredVector implements AutoCloseable {

    /** Bytes that are read at a time. They fit in the L2 cache. */
    private static final int BLOCK = 1 << 17;

    /** Numbers that are hashed in one call. Short calls get compiled sooner. */
    private static final int HASHED = 1024;

    /** It holds a {@link ScratchBlock} of any precision. */
    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(Double.BYTES * ScratchBlock.LENGTH).order(ByteOrder.LITTLE_ENDIAN));

    private static final ByteBuffer ZEROS = ByteBuffer.allocate(Double.BYTES * ScratchBlock.LENGTH);

    /** A loop is vectorized only if all its arrays have the same index. */
    private static final ThreadLocal<float[][]> SUMMANDS =
            ThreadLocal.withInitial(() -> new float[2][ScratchBlock.LENGTH]);

    private final Precision precision;
    private final long dimension;

    /** The vector's bytes on the heap; null if the vector is in the file. */
    private final ByteBuffer small;

    private final OpenFile file;
    private final LongAdder digest = new LongAdder();
    private long length;

    /** Creates an empty vector in the temporary folder, to which {@link #append} adds the coordinates. */
    public StoredVector(long dimension, int range, Precision precision) {
        this(dimension <= range ? null : OpenFile.temporary(), dimension, precision);
    }

    /** @param file an empty one; null for the heap */
    public StoredVector(OpenFile file, long dimension, Precision precision) {
        this.precision = precision;
        this.dimension = dimension;
        this.file = file;
        small = file == null ? ByteBuffer.allocate(precision.bytes() * (int) dimension) : null;
    }

    /** The vector that a file has. Its digest is known only after {@link #hashed}. */
    public static StoredVector of(OpenFile file, long dimension, Precision precision) {
        StoredVector whole = new StoredVector(file, dimension, precision);
        whole.length = dimension;
        return whole;
    }

    /** Reads the whole vector to compute its digest, and returns this vector. */
    public StoredVector hashed(LongConsumer onBytes) {
        digest.reset();
        ScratchBlock.inParallel(length, (block, from, count) -> {
            precision.read(values(), from, block, count);
            hash(block, from, count);
            onBytes.accept((long) precision.bytes() * count);
        });
        return this;
    }

    /** @param encoded the next coordinates, as {@link Precision#encode} gives them */
    public StoredVector append(byte[] encoded) {
        return append(
                decoding((from, count) -> ByteBuffer.wrap(
                                encoded, precision.bytes() * (int) from, precision.bytes() * count)
                        .order(ByteOrder.LITTLE_ENDIAN)),
                encoded.length / precision.bytes());
    }

    /** Adds the first coordinates of a source, which several threads read at once. */
    public StoredVector append(Parameters source, long coordinates) {
        ScratchBlock.inParallel(coordinates, (block, from, count) -> {
            precision.read(source, from, block, count);
            hash(block, length + from, count);
            write(block, length + from, count);
        });
        length += coordinates;
        return this;
    }

    /** Adds all coordinates of a complete vector of this precision. */
    public StoredVector append(StoredVector other, LongConsumer onBytes) {
        return append(
                decoding((from, count) -> {
                    onBytes.accept((long) precision.bytes() * count);
                    return other.block(from, count);
                }),
                other.length);
    }

    private void hash(ScratchBlock block, long first, int count) {
        long sum = 0;
        for (int from = 0; from < count; from += HASHED) {
            int to = Math.min(count, from + HASHED);
            sum += precision == Precision.FLOAT64
                    ? digest(block.wide, from, to, first)
                    : digest(block.narrow, from, to, first);
        }
        digest.add(sum);
    }

    private static long digest(float[] numbers, int from, int to, long first) {
        long sum = 0;
        for (int j = from; j < to; j++) {
            sum += Vectors.digest(numbers[j], first + j);
        }
        return sum;
    }

    private static long digest(double[] numbers, int from, int to, long first) {
        long sum = 0;
        for (int j = from; j < to; j++) {
            sum += Vectors.digest(numbers[j], first + j);
        }
        return sum;
    }

    private void write(ScratchBlock block, long first, int count) {
        ByteBuffer bytes = BUFFER.get().clear().limit(precision.bytes() * count);
        if (precision == Precision.FLOAT64) {
            bytes.asDoubleBuffer().put(block.wide, 0, count);
        } else {
            bytes.asFloatBuffer().put(block.narrow, 0, count);
        }
        long position = precision.bytes() * first;
        boolean givesSize = first + count == dimension;
        if (small != null) {
            small.put((int) position, bytes, 0, bytes.limit());
        } else if (givesSize || !bytes.equals(ZEROS.slice(0, bytes.limit()))) {
            file.write(position, bytes);
        }
    }

    public long length() {
        return length;
    }

    public Precision precision() {
        return precision;
    }

    /** As {@link Vectors#digest(double[])}. */
    public long digest() {
        return digest.sum();
    }

    /** Frees the file at once. Otherwise the garbage collector does that. */
    @Override
    public void close() {
        if (file != null) {
            file.close();
        }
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

    /** A view of this vector. Read it only when the vector is complete. */
    public Parameters values() {
        return decoding(this::block);
    }

    /** Gives the bytes of at most one {@link #BLOCK} of coordinates. */
    private interface Blocks {
        ByteBuffer of(long from, int count);
    }

    private Parameters decoding(Blocks blocks) {
        return precision == Precision.FLOAT64
                ? (Parameters.Wide) (from, count, into, at) -> readDoubles(blocks, from, count, into, at)
                : (from, count, into, at) -> readFloats(blocks, from, count, into, at);
    }

    private static void readFloats(Blocks blocks, long from, int count, float[] into, int at) {
        for (int done = 0; done < count; done += BLOCK / Float.BYTES) {
            int some = Math.min(BLOCK / Float.BYTES, count - done);
            blocks.of(from + done, some).asFloatBuffer().get(into, at + done, some);
        }
    }

    private static void readDoubles(Blocks blocks, long from, int count, double[] into, int at) {
        for (int done = 0; done < count; done += BLOCK / Double.BYTES) {
            int some = Math.min(BLOCK / Double.BYTES, count - done);
            blocks.of(from + done, some).asDoubleBuffer().get(into, at + done, some);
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
                    readFloats(this::block, from + done, some, into, at + done);
                    z.addTo(from + done, some, into, at + done);
                }
            };
        }
        return (from, count, into, at) -> ParallelPasses.each(count, (start, end) -> {
            readFloats(this::block, from + start, end - start, into, at + start);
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
                readDoubles(this::block, from, count, into, at);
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
                readFloats(this::block, from + done, some, sum, 0);
                for (int j = 0; j < some; j++) {
                    sum[j] += displacement[j];
                }
                System.arraycopy(sum, 0, into, at + done, some);
            }
        };
    }
}
