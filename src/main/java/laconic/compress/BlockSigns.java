package laconic.compress;

import java.util.Arrays;
import java.util.function.BiConsumer;
import laconic.compress.coding.Sink;
import laconic.math.Draw;
import laconic.math.FloatSignKernels;
import laconic.math.FloatSource;
import laconic.math.ParallelPasses;
import laconic.math.SignKernels;
import laconic.math.Span;

/**
 * Sends each entry's sign, with one 16-bit scale for each block of 256 entries: the mean magnitude of those that are not zero. A zero
 * stays zero. Each further bit sends the signs of what the earlier bits have left.
 *
 * @param bits signs for each entry, from 1 to {@link #BITS_MAX}
 * @param sendsOutliers whether a block with an outlier sends only its largest entries. The mean magnitude would need a hundred turns for it
 */
public record BlockSigns(int bits, boolean sendsOutliers) implements Compressor.Contractive {

    public static final int BITS_MAX = 8;

    /** The entries that share a scale. With 4096, plain SGD trains clearly worse. */
    static final int BLOCK = SignKernels.SIGNS;

    /** The bits of a message for each bit of an entry, with the scale's share. */
    public static final double OVERHEAD = 1 + (double) Short.SIZE / BLOCK;

    /** An outlier is so many times the mean magnitude. It then has more energy than all signs of its block, so {@link #alpha} still holds. */
    private static final double OUTLIER = 16;

    /** Each thread's entries of a {@link FloatSource}. They stay in the processor's cache. */
    private static final ThreadLocal<float[]> READ = ThreadLocal.withInitial(() -> new float[128 * BLOCK]);

    private static final ThreadLocal<double[][]> WIDE = ThreadLocal.withInitial(() -> new double[2][BLOCK]);

    public BlockSigns(int bits) {
        this(bits, false);
    }

    public BlockSigns {
        if (bits < 1 || bits > BITS_MAX) {
            throw new IllegalArgumentException("bits = " + bits + " is not from 1 to " + BITS_MAX);
        }
    }

    /** The α of {@link ScaledSign} on a block, slightly lowered because the scale is rounded. */
    @Override
    public double alpha(int dimension) {
        return 0.999 / Math.min(dimension, BLOCK);
    }

