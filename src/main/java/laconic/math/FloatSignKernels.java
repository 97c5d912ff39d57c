package laconic.math;

import static laconic.math.SignKernels.SIGNS;

/** Finds and adds the signs of a block of {@link SignKernels#SIGNS} entries in float32. The masks are those of {@link SignKernels}. */
public class FloatSignKernels {

    static final FloatSignKernels PLAIN = new FloatSignKernels();

    /** The result of {@link #signs}. */
    public static final class Magnitudes {
        /** Its last bits depend on the processor. */
        public float sum;

        public float largest;
        public boolean hasZero;
    }

    FloatSignKernels() {}

    /** The kernels to use for a vector of this length. */
    public static FloatSignKernels of(int length) {
        return length >= Simd.LENGTH_MIN ? Simd.FLOAT_SIGNS : PLAIN;
    }

    /** Writes the entries' sign bits to a mask, and measures their magnitudes. */
    public void signs(float[] x, int from, int[] below, Magnitudes found) {
        int largest = 0;
        int less = 0;
        found.sum = 0;
        for (int w = 0; w < SIGNS / Integer.SIZE; w++) {
            int word = 0;
            float sum = 0;
            for (int b = 0; b < Integer.SIZE; b++) {
                float value = x[from + w * Integer.SIZE + b];
                int bits = Float.floatToRawIntBits(value);
                word = word >>> 1 | bits & Integer.MIN_VALUE;
                sum += Math.abs(value);
                largest = Math.max(largest, bits & Integer.MAX_VALUE);
                less |= (bits & Integer.MAX_VALUE) - 1;
            }
            below[w] = word;
            found.sum += sum;
        }
        found.largest = Float.intBitsToFloat(largest);
        found.hasZero = less < 0;
    }

    /** The mask of the zeros among 32 entries. */
    public int zeros(float[] x, int from) {
        int word = 0;
        for (int b = 0; b < Integer.SIZE; b++) {
            word |= x[from + b] == 0 ? 1 << b : 0;
        }
        return word;
    }

    /** Adds ± a step to a block of v, by a mask in a message's bytes. All kernels give the same bits. */
    public void addSigns(byte[] below, int at, float step, float[] v, int to) {
        float[] term = {step, -step};
        for (int k = 0; k < SIGNS / Byte.SIZE; k++) {
            int signs = below[at + k];
            for (int b = 0; b < Byte.SIZE; b++) {
                v[to + k * Byte.SIZE + b] += term[signs >> b & 1];
            }
        }
    }
}
