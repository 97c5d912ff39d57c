package laconic.compress;

import java.util.Arrays;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Sink;
import laconic.compress.coding.Source;

/**
 * The wire format of one vector of a low-rank factor. Each block of 64 numbers has a bfloat16 scale, and for each number a level from −7 to
 * 7 in four bits. A scale of 0 has no levels. The error is about 1 % of the energy, and the signs of the rest carry it.
 */
final class FactorCode {

    private static final int BLOCK = 64;
    private static final int LEVEL_MAX = 7;
    private static final double SCALE_MAX = 0x1p125;

    private FactorCode() {}

    /** The most bits of so many numbers. */
    static long bits(int count) {
        return Byte.SIZE * (Short.BYTES * ((count - 1L) / BLOCK + 1) + (count + 1L) / 2);
    }

    /** Writes {@code count} numbers, and replaces them by what {@link #read} gives. Returns false if those are all zero. */
    static boolean write(float[] x, int from, int count, Sink sink) {
        boolean any = false;
        for (int at = from; at < from + count; at += BLOCK) {
            any |= writeBlock(x, at, Math.min(from + count, at + BLOCK), sink);
        }
        return any;
    }

    private static boolean writeBlock(float[] x, int from, int to, Sink sink) {
        int largest = 0;
        for (int j = from; j < to; j++) {
            largest = Math.max(largest, Float.floatToRawIntBits(x[j]) & Integer.MAX_VALUE);
        }
        double exact = (double) Float.intBitsToFloat(largest) / LEVEL_MAX;
        if (!(exact <= SCALE_MAX)) {
            throw new NonFiniteException("a factor that is to travel is not finite in " + Wire.FLOAT32);
        }
        // A subnormal scale is so coarse that a level could exceed its four bits.
        double scale = exact < Float.MIN_NORMAL ? 0 : BlockSignsCode.rounded(exact);
        sink.bits(Float.floatToRawIntBits((float) scale) >>> Short.SIZE, Short.SIZE);
        if (scale == 0) {
            Arrays.fill(x, from, to, 0);
        } else {
            double inverse = 1 / scale;
            for (int j = from; j < to; j++) {
                int level = (int) Math.rint(x[j] * inverse);
                sink.bits(level & 15, 4);
                x[j] = level * (float) scale;
            }
        }
        sink.align();
        return scale > 0;
    }

    /** Validates {@code count} numbers, not all zero, and returns the largest magnitude. Reads them into zeros of x, unless x is null. */
    static double read(Source source, float[] x, int from, int count) throws DecodeException {
        double scale = 0;
        for (int done = 0; done < count; done += BLOCK) {
            scale = Math.max(scale, readBlock(source, x, from + done, Math.min(BLOCK, count - done)));
        }
        if (scale == 0) {
            throw new DecodeException("a factor of zeros written out");
        }
        return LEVEL_MAX * scale;
    }

    private static double readBlock(Source source, float[] x, int from, int count) throws DecodeException {
        int head = source.u8() | source.u8() << Byte.SIZE;
        if (head == 0) {
            return 0;
        }
        double scale = Float.intBitsToFloat(head << Short.SIZE);
        if (!(scale >= Float.MIN_NORMAL && scale <= SCALE_MAX)) {
            throw new DecodeException("a factor with a scale of " + scale);
        }
        int at = source.position();
        source.require((count + 1) / 2);
        source.position(at + (count + 1) / 2);
        int largest = 0;
        for (int j = 0; j < count; j++) {
            int level = source.u8At(at + (j >> 1)) << 28 - 4 * (j & 1) >> 28;
            largest = Math.max(largest, Math.abs(level));
            if (x != null) {
                x[from + j] = level * (float) scale;
            }
        }
        if (largest != LEVEL_MAX || count % 2 == 1 && source.u8At(at + count / 2) > 15) {
            throw new DecodeException("levels of a factor that are not as written");
        }
        return scale;
    }
}
