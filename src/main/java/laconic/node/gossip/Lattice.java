package laconic.node.gossip;

import java.util.Arrays;
import laconic.compress.coding.BitReader;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Sink;
import laconic.compress.coding.Source;
import laconic.math.ParallelPasses;

/**
 * Rounds a part of a model to whole multiples of a step, and encodes the multiples. Each block has a step of its own.
 *
 * <p>The code has the differences from a <b>reference</b> that both ends hold, so a part near its reference takes few bits. But the rounded
 * values do not depend on the reference. So a peer can pass them on with another reference, and all peers get the same bits.
 *
 * @param values rounded
 * @param steps by block; 0 for a block of zeros
 */
record Lattice(double[] values, float[] steps) {

    static final int BLOCK = 512;

    /** The blocks of a <b>piece</b>. Each piece's code begins with its length, so that all cores can encode and decode. */
    private static final int PIECE = ParallelPasses.LENGTH / BLOCK;

    private static final int LENGTH_BITS = 6;

    /**
     * Rounds the values in place.
     *
     * @param near a vector that is about as far from the values as the peers are from each other
     * @param share a step is this share of the root mean square of that distance
     * @param isPacked whether the values will be stored in float32. A step is then so long that its multiples stay apart
     */
    static Lattice round(double[] values, double[] near, double share, boolean isPacked) {
        float[] steps = new float[blocks(values.length)];
        for (int block = 0; block < steps.length; block++) {
            int from = block * BLOCK;
            int to = Math.min(values.length, from + BLOCK);
            double squares = 0;
            double largest = 0;
            for (int j = from; j < to; j++) {
                squares += (values[j] - near[j]) * (values[j] - near[j]);
                largest = Math.max(largest, Math.abs(values[j]));
            }
            if (largest > 0) {
                double least = Math.max(Float.MIN_NORMAL, largest * (isPacked ? 0x1p-22 : 0x1p-50));
                float step = (float) Math.max(least, share * Math.sqrt(squares / (to - from)));
                steps[block] = step;
                for (int j = from; j < to; j++) {
                    values[j] = multiple(values[j], step) * (double) step;
                }
            } else {
                Arrays.fill(values, from, to, 0); // A receiver has no negative zero.
            }
        }
        return new Lattice(values, steps);
    }

    private static int blocks(int length) {
        return (length + BLOCK - 1) / BLOCK;
    }

    private static long multiple(double value, float step) {
        return (long) Math.rint(value / step);
    }

    /** The values may have been rounded to float32 meanwhile. */
    void encode(double[] reference, Sink out) {
        Sink[] pieces = new Sink[Math.ceilDiv(steps.length, PIECE)];
        ParallelPasses.eachPart(pieces.length, values.length, piece -> pieces[piece] = encodePiece(piece, reference));
        for (Sink piece : pieces) {
            out.varint(piece.position());
            out.append(piece);
        }
    }

    /** Each block has its step, and then a Rice code. */
    private Sink encodePiece(int piece, double[] reference) {
        Sink out = new Sink();
        long[] codes = new long[BLOCK];
        for (int block = piece * PIECE; block < Math.min(steps.length, (piece + 1) * PIECE); block++) {
            float step = steps[block];
            out.bits(Float.floatToRawIntBits(step), Integer.SIZE);
            if (step == 0) {
                continue;
            }
            int from = block * BLOCK;
            int count = Math.min(BLOCK, values.length - from);
            double sum = 0;
            for (int j = 0; j < count; j++) {
                long difference = multiple(values[from + j], step) - multiple(reference[from + j], step);
                codes[j] = difference << 1 ^ difference >> Long.SIZE - 1;
                sum += 2 * Math.abs((double) difference);
            }
            int low = Math.min(Long.SIZE - 1, Math.max(0, Math.getExponent(sum / count)));
            out.bits(low, LENGTH_BITS);
            for (int j = 0; j < count; j++) {
                out.unary((int) (codes[j] >>> low));
                writeLow(codes[j] & (1L << low) - 1, low, out);
            }
        }
        out.align();
        return out;
    }

    private static void writeLow(long bits, int count, Sink out) {
        out.bits((int) bits, Math.min(count, Integer.SIZE));
        if (count > Integer.SIZE) {
            out.bits((int) (bits >>> Integer.SIZE), count - Integer.SIZE);
        }
    }

    /** @param values the reference, which the decoded values replace */
    static Lattice decode(double[] values, Source source) throws DecodeException {
        Lattice lattice = new Lattice(values, new float[blocks(values.length)]);
        Source[] pieces = new Source[Math.ceilDiv(lattice.steps.length, PIECE)];
        for (int piece = 0; piece < pieces.length; piece++) {
            int length = source.varint();
            source.require(length);
            pieces[piece] = source.here();
            source.position(source.position() + length);
        }
        ParallelPasses.eachPart(pieces.length, values.length, piece -> lattice.decodePiece(piece, pieces[piece]));
        return lattice;
    }

    private void decodePiece(int piece, Source source) throws DecodeException {
        BitReader in = new BitReader(source);
        for (int block = piece * PIECE; block < Math.min(steps.length, (piece + 1) * PIECE); block++) {
            float step = Float.intBitsToFloat(in.bits(Integer.SIZE));
            if (!(step >= 0 && Float.isFinite(step))) {
                throw new DecodeException("a part of a mean with the step " + step);
            }
            steps[block] = step;
            int from = block * BLOCK;
            int to = Math.min(values.length, from + BLOCK);
            if (step == 0) {
                Arrays.fill(values, from, to, 0);
                continue;
            }
            int low = in.bits(LENGTH_BITS);
            for (int j = from; j < to; j++) {
                long code = (long) in.unary() << low | readLow(low, in);
                values[j] = (multiple(values[j], step) + (code >>> 1 ^ -(code & 1))) * (double) step;
            }
        }
        in.close(source);
    }

    private static long readLow(int count, BitReader in) throws DecodeException {
        long bits = Integer.toUnsignedLong(in.bits(Math.min(count, Integer.SIZE)));
        return count > Integer.SIZE ? bits | (long) in.bits(count - Integer.SIZE) << Integer.SIZE : bits;
    }
}
