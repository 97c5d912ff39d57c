package laconic.math;

/** The matrix products of the split rule in float64. These portable loops and those with {@link Simd} give the same bits. */
public class ProductKernels {

    /** The rows of the matrix of {@link #project}. With more, the compiler of JDK 17 allocates objects for the sums. */
    public static final int PROJECTED = 4;

    /** The rows of the matrix of {@link #combine}. */
    public static final int RANK = 8;

    /** The partial sums of each of {@link #project}'s results. */
    public static final int LANES = 4;

    static final ProductKernels PLAIN = new ProductKernels();

    ProductKernels() {}

    /** The kernels to use for a vector of this length. */
    public static ProductKernels of(int length) {
        return length >= Simd.LENGTH_MIN ? Simd.PRODUCTS : PLAIN;
    }

    /**
     * Adds the inner products of {@code count} entries of x with each row of a matrix, and then with themselves, to the sums from {@code to}
     * on. Row k begins at {@code at + k · stride}. Each product has {@link #LANES} sums, which the entries take in turn.
     */
    public void project(double[] matrix, int at, int stride, double[] x, int from, int count, double[] sums, int to) {
        for (int k = 0; k < PROJECTED; k++) {
            addProducts(matrix, at + k * stride, x, from, count, sums, to + k * LANES);
        }
        addProducts(x, from, x, from, count, sums, to + PROJECTED * LANES);
    }

    private static void addProducts(double[] a, int at, double[] x, int from, int count, double[] sums, int to) {
        int whole = count - count % LANES;
        double s0 = sums[to];
        double s1 = sums[to + 1];
        double s2 = sums[to + 2];
        double s3 = sums[to + 3];
        for (int j = 0; j < whole; j += LANES) {
            s0 += a[at + j] * x[from + j];
            s1 += a[at + j + 1] * x[from + j + 1];
            s2 += a[at + j + 2] * x[from + j + 2];
            s3 += a[at + j + 3] * x[from + j + 3];
        }
        sums[to] = s0;
        sums[to + 1] = s1;
        sums[to + 2] = s2;
        sums[to + 3] = s3;
        for (int j = whole; j < count; j++) {
            sums[to + j - whole] += a[at + j] * x[from + j];
        }
    }

    /** Adds the rows of such a matrix to {@code count} entries of v. Row k has the factor {@code weights[first + k · gap]}. */
    public void combine(
            double[] matrix, int at, int stride, double[] weights, int first, int gap, int count, double[] v, int to) {
        for (int k = 0; k < RANK; k += 4) {
            double w0 = weights[first + k * gap];
            double w1 = weights[first + (k + 1) * gap];
            double w2 = weights[first + (k + 2) * gap];
            double w3 = weights[first + (k + 3) * gap];
            int row = at + k * stride;
            for (int j = 0; j < count; j++) {
                v[to + j] += w0 * matrix[row + j]
                        + w1 * matrix[row + stride + j]
                        + w2 * matrix[row + 2 * stride + j]
                        + w3 * matrix[row + 3 * stride + j];
            }
        }
    }

    /** As {@link #combine} with a gap of 1, and also adds rate · {@code x[from + j]}. Where x is zero, v stays as it is. */
    public void addUnlessZero(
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
            int to) {
        for (int j = 0; j < count; j++) {
            if (x[from + j] != 0) {
                double sum = rate * x[from + j];
                for (int k = 0; k < RANK; k += 2) {
                    sum += weights[first + k] * matrix[at + k * stride + j]
                            + weights[first + k + 1] * matrix[at + (k + 1) * stride + j];
                }
                v[to + j] += sum;
            }
        }
    }

    /** Adds {@code count} entries of x to the same entries of v, and then sets them to zero in x. Returns the sum of their squares. v may be x. */
    public double drainSquares(double[] x, int from, int count, double[] v) {
        int whole = count - count % LANES;
        double[] sums = new double[LANES];
        addProducts(x, from, x, from, whole, sums, 0);
        double rest = 0;
        for (int j = from + whole; j < from + count; j++) {
            rest += x[j] * x[j];
        }
        for (int j = from; j < from + count; j++) {
            v[j] += x[j];
            x[j] = 0;
        }
        return sums[0] + sums[1] + sums[2] + sums[3] + rest;
    }
}
