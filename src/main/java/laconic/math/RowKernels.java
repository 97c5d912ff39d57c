package laconic.math;

/** Adds multiples of a matrix's rows to a vector, which is the inner loop of a product of low rank. All implementations give the same bits. */
public class RowKernels {

    /** The rows that one pass can add. */
    public static final int ROWS = 4;

    static final RowKernels PLAIN = new RowKernels();

    static final RowKernels WIDE = Kernels.WIDE == Kernels.PLAIN ? PLAIN : wide();

    RowKernels() {}

    /** The kernels for a vector of this length, as {@link Kernels#of} chooses them. */
    public static RowKernels of(int length) {
        return Kernels.of(length) == Kernels.PLAIN ? PLAIN : WIDE;
    }

    /** Adds some rows to {@code count} entries of v. Row k begins at {@code at + k · stride}, and has the factor {@code weights[k]}. */
    public final void add(
            double[] matrix, int at, int stride, int rows, double[] weights, int count, double[] v, int to) {
        int k = 0;
        for (; k + ROWS <= rows; k += ROWS) {
            addFour(matrix, at + k * stride, stride, weights, k, count, v, to);
        }
        for (; k < rows; k++) {
            addOne(matrix, at + k * stride, weights[k], count, v, to);
        }
    }

    void addFour(double[] matrix, int at, int stride, double[] weights, int first, int count, double[] v, int to) {
        double w0 = weights[first];
        double w1 = weights[first + 1];
        double w2 = weights[first + 2];
        double w3 = weights[first + 3];
        for (int j = 0; j < count; j++) {
            v[to + j] += w0 * matrix[at + j]
                    + w1 * matrix[at + stride + j]
                    + w2 * matrix[at + 2 * stride + j]
                    + w3 * matrix[at + 3 * stride + j];
        }
    }

    void addOne(double[] row, int at, double weight, int count, double[] v, int to) {
        for (int j = 0; j < count; j++) {
            v[to + j] += weight * row[at + j];
        }
    }

    /** Loaded by name, because this class is compiled without the incubating module. */
    private static RowKernels wide() {
        String name = "laconic.math.WideRowKernels";
        try {
            return (RowKernels) Class.forName(name).getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }
}
