package laconic.math;

/** Finds and adds signs in float64. These portable loops and those with {@link Simd} give the same bits. */
public class SignKernels {

    /** The entries of a block of signs. A loop with a constant length is faster. */
    public static final int SIGNS = 256;

    /** The partial sums of the magnitudes. */
    public static final int LANES = 4;

    static final SignKernels PLAIN = new SignKernels();

    SignKernels() {}

    /** The kernels to use for a vector of this length. */
    public static SignKernels of(int length) {
        return length >= Simd.LENGTH_MIN ? Simd.SIGNS : PLAIN;
    }

    /**
     * Adds ± a step to the entries of v from {@code to} on, for {@code count} words of 32 bits from the {@code from}-th on: − where {@code
     * below} has a bit, and nothing where {@code zero} has one. A zero's bit is set in both.
     *
     * @param step as the bits of its double
     */
    public void addSigns(int[] below, int[] zero, int from, int count, long step, double[] v, int to) {
        // −0 changes nothing, not even another −0.
        double[] term = {Double.longBitsToDouble(step), Double.longBitsToDouble(step ^ Long.MIN_VALUE), -0.0};
        for (int w = 0; w < count; w++) {
            int signs = below[from + w];
            int zeros = zero[from + w];
            int start = to + w * Integer.SIZE;
            if (zeros == 0) {
                for (int b = 0; b < Integer.SIZE; b++, signs >>>= 1) {
                    v[start + b] += term[signs & 1];
                }
            } else {
                for (int b = 0; b < Integer.SIZE; b++, signs >>>= 1, zeros >>>= 1) {
                    v[start + b] += term[(signs & 1) + (zeros & 1)];
                }
            }
        }
    }

    /**
     * Sets the bits of {@link #addSigns} for {@code count} words from the {@code first} on, and adds the magnitudes to four sums in turn.
     * The lowest bit of word 0 belongs to {@code x[from]}.
     */
    public void signs(double[] x, int from, int first, int count, int[] below, int[] zero, double[] sums) {
        // Subtracting 1 from the bits of a double flips its sign bit only if it is ±0. So two words of sign bits also
        // give the zeros.
        double s0 = sums[0];
        double s1 = sums[1];
        double s2 = sums[2];
        double s3 = sums[3];
        for (int w = first; w < first + count; w++) {
            int start = from + w * Integer.SIZE;
            long signs = 0;
            long less = 0;
            for (int j = start; j < start + Integer.SIZE; j += 4) {
                s0 += Math.abs(x[j]);
                s1 += Math.abs(x[j + 1]);
                s2 += Math.abs(x[j + 2]);
                s3 += Math.abs(x[j + 3]);
                long a = Double.doubleToRawLongBits(x[j]);
                long b = Double.doubleToRawLongBits(x[j + 1]);
                long c = Double.doubleToRawLongBits(x[j + 2]);
                long d = Double.doubleToRawLongBits(x[j + 3]);
                signs = append(signs, a, b, c, d);
                less = append(less, a - 1, b - 1, c - 1, d - 1);
            }
            below[w] = Integer.reverse((int) (signs | less));
            zero[w] = Integer.reverse((int) (signs ^ less));
        }
        sums[0] = s0;
        sums[1] = s1;
        sums[2] = s2;
        sums[3] = s3;
    }

    /** Shifts four sign bits into a word from below. */
    private static long append(long word, long a, long b, long c, long d) {
        return (((word * 2 + (a >>> 63)) * 2 + (b >>> 63)) * 2 + (c >>> 63)) * 2 + (d >>> 63);
    }

    /** Whether one of {@code count} finite entries has a magnitude above the bound. {@code count} is a multiple of {@link #LANES}. */
    public boolean exceeds(double[] x, int from, int count, double bound) {
        for (int j = from; j < from + count; j++) {
            if (Math.abs(x[j]) > bound) {
                return true;
            }
        }
        return false;
    }

    /**
     * A faster {@link #signs} for {@link #SIGNS} entries and sums that are zero. Four further sums get the squares.
     *
     * @return false if an entry is zero, or if these kernels have no faster way. The results are then not valid
     */
    public boolean signsWithoutZeros(double[] x, int from, int[] below, double[] sums) {
        return false;
    }
}