    @Override
    public Encoder encoder(int dimension, Wire wire) {
        return new NodeEncoder(dimension, wire) {
            @Override
            boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                out.tag(Kind.BLOCK_SIGNS);
                return inPieces(
                        m, dimension, out, (piece, part) -> piece.writeBlocks(x, offset + part.from(), part.length()));
            }

            @Override
            boolean write(FloatSource x, Span span, Draw draw, Output out) {
                out.tag(Kind.BLOCK_SIGNS);
                return writeBody(x, span, dimension, out);
            }
        };
    }

    /**
     * Writes the body of a {@link BlockSignsCode} for a span of x. Returns false if its entries are zero.
     *
     * @param length chooses the kernels, as in {@link FloatSignKernels#of}
     */
    boolean writeBody(FloatSource x, Span span, int length, Output out) {
        if (x instanceof Unsent unsent) {
            unsent.isSubtracted = true;
            return inPieces(
                    span.length(),
                    length,
                    out,
                    (piece, part) -> piece.takeBlocks(unsent.entries, part.shifted(span.from())));
        }
        return inPieces(span.length(), length, out, (piece, part) -> piece.writeBlocks(x, part.shifted(span.from())));
    }

    private boolean inPieces(int m, int length, Output out, BiConsumer<Piece, Span> writing) {
        Piece[] pieces = new Piece[(m - 1) / ParallelPasses.LENGTH + 1];
        ParallelPasses.each(m, (from, to) -> {
            Piece piece = new Piece(length, to - from, out);
            pieces[from / ParallelPasses.LENGTH] = piece;
            writing.accept(piece, new Span(from, to));
        });
        Piece[] written = Arrays.stream(pieces).filter(each -> each != null).toArray(Piece[]::new);
        out.sink.u8(bits);
        out.sink.last(
                Arrays.stream(written).mapToInt(each -> each.sink.position()).sum());
        Arrays.stream(written).forEach(each -> out.sink.append(each.sink));
        return Arrays.stream(written).anyMatch(each -> each.any);
    }

    /** Encodes consecutive blocks in one thread. */
    private final class Piece {

        private final SignKernels kernels;
        private final FloatSignKernels floatKernels;
        private final FloatSignKernels.Magnitudes magnitudes = new FloatSignKernels.Magnitudes();
        private final Output out;
        private final Sink sink = new Sink();
        private final double[] rest = WIDE.get()[0];
        private final double[] largest = WIDE.get()[1];
        private final double[] sums = new double[2 * SignKernels.LANES];
        private final int[] below = new int[BlockSignsCode.WORDS];
        private final int[] zero = new int[BlockSignsCode.WORDS];
        private int nonZeros = BLOCK;

        /** No entry of the last block has a larger square. */
        private double squareMax;

        private boolean any;

        Piece(int dimension, int length, Output out) {
            kernels = SignKernels.of(dimension);
            floatKernels = FloatSignKernels.of(dimension);
            this.out = out;
            sink.last((length / BLOCK + 1) * bits * (Short.BYTES + BLOCK / Byte.SIZE));
        }

        void writeBlocks(double[] x, int from, int count) {
            for (int done = 0; done < count; done += BLOCK) {
                write(x, from + done, Math.min(BLOCK, count - done));
            }
        }

        void writeBlocks(FloatSource source, Span span) {
            float[] x = READ.get();
            for (int from = span.from(); from < span.to(); from += x.length) {
                int count = Math.min(x.length, span.to() - from);
                source.read(from, count, x, 0);
                Arrays.fill(x, count, count + BLOCK - 1 & -BLOCK, 0);
                for (int at = 0; at < count; at += BLOCK) {
                    write(x, at, Math.min(BLOCK, count - at), false);
                }
            }
        }

        /** Also subtracts from x what it writes. */
        void takeBlocks(float[] x, Span span) {
            int left = span.length() % BLOCK;
            for (int from = span.from(); from < span.to() - left; from += BLOCK) {
                write(x, from, BLOCK, true);
            }
            if (left > 0) {
                float[] last = new float[BLOCK];
                System.arraycopy(x, span.to() - left, last, 0, left);
                write(last, 0, left, true);
                System.arraycopy(last, 0, x, span.to() - left, left);
            }
        }

        /** As the method for float64. x has a whole block at {@code from}, zero beyond {@code count} entries, and is overwritten. */
        private void write(float[] x, int from, int count, boolean leavesRest) {
            for (int bit = 0; bit < bits; bit++) {
                double mean = findSigns(x, from);
                if (sendsOutliers && magnitudes.largest > OUTLIER * mean) {
                    float[] kept = new float[BLOCK];
                    for (int j = 0; j < BLOCK; j++) {
                        kept[j] = 2 * Math.abs(x[from + j]) >= magnitudes.largest ? x[from + j] : 0;
                    }
                    mean = findSigns(kept, 0);
                }
                float scale = (float) writePlane(mean, count);
                if (scale == 0 || bit == bits - 1 && !leavesRest) {
                    return;
                }
                if (nonZeros == BLOCK) {
                    sink.addLastSigns(floatKernels, -scale, x, from);
                    continue;
                }
                for (int j = 0; j < count; j++) {
                    if ((zero[j / Integer.SIZE] >>> j & 1) == 0) {
                        x[from + j] -= Math.copySign(scale, x[from + j]);
                    }
                }
            }
        }

        private double findSigns(float[] x, int from) {
            floatKernels.signs(x, from, below, magnitudes);
            if (magnitudes.hasZero || nonZeros < BLOCK) {
                nonZeros = BLOCK;
                for (int w = 0; w < zero.length; w++) {
                    zero[w] = magnitudes.hasZero ? floatKernels.zeros(x, from + w * Integer.SIZE) : 0;
                    below[w] |= zero[w];
                    nonZeros -= Integer.bitCount(zero[w]);
                }
            }
            return out.finite(magnitudes.sum / Math.max(1, nonZeros));
        }

        private void write(double[] x, int from, int count) {
            if (bits == 1 && count == BLOCK) {
                writeSigns(x, from, count);
                return;
            }
            System.arraycopy(x, from, rest, 0, count);
            Arrays.fill(rest, count, BLOCK, 0);
            for (int bit = 0; bit < bits; bit++) {
                double scale = writeSigns(rest, 0, count);
                if (scale == 0) {
                    return;
                }
                kernels.addSigns(below, zero, 0, below.length, Double.doubleToRawLongBits(-scale), rest, 0);
            }
        }

        /** Writes one plane and returns its scale. x has a whole block at {@code from}, zero beyond {@code count} entries. */
        private double writeSigns(double[] x, int from, int count) {
            double mean = findSigns(x, from);
            double bound = OUTLIER * mean;
            if (sendsOutliers && squareMax >= bound * bound && kernels.exceeds(x, from, BLOCK, bound)) {
                keepLargest(x, from);
                mean = findSigns(largest, 0);
            }
            return writePlane(mean, count);
        }

        private double writePlane(double mean, int count) {
            double scale = out.finite(BlockSignsCode.rounded(mean));
            BlockSignsCode.write(scale, count, below, nonZeros < count ? zero : null, sink);
            any |= scale > 0;
            return scale;
        }

        /** Sets the masks of a block, and returns the mean magnitude of its entries that are not zero. */
        private double findSigns(double[] x, int from) {
            Arrays.fill(sums, 0);
            // Zeros come in runs, so the last block is a good guess.
            if (nonZeros == BLOCK && kernels.signsWithoutZeros(x, from, below, sums)) {
                squareMax = Math.max(Math.max(sums[4], sums[5]), Math.max(sums[6], sums[7]));
            } else {
                squareMax = Double.POSITIVE_INFINITY;
                Arrays.fill(sums, 0);
                kernels.signs(x, from, 0, below.length, below, zero, sums);
                nonZeros = BLOCK;
                for (int word : zero) {
                    nonZeros -= Integer.bitCount(word);
                }
            }
            return out.finite((float) ((sums[0] + sums[1] + sums[2] + sums[3]) / Math.max(1, nonZeros)));
        }

        /** Keeps the entries with at least half of the largest magnitude. */
        private void keepLargest(double[] x, int from) {
            double most = 0;
            for (int j = 0; j < BLOCK; j++) {
                most = Math.max(most, Math.abs(x[from + j]));
            }
            for (int j = 0; j < BLOCK; j++) {
                largest[j] = 2 * Math.abs(x[from + j]) >= most ? x[from + j] : 0;
            }
        }
    }
}
