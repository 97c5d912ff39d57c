package laconic.math;

/**
 * Optimised loops over long vectors, such as conversion between float64 vectors and a message's float32 bytes, with scalar and SIMD
 * implementations. The compiler alone does not make these loops fast. All implementations give the same bits.
 *
 * <p>A pass returns {@link #SOME} if a value is not zero, plus {@link #NOT_FINITE} if one is infinite or NaN. Several of these may be added
 * up.
 */
public interface Kernels {

    long SOME = 1;

    long NOT_FINITE = 1L << 32;

    /** The portable kernels, which need no option of the JVM. */
    Kernels PLAIN = new PlainKernels();

    /** Writes factor · x_j for j = from … from + count − 1. */
    long put(double factor, double[] x, int from, int count, byte[] bytes, int at);

    /** Writes x_j − y_j for j = from … from + count − 1. */
    long put(double[] x, double[] y, int from, int count, byte[] bytes, int at);

    /** Scans {@code count} float32 values, and returns their flags. */
    long scan(byte[] bytes, int at, int count);

    /** Adds rate times {@code count} float32 values to the entries of v from {@code to} on. Returns 0. */
    long add(byte[] bytes, int at, int count, double rate, double[] v, int to);

    /** {@code x[to + j]} += {@code z[from + j]} for j &lt; count. Only the sum is rounded to float32. */
    void addRounded(double[] z, int from, int count, float[] x, int to);

    /** {@code x[to + j]} := {@code z[from + j]}, rounded to float32, for j &lt; count. */
    void narrow(double[] z, int from, int count, float[] x, int to);

    /** Rounds x_j to float32 for j = from … to − 1. */
    void round(double[] x, int from, int to);

    /** {@code into[to + j]} := {@code x[from + j]} for j &lt; count. Returns {@link #NOT_FINITE} or 0. */
    long widen(float[] x, int from, int count, double[] into, int to);

    /** {@code v[to + j]} += rate · (part_j · inverse), and part_j := 0, for j &lt; count. */
    void drain(double[] part, int count, double inverse, double rate, double[] v, int to);

    /**
     * Finds the entries {@code from} … {@code to} − 1 of x, counted from {@code offset}, whose magnitude's bits are at least {@code bound}
     * ≥ 1. Appends them to the arrays, which have {@code found} entries already. Returns the new number of entries; -1 if the arrays are
     * too short.
     */
    int collect(double[] x, int offset, int from, int to, long bound, int[] position, long[] magnitude, int found);

    /**
     * {@code level[to + j]} := sign(x) min(⌊|x| factor + u⌋, most) of {@code x[from + j]} and {@code uniform[j]} = 2^53 u for j &lt; n, all
     * below 2^31; returns false, and does nothing, if the caller's own loops are as fast.
     */
    boolean even(double[] x, int from, int n, double factor, int most, long[] uniform, int[] level, int to);

    /** {@link Draw#reaching} where u_j is the unit of {@link SeededRandomness#mix} of the key plus (j + 1) γ. */
    int[] reaching(double[] x, int offset, int from, int to, double factor, long key);

    /** The part of {@link Vectors#digest(double[])} that the entries {@code start} … {@code end} − 1 add. */
    long digest(double[] x, int start, int end);

    /** A pass over {@code count} values from the {@code from}-th on. */
    interface Pass {
        long over(Kernels kernels, int from, int count);
    }

    /** The kernels for long vectors. */
    static Kernels wide() {
        return Simd.KERNELS;
    }

    /** The kernels to use for a vector of this length. */
    static Kernels of(long length) {
        return length >= Simd.LENGTH_MIN ? wide() : PLAIN;
    }

    /** Runs a pass over {@code count} values, in parallel if they are many, and returns the sum of its results. */
    static long over(int count, Pass pass) {
        return ParallelPasses.shares(count)
                ? ParallelPasses.sum(count, (from, to) -> pass.over(wide(), from, to - from))
                : pass.over(of(count), 0, count);
    }
}
