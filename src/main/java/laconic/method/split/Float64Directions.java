package laconic.method.split;

import static laconic.math.ProductKernels.LANES;
import static laconic.math.ProductKernels.PROJECTED;
import static laconic.math.ProductKernels.RANK;

import java.util.Arrays;
import laconic.math.ProductKernels;
import laconic.math.Vectors;

/** The {@link Directions} in float64. */
final class Float64Directions extends Directions<double[]> {

    private static final int SUMS = (PROJECTED + 1) * LANES;

    /** So many columns of a kernel's matrix fit the processor's first-level cache. */
    private static final int COLUMNS = 384;

    private final ProductKernels kernels;
    private final double[] basis;
    private final double[] product;

    Float64Directions(double[] sketches, int at, int rank, int columns, ProductKernels kernels) {
        super(sketches, at, rank, columns);
        this.kernels = kernels;
        basis = new double[rank * stride];
        product = new double[rank * columns];
        orthonormalise();
    }

    @Override
    double energy(int k) {
        double sum = 0;
        for (int j = 0; j < columns; j++) {
            sum += sketches[at + k * columns + j] * basis[k * stride + j];
        }
        return sum;
    }

    @Override
    public void project(double[] rows, int count, double[] projections) {
        for (int first = 0; first < rank; first += PROJECTED) {
            project(first, rows, count, projections);
        }
    }

    private void project(int first, double[] rows, int count, double[] projections) {
        double[] sums = new double[count * SUMS];
        for (int from = 0; from < columns; from += COLUMNS) {
            int some = Math.min(COLUMNS, columns - from);
            for (int row = 0; row < count; row++) {
                kernels.project(
                        basis, first * stride + from, stride, rows, row * columns + from, some, sums, row * SUMS);
            }
        }
        for (int row = 0; row < count; row++) {
            for (int k = 0; k <= PROJECTED; k++) {
                int j = row * SUMS + k * LANES;
                projections[row * PROJECTION + (k < PROJECTED ? first + k : ENERGY)] =
                        sums[j] + sums[j + 1] + sums[j + 2] + sums[j + 3];
            }
        }
    }

    @Override
    public void addUnlessZero(double[] rates, double[] rows, double[] projections, double[] v, int to) {
        for (int from = 0; from < columns; from += COLUMNS) {
            int some = Math.min(COLUMNS, columns - from);
            for (int first = 0; first < rank; first += RANK) {
                for (int row = 0; row < rates.length; row++) {
                    int j = row * columns + from;
                    double rate = first == 0 ? rates[row] : 0;
                    kernels.addUnlessZero(
                            basis,
                            first * stride + from,
                            stride,
                            projections,
                            row * PROJECTION + first,
                            rate,
                            rows,
                            j,
                            some,
                            v,
                            to + j);
                }
            }
        }
    }

    @Override
    public void addProduct(double[] projections, double[] rows, int count) {
        for (int row = 0; row < count; row += RANK) {
            for (int from = 0; from < columns; from += COLUMNS) {
                int some = Math.min(COLUMNS, columns - from);
                int first = row * columns + from;
                for (int k = 0; k < rank; k++) {
                    int weights = row * PROJECTION + k;
                    kernels.combine(
                            rows, first, columns, projections, weights, PROJECTION, some, product, k * columns + from);
                }
            }
        }
    }

    @Override
    void learn(double energy) {
        for (int j = 0; j < product.length; j++) {
            sketches[at + j] = MEMORY * sketches[at + j] + product[j] / energy;
        }
        orthonormalise();
    }

    /** Gram and Schmidt's method. */
    private void orthonormalise() {
        Arrays.fill(basis, 0);
        double[] row = new double[columns];
        for (int k = 0; k < Math.min(rank, columns / 4); k++) {
            System.arraycopy(sketches, at + k * columns, row, 0, columns);
            if (!append(k, row)) {
                int lacking = k;
                Arrays.setAll(row, j -> standIn(lacking, j));
                append(k, row);
            }
        }
    }

    /** Makes the new part of a row direction k. Returns whether the row has such a part. */
    private boolean append(int k, double[] row) {
        double least = NEW_ENERGY_MIN * Vectors.squaredNorm(row);
        double[] projection = new double[PROJECTION];
        for (int first = 0; first < k; first += PROJECTED) {
            project(first, row, 1, projection);
        }
        Vectors.scale(-1, projection);
        for (int first = 0; first < k; first += RANK) {
            kernels.combine(basis, first * stride, stride, projection, first, 1, columns, row, 0);
        }
        double energy = Vectors.squaredNorm(row);
        if (!(energy > least && least >= Double.MIN_NORMAL)) {
            return false;
        }
        Vectors.scale(1 / Math.sqrt(energy), row);
        System.arraycopy(row, 0, basis, k * stride, columns);
        return true;
    }
}
