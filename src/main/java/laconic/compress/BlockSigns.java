package laconic.compress;

import java.util.Arrays;
import laconic.coding.Sink;
import laconic.math.Draw;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;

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
    static final int BLOCK = Kernels.SIGNS;

    /** The bits of a message for each bit of an entry, with the scale's share. */
    public static final double OVERHEAD = 1 + (double) Short.SIZE / BLOCK;

    /** An outlier is so many times the mean magnitude. It then has more energy than all signs of its block, so {@link #alpha} still holds. */
    private static final double OUTLIER = 16;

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
                return BlockSigns.this.write(x, offset, m, null, dimension, out);
            }
        };
    }

    /**
     * Writes the body of a {@link BlockSignsCode} for m entries. Returns false if they are zero.
     *
     * @param sent what the message already has of these entries, which is subtracted from them; null for nothing
     * @param dimension of the encoder, which chooses the kernels
     */
    boolean write(double[] x, int offset, int m, Ranged sent, int dimension, Output out) {
        Piece[] pieces = new Piece[(m - 1) / ParallelPasses.LENGTH + 1];
        ParallelPasses.each(m, (from, to) -> {
            Piece piece = new Piece(Kernels.of(dimension), to - from, out);
            pieces[from / ParallelPasses.LENGTH] = piece;
            if (sent == null) {
                piece.writeBlocks(x, offset + from, to - from);
                return;
            }
            double[] unsent = new double[4 * BLOCK];
            for (int at = from; at < to; at += unsent.length) {
                int count = Math.min(unsent.length, to - at);
                System.arraycopy(x, offset + at, unsent, 0, count);
                sent.addTo(unsent, 0, -1, at, at + count);
                piece.writeBlocks(unsent, 0, count);
            }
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

        private final Kernels kernels;
        private final Output out;
        private final Sink sink = new Sink();
        private final double[] rest = new double[BLOCK];
        private final double[] largest = new double[BLOCK];
        private final double[] sums = new double[2 * Kernels.LANES];
        private final int[] below = new int[BlockSignsCode.WORDS];
        private final int[] zero = new int[BlockSignsCode.WORDS];
        private int nonZeros = BLOCK;

        /** No entry of the last block has a larger square. */
        private double squareMax;

        private boolean any;

        Piece(Kernels kernels, int length, Output out) {
            this.kernels = kernels;
            this.out = out;
            sink.last((length / BLOCK + 1) * bits * (Short.BYTES + BLOCK / Byte.SIZE));
        }

        void writeBlocks(double[] x, int from, int count) {
            for (int done = 0; done < count; done += BLOCK) {
                write(x, from + done, Math.min(BLOCK, count - done));
            }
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
