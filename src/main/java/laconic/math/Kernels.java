package laconic.math;

import java.nio.ByteOrder;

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

    /** The rows of the matrix of {@link #project}. With more, the compiler of JDK 17 allocates objects for the sums. */
    int PROJECTED = 4;

    /** The rows of the matrix of {@link #combine}. */
    int RANK = 8;

    /** The partial sums of each of {@link #project}'s results. */
    int LANES = 4;

    /** The entries of a block of signs. A loop with a constant length is faster. */
    int SIGNS = 256;

    /** The portable kernels, which need no option of the JVM. */
    Kernels PLAIN = new PlainKernels();

    /** The kernels for long vectors: SIMD if the JVM was started with the vector module, else {@link #PLAIN}. */
    Kernels WIDE = wide();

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

    /**
     * Adds ± a step to the entries of v from {@code to} on, for {@code count} words of 32 bits from the {@code from}-th on: − where {@code
     * below} has a bit, and nothing where {@code zero} has one. A zero's bit is set in both.
     *
     * @param step as the bits of its double
     */
    void addSigns(int[] below, int[] zero, int from, int count, long step, double[] v, int to);

    /** The same in float32, for {@link #SIGNS} entries without zeros, whose bits are in a message's bytes. */
    void addSigns(byte[] below, int at, float step, float[] v, int to);

    /**
     * Sets the bits of {@link #addSigns} for {@code count} words from the {@code first} on, and adds the magnitudes to four sums in turn.
     * The lowest bit of word 0 belongs to {@code x[from]}.
     */
    void signs(double[] x, int from, int first, int count, int[] below, int[] zero, double[] sums);

    /**
     * A faster {@link #signs} for {@link #SIGNS} entries and sums that are zero. Four further sums get the squares.
     *
     * @return false if an entry is zero, or if these kernels have no faster way. The results are then not valid
     */
    default boolean signsWithoutZeros(double[] x, int from, int[] below, double[] sums) {
        return false;
    }

    /**
     * Adds the inner products of {@code count} entries of x with each row of a matrix, and then with themselves, to the sums from {@code to}
     * on. Row k begins at {@code at + k · stride}. Each product has {@link #LANES} sums, which the entries take in turn.
     */
    void project(double[] matrix, int at, int stride, double[] x, int from, int count, double[] sums, int to);

    /** Adds the rows of such a matrix to {@code count} entries of v. Row k has the factor {@code weights[first + k · gap]}. */
    void combine(
            double[] matrix, int at, int stride, double[] weights, int first, int gap, int count, double[] v, int to);

    /** Adds {@code count} entries of x to the same entries of v, and then sets them to zero in x. Returns the sum of their squares. v may be x. */
    double drainSquares(double[] x, int from, int count, double[] v);

    /** As {@link #combine} with a gap of 1, and also adds rate · {@code x[from + j]}. Where x is zero, v stays as it is. */
    void addUnlessZero(
            double[] matrix,
            int at,
            int stride,
            double[] weights,
            int first,
            double rate,
            double[] x,
            int from,
            int count,
            double[] v,
            int to);

    /** Whether one of {@code count} finite entries has a magnitude above the bound. {@code count} is a multiple of {@link #LANES}. */
    boolean exceeds(double[] x, int from, int count, double bound);

    /** The part of {@link Vectors#digest(double[])} that the entries {@code start} … {@code end} − 1 add. */
    long digest(double[] x, int start, int end);

    /** A pass over {@code count} values from the {@code from}-th on. */
    interface Pass {
        long over(Kernels kernels, int from, int count);
    }

    /** The kernels to use for a vector of this length. */
    static Kernels of(int length) {
        return length >= ParallelPasses.LENGTH ? WIDE : PLAIN;
    }

    /** Runs a pass over {@code count} values, in parallel if they are many, and returns the sum of its results. */
    static long over(int count, Pass pass) {
        return ParallelPasses.shares(count)
                ? ParallelPasses.sum(count, (from, to) -> pass.over(WIDE, from, to - from))
                : pass.over(of(count), 0, count);
    }

    /**
     * The SIMD kernels on amd64, the only platform where they were measured; else the plain ones. If the C2 compiler lacks an instruction,
     * they take a hundred times as long. They are fast only once compiled, so short vectors do not use them.
     */
    private static Kernels wide() {
        boolean measured =
                System.getProperty("os.arch").equals("amd64") && ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
        if (!measured || !loadsVectorModule()) {
            return PLAIN;
        }
        try {
            // Loaded by name, because the other classes are compiled without the incubating module.
            return (Kernels) Class.forName("laconic.math.WideKernels")
                    .getDeclaredMethod("orElse", Kernels.class)
                    .invoke(null, PLAIN);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("laconic.math.WideKernels", e);
        }
    }

    /**
     * With {@code --add-modules} the JVM warns of an incubating module at its start, and no option turns that off. So the module is loaded
     * as the JVM loads one for an agent. A layer of our own would not do: C2 inlines the vector classes only from the boot loader.
     */
    private static boolean loadsVectorModule() {
        String name = "jdk.incubator.vector";
        try {
            Class.forName("jdk.internal.module.Modules")
                    .getMethod("loadModule", String.class)
                    .invoke(null, name);
            return true;
        } catch (ReflectiveOperationException e) {
            // The launcher has not exported that class, or the JDK lacks the module.
            return ModuleLayer.boot().findModule(name).isPresent();
        }
    }
}
