package laconic.math;

import java.util.Arrays;

/**
 * Arithmetic on {@code double[]} vectors that gives the same bits on every JDK: sums in index order, no fused multiply-add. Vectors that
 * meet in one call have equal length. Passes over long ones are shared by all processors.
 */
public final class Vectors {

    private static final long GAMMA = SeededRandomness.GAMMA;

    private Vectors() {}

    /** into += a · x. */
    public static void axpy(double a, double[] x, double[] into) {
        if (ParallelPasses.shares(into.length)) {
            ParallelPasses.each(into.length, (from, to) -> axpy(a, x, into, from, to));
        } else {
            axpy(a, x, into, 0, into.length);
        }
    }

    private static void axpy(double a, double[] x, double[] into, int from, int to) {
        for (int j = from; j < to; j++) {
            into[j] += a * x[j];
        }
    }

    /** into += a · p + b · q + c · r + d · s, added from left to right: four axpy in one pass. */
    public static void axpy(
            double a, double[] p, double b, double[] q, double c, double[] r, double d, double[] s, double[] into) {
        for (int j = 0; j < into.length; j++) {
            into[j] = into[j] + a * p[j] + b * q[j] + c * r[j] + d * s[j];
        }
    }

    /**
     * into += A M: Σ_j a_ij · (row j of M) to row i, for every row of A; M has at least as many rows as A has columns. Four rows
     * of M at a time, which stay in the processor's first cache; where all four a_ij are 0 they cost nothing.
     */
    public static void addProduct(double[][] a, double[][] matrix, double[][] into) {
        int columns = a.length == 0 ? 0 : a[0].length;
        int j = 0;
        for (; j + 3 < columns; j += 4) {
            for (int i = 0; i < a.length; i++) {
                double[] x = a[i];
                if (x[j] != 0 || x[j + 1] != 0 || x[j + 2] != 0 || x[j + 3] != 0) {
                    axpy(
                            x[j],
                            matrix[j],
                            x[j + 1],
                            matrix[j + 1],
                            x[j + 2],
                            matrix[j + 2],
                            x[j + 3],
                            matrix[j + 3],
                            into[i]);
                }
            }
        }
        for (; j < columns; j++) {
            for (int i = 0; i < a.length; i++) {
                axpy(a[i][j], matrix[j], into[i]);
            }
        }
    }

    /** into += Aᵀ V: Σ_i a_ij · (row i of V) to row j, added in the order of i; V has at least as many rows as A. */
    public static void addTransposedProduct(double[][] a, double[][] v, double[][] into) {
        int columns = a.length == 0 ? 0 : a[0].length;
        int i = 0;
        for (; i + 3 < a.length; i += 4) {
            for (int j = 0; j < columns; j++) {
                double p = a[i][j];
                double q = a[i + 1][j];
                double r = a[i + 2][j];
                double s = a[i + 3][j];
                if (p != 0 || q != 0 || r != 0 || s != 0) {
                    axpy(p, v[i], q, v[i + 1], r, v[i + 2], s, v[i + 3], into[j]);
                }
            }
        }
        for (; i < a.length; i++) {
            for (int j = 0; j < columns; j++) {
                if (a[i][j] != 0) {
                    axpy(a[i][j], v[i], into[j]);
                }
            }
        }
    }

    /** into += x. */
    public static void add(double[] x, double[] into) {
        if (ParallelPasses.shares(into.length)) {
            ParallelPasses.each(into.length, (from, to) -> add(x, into, from, to));
        } else {
            add(x, into, 0, into.length);
        }
    }

    private static void add(double[] x, double[] into, int from, int to) {
        for (int j = from; j < to; j++) {
            into[j] += x[j];
        }
    }

    /** into += a · (x − y). */
    public static void addDifference(double a, double[] x, double[] y, double[] into) {
        ParallelPasses.each(into.length, (from, to) -> {
            for (int j = from; j < to; j++) {
                into[j] += a * (x[j] - y[j]);
            }
        });
    }

    /** into := a - b. */
    public static void subtract(double[] a, double[] b, double[] into) {
        ParallelPasses.each(into.length, (from, to) -> {
            for (int j = from; j < to; j++) {
                into[j] = a[j] - b[j];
            }
        });
    }

    /** x ← a x. */
    public static void scale(double a, double[] x) {
        for (int i = 0; i < x.length; i++) {
            x[i] *= a;
        }
    }

    /** x := x / divisor. */
    public static void divide(double[] x, double divisor) {
        if (ParallelPasses.shares(x.length)) {
            ParallelPasses.each(x.length, (from, to) -> divide(x, divisor, from, to));
        } else {
            divide(x, divisor, 0, x.length);
        }
    }

    /** Divides the entries {@code from} … {@code to} − 1 by the divisor. */
    public static void divide(double[] x, double divisor, int from, int to) {
        for (int j = from; j < to; j++) {
            x[j] /= divisor;
        }
    }

    /** into := (1/n) Σ_i x_i over n vectors, added in their order. */
    public static void mean(double[][] x, double[] into) {
        ParallelPasses.each(into.length, (from, to) -> {
            Arrays.fill(into, from, to, 0);
            for (double[] each : x) {
                add(each, into, from, to);
            }
            divide(into, x.length, from, to);
        });
    }

    /** into += rate · (x / divisor), and x := 0. */
    public static void drain(double[] x, double rate, double divisor, double[] into) {
        ParallelPasses.each(into.length, (from, to) -> {
            for (int j = from; j < to; j++) {
                into[j] += rate * (x[j] / divisor);
                x[j] = 0;
            }
        });
    }

