package laconic.math;

/**
 * Matrix products of low rank in float32. The SIMD kernels use fused multiply-add and the processor's widest registers, so their last bits
 * depend on the processor. Only {@link #addRows} may serve a result that several machines must share.
 */
public class FloatProductKernels {

    /** The portable kernels, which give the same bits everywhere. */
    public static final FloatProductKernels PLAIN = new FloatProductKernels();

    /** So many columns of the rows that a kernel reuses fit the processor's first-level cache. */
    private static final int COLUMNS = 1024;

    FloatProductKernels() {}

    /** The kernels to use for a vector of this length. */
    public static FloatProductKernels of(long length) {
        return length >= Simd.LENGTH_MIN ? Simd.FLOAT_PRODUCTS : PLAIN;
    }

    /** x · basisᵀ: the inner products of each row of x with all rows of the basis. */
    public final Rows project(Rows x, Rows basis) {
        int rank = basis.count();
        float[] result = new float[x.count() * rank];
        int pairs = x.count() & -2;
        int fours = rank & -4;
        for (int from = 0; from < x.columns(); from += COLUMNS) {
            int count = Math.min(COLUMNS, x.columns() - from);
            for (int k = 0; k < fours; k += 4) {
                for (int i = 0; i < pairs; i += 2) {
                    projectTwoOnFour(x, i, basis, k, from, count, result);
                }
            }
        }
        for (int i = 0; i < x.count(); i++) {
            for (int k = i < pairs ? fours : 0; k < rank; k++) {
                result[i * rank + k] = dot(x.array(), x.start(i), basis.array(), basis.start(k), x.columns());
            }
        }
        return Rows.of(result, 0, x.count(), rank);
    }

    /** v += weights · matrix. */
    public final void addProduct(Rows weights, Rows matrix, Rows v) {
        int pairs = v.count() & -2;
        int eights = matrix.count() & -8;
        for (int from = 0; from < v.columns(); from += COLUMNS) {
            int count = Math.min(COLUMNS, v.columns() - from);
            for (int k = 0; k < eights; k += 8) {
                for (int i = 0; i < pairs; i += 2) {
                    addEightToTwo(weights, matrix, k, v, i, from, count);
                }
            }
        }
        for (int i = 0; i < v.count(); i++) {
            int k = i < pairs ? eights : 0;
            addRows(weights.array(), weights.start(i) + k, matrix.some(k, matrix.count()), v.array(), v.start(i));
        }
    }

    /** Adds the rows to v from {@code to} on. Row k has the factor {@code weights[first + k]}. All kernels give the same bits. */
    public final void addRows(float[] weights, int first, Rows rows, float[] v, int to) {
        int k = 0;
        for (; k + 4 <= rows.count(); k += 4) {
            addFour(weights, first + k, rows.array(), rows.start(k), rows.stride(), rows.columns(), v, to);
        }
        for (; k < rows.count(); k++) {
            add(weights[first + k], rows.array(), rows.start(k), rows.columns(), v, to);
        }
    }

    /**
     * Makes row k a unit vector that is orthogonal to the orthonormal rows before it, by Gram and Schmidt's method. In float32 that needs a
     * second pass if the first one has taken most of the row away.
     *
     * @return false if less than {@code newEnergyMin} of the row's energy is new. The row is then of no use
     */
    public final boolean orthonormalise(Rows rows, int k, double newEnergyMin) {
        Rows row = rows.some(k, k + 1);
        double whole = energy(rows.array(), row.at(), row.columns());
        double left = whole;
        for (int pass = 0; k > 0 && pass < (left < 0.01 * whole ? 2 : 1); pass++) {
            Rows weights = project(row, rows.some(0, k));
            weights.scale(-1);
            addProduct(weights, rows.some(0, k), row);
            left = energy(rows.array(), row.at(), row.columns());
        }
        row.scale((float) (1 / Math.sqrt(left)));
        return left > newEnergyMin * whole && newEnergyMin * whole >= Float.MIN_NORMAL;
    }

    /** The sum of {@code count} squares. */
    public final float energy(float[] x, int from, int count) {
        return dot(x, from, x, from, count);
    }

    /** The inner product of {@code count} entries. */
    public float dot(float[] x, int from, float[] y, int at, int count) {
        float s0 = 0;
        float s1 = 0;
        float s2 = 0;
        float s3 = 0;
        int j = 0;
        for (; j < count - 3; j += 4) {
            s0 += x[from + j] * y[at + j];
            s1 += x[from + j + 1] * y[at + j + 1];
            s2 += x[from + j + 2] * y[at + j + 2];
            s3 += x[from + j + 3] * y[at + j + 3];
        }
        for (; j < count; j++) {
            s0 += x[from + j] * y[at + j];
        }
        return s0 + s1 + s2 + s3;
    }

    /** {@code v[to + j]} += weight · {@code x[from + j]} for j &lt; count. */
    public void add(float weight, float[] x, int from, int count, float[] v, int to) {
        for (int j = 0; j < count; j++) {
            v[to + j] += weight * x[from + j];
        }
    }

    /** Adds rate · x + y to v, except where x is zero, and sets y to zero. x and y begin at {@code from}, and v at {@code to}. */
    public void drainUnlessZero(float rate, float[] x, float[] y, int from, int count, float[] v, int to) {
        for (int j = 0; j < count; j++) {
            if (x[from + j] != 0) {
                v[to + j] += rate * x[from + j] + y[from + j];
            }
            y[from + j] = 0;
        }
    }

    void addFour(float[] weights, int first, float[] matrix, int at, int stride, int count, float[] v, int to) {
        float w0 = weights[first];
        float w1 = weights[first + 1];
        float w2 = weights[first + 2];
        float w3 = weights[first + 3];
        for (int j = 0; j < count; j++) {
            v[to + j] += w0 * matrix[at + j]
                    + w1 * matrix[at + stride + j]
                    + w2 * matrix[at + 2 * stride + j]
                    + w3 * matrix[at + 3 * stride + j];
        }
    }

    /** The part of {@link #project} for the rows from i on, the directions from k on, and {@code count} columns from {@code from} on. */
    void projectTwoOnFour(Rows x, int i, Rows basis, int k, int from, int count, float[] result) {
        for (int row = i; row < i + 2; row++) {
            for (int each = k; each < k + 4; each++) {
                result[row * basis.count() + each] +=
                        dot(x.array(), x.start(row) + from, basis.array(), basis.start(each) + from, count);
            }
        }
    }

    /** The part of {@link #addProduct} for the matrix's rows from k on, those of v from i on, and such columns. */
    void addEightToTwo(Rows weights, Rows matrix, int k, Rows v, int i, int from, int count) {
        Rows eight = new Rows(matrix.array(), matrix.start(k) + from, matrix.stride(), 8, count);
        for (int row = i; row < i + 2; row++) {
            addRows(weights.array(), weights.start(row) + k, eight, v.array(), v.start(row) + from);
        }
    }
}
