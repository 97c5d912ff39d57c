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

    /** What no JVM needs to be asked for. */
    Kernels PLAIN = new PlainKernels();

    /** For long vectors: the processor's widest registers, where the JVM was started with the module for them. */
    Kernels WIDE = wide();

    /** Writes factor · x_j for j = from … from + count − 1. */
    long put(double factor, double[] x, int from, int count, byte[] bytes, int at);

    /** Writes x_j − y_j for j = from … from + count − 1. */
    long put(double[] x, double[] y, int from, int count, byte[] bytes, int at);

    /** Scans {@code count} float32 values, and returns their flags. */
    long scan(byte[] bytes, int at, int count);

    /** Adds rate times so many values to those of v from {@code to} on. Returns 0. */
    long add(byte[] bytes, int at, int count, double rate, double[] v, int to);

    /** into_j := start_j + z_j, rounded to float32, for j = from … to − 1. */
    void narrow(float[] start, double[] z, float[] into, int from, int to);

    /** into_j := x_j for j = from … to − 1. Returns {@link #NOT_FINITE} or 0. */
    long widen(float[] x, double[] into, int from, int to);

    /** {@code v[to + j]} += rate · (part_j · inverse), and part_j := 0, for j &lt; count. */
    void drain(double[] part, int count, double inverse, double rate, double[] v, int to);

    /**
     * Finds the entries {@code from} … {@code to} − 1 of x, counted from {@code offset} on, whose magnitude reaches a bound ≥ 1, as the
     * bits of their doubles compare, and puts them behind the {@code found} that the arrays have. Returns how many these are then; -1
     * where there is no room.
     */
    int collect(double[] x, int offset, int from, int to, long bound, int[] position, long[] magnitude, int found);

    /**
     * {@code level[to + j]} := sign(x) min(⌊|x| factor + u⌋, most) of {@code x[from + j]} and {@code uniform[j]} = 2^53 u for j &lt; n, all
     * below 2^31; false, and nothing is done, where the caller's own loops are as good.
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

    /**
     * Sets the bits of {@link #addSigns} for {@code count} words from the {@code first} on, and adds the magnitudes to four sums in turn.
     * The lowest bit of word 0 belongs to {@code x[from]}.
     */
    void signs(double[] x, int from, int first, int count, int[] below, int[] zero, double[] sums);

    /** The part of {@link Vectors#digest(double[])} that the entries {@code start} … {@code end} − 1 add. */
    long digest(double[] x, int start, int end);

    /** A pass over {@code count} values from the {@code from}-th on. */
    interface Pass {
        long over(Kernels kernels, int from, int count);
    }

    /** What a part of a vector of some length is gone over with. */
    static Kernels of(int length) {
        return length >= ParallelPasses.LENGTH ? WIDE : PLAIN;
    }

    /** Goes over all values, and adds up what it sees. */
    static long over(int count, Pass pass) {
        return ParallelPasses.shares(count)
                ? ParallelPasses.sum(count, (from, to) -> pass.over(WIDE, from, to - from))
                : pass.over(of(count), 0, count);
    }

    /**
     * C2 turns these operations into instructions; where it lacks one they take a hundred times as long, so it is asked for only where
     * that was measured. They are the fastest only when it has compiled them, which short vectors need not wait for.
     */
    private static Kernels wide() {
        boolean measured =
                System.getProperty("os.arch").equals("amd64") && ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
        if (!measured || !loadsVectorModule()) {
            return PLAIN;
        }
        try {
            // By its name: it is compiled apart from the others, which know no incubating module.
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
        } catch (
                ReflectiveOperationException
                        e) { // The launcher has not exported that class, or the JDK lacks the module.
            return ModuleLayer.boot().findModule(name).isPresent();
        }
    }
}