    /** Drains into the entries {@code from} … {@code to} − 1 of {@code into}. Index 0 of x belongs to entry {@code from}. */
    public static void drain(double[] x, double rate, int divisor, double[] into, int from, int to) {
        boolean exact = Integer.bitCount(divisor) == 1; // For a power of two, multiplying by the inverse is exact.
        if (!exact) {
            divide(x, divisor, 0, to - from);
        }
        Kernels.of(into.length).drain(x, to - from, exact ? 1.0 / divisor : 1, rate, into, from);
    }

    /** into := from. */
    public static void copy(double[] from, double[] into) {
        if (ParallelPasses.shares(into.length)) {
            ParallelPasses.each(into.length, (start, end) -> System.arraycopy(from, start, into, start, end - start));
        } else {
            System.arraycopy(from, 0, into, 0, into.length);
        }
    }

    public static void zero(double[] x) {
        if (ParallelPasses.shares(x.length)) {
            ParallelPasses.each(x.length, (from, to) -> Arrays.fill(x, from, to, 0));
        } else {
            Arrays.fill(x, 0);
        }
    }

    /** Σ a_j b_j, summed in four interleaved lanes, the lanes then from first to last. */
    public static double dot(double[] a, double[] b) {
        double s0 = 0;
        double s1 = 0;
        double s2 = 0;
        double s3 = 0;
        int j = 0;
        for (; j + 3 < a.length; j += 4) {
            s0 += a[j] * b[j];
            s1 += a[j + 1] * b[j + 1];
            s2 += a[j + 2] * b[j + 2];
            s3 += a[j + 3] * b[j + 3];
        }
        for (; j < a.length; j++) {
            s0 += a[j] * b[j];
        }
        return s0 + s1 + s2 + s3;
    }

    /** Adds the squares of some entries to four sums, as in {@link Formula#write(double[], int, int, double[])}. */
    static void addSquares(double[] x, int from, int to, double[] sums) {
        double s0 = sums[0];
        double s1 = sums[1];
        double s2 = sums[2];
        double s3 = sums[3];
        int j = from;
        for (; j + 3 < to; j += 4) {
            s0 += x[j] * x[j];
            s1 += x[j + 1] * x[j + 1];
            s2 += x[j + 2] * x[j + 2];
            s3 += x[j + 3] * x[j + 3];
        }
        for (; j < to; j++) {
            s0 += x[j] * x[j];
        }
        sums[0] = s0;
        sums[1] = s1;
        sums[2] = s2;
        sums[3] = s3;
    }

    /** Writes x_j − y_j for {@code from} ≤ j &lt; {@code to}, and adds the squares in the same pass. */
    static void difference(double[] x, double[] y, double[] into, int from, int to, double[] sums) {
        double s0 = sums[0];
        double s1 = sums[1];
        double s2 = sums[2];
        double s3 = sums[3];
        int whole = to - (to - from) % 4;
        for (int j = from; j < whole; j += 4) {
            double d0 = x[j] - y[j];
            double d1 = x[j + 1] - y[j + 1];
            double d2 = x[j + 2] - y[j + 2];
            double d3 = x[j + 3] - y[j + 3];
            into[j] = d0;
            into[j + 1] = d1;
            into[j + 2] = d2;
            into[j + 3] = d3;
            s0 += d0 * d0;
            s1 += d1 * d1;
            s2 += d2 * d2;
            s3 += d3 * d3;
        }
        for (int j = whole; j < to; j++) {
            into[j] = x[j] - y[j];
            s0 += into[j] * into[j];
        }
        sums[0] = s0;
        sums[1] = s1;
        sums[2] = s2;
        sums[3] = s3;
    }

    /** ‖x‖₂². */
    public static double squaredNorm(double[] x) {
        return dot(x, x);
    }

    /** ‖a − b‖₂². */
    public static double squaredDistance(double[] a, double[] b) {
        double sum = 0;
        for (int j = 0; j < a.length; j++) {
            double difference = a[j] - b[j];
            sum += difference * difference;
        }
        return sum;
    }

    public static boolean finite(double[] x) {
        return ParallelPasses.sum(x.length, (from, to) -> finite(x, from, to) ? 0 : 1) == 0;
    }

    /**
     * Whether no entry from {@code from} to {@code to} − 1 is infinite or NaN. A sum is finite only where every number in it is;
     * where it is not, it may also have grown too large.
     */
    public static boolean finite(double[] x, int from, int to) {
        double even = 0;
        double odd = 0;
        int j = from;
        for (; j + 7 < to; j += 8) {
            even += x[j] + x[j + 1] + (x[j + 2] + x[j + 3]);
            odd += x[j + 4] + x[j + 5] + (x[j + 6] + x[j + 7]);
        }
        for (; j < to; j++) {
            even += x[j];
        }
        return Double.isFinite(even + odd) || Arrays.stream(x, from, to).allMatch(Double::isFinite);
    }

    /**
     * The 64-bit digest of a vector's bits: Σ_j mix(bits(x_j) + (j+1)·γ) mod 2^64. A sum over coordinates, so that it can be updated after
     * sparse changes; -0.0 and 0.0 differ.
     */
    public static long digest(double[] x) {
        return ParallelPasses.sum(x.length, (from, to) -> digest(x, from, to));
    }

    /** The part of {@link #digest(double[])} that the entries {@code start} … {@code end} − 1 add. */
    public static long digest(double[] x, int start, int end) {
        return Kernels.of(x.length).digest(x, start, end);
    }

    /** The part of {@link #digest(double[])} that a value at position j adds. */
    public static long digest(double value, long j) {
        return SeededRandomness.mix(Double.doubleToRawLongBits(value) + (j + 1) * GAMMA);
    }
}
