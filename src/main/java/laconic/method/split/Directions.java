package laconic.method.split;

import static laconic.math.Kernels.LANES;
import static laconic.math.Kernels.PROJECTED;
import static laconic.math.Kernels.RANK;

import java.util.Arrays;
import laconic.math.Kernels;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;

/**
 * Follows the steep directions V of a matrix's rows, by one power iteration for each tile. With the tile's sum of updates S, the <b>sketch</b>
 * becomes K ← K/2 + (S Vᵀ)ᵀ S / ‖S‖². The rows of V are those of K, made orthonormal.
 */
public final class Directions {

    /** The most directions. */
    public static final int MOST = 2 * RANK;

    /** A row's projection has a coordinate for each direction, and the row's energy at this index. */
    static final int ENERGY = MOST;

    /** The length of a row's projection. */
    public static final int PROJECTION = ENERGY + 1;

    private static final int SUMS = (PROJECTED + 1) * LANES;

    private static final double MEMORY = 0.5;

    /** A row of the sketch adds no direction if less than this share of its energy is new. */
    private static final double NEW_ENERGY_MIN = 1e-8;

    /** So many columns of a kernel's matrix fit the processor's first-level cache. */
    private static final int COLUMNS = 384;

    private final double[] sketches;
    private final int at;
    private final int rank;
    private final int columns;
    private final Kernels kernels;

    /** The distance of two directions in {@link #basis}. A multiple of 512 would put them all into one set of the cache. */
    private final int stride;

    private final double[] basis;

    /**
     * @param at the index in {@code sketches} of this matrix's K
     * @param rank the leading rows of K that are used, a multiple of {@link Kernels#RANK}
     */
    public Directions(double[] sketches, int at, int rank, int columns, Kernels kernels) {
        this.rank = rank;
        this.sketches = sketches;
        this.at = at;
        this.columns = columns;
        this.kernels = kernels;
        stride = (columns + 127 & -128) + 64;
        basis = new double[rank * stride];
        orthonormalise();
    }

    int columns() {
        return columns;
    }

    int rank() {
        return rank;
    }

    /** Writes the projections of the first {@code count} rows, one after the other. */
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

    /** Adds each row times its rate, and the vector of its projection, to v from the index {@code to} on. A row's zeros change nothing. */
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

    /** Adds projectionsᵀ · rows to {@code product}. Zero rows must follow the {@code count} rows, up to a multiple of {@link Kernels#RANK}. */
    public void addProduct(double[] projections, double[] rows, int count, double[] product) {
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

    /** Takes a tile's {@link #addProduct product} and its positive energy. */
    void learn(double[] product, double energy) {
        for (int j = 0; j < product.length; j++) {
            sketches[at + j] = MEMORY * sketches[at + j] + product[j] / energy;
        }
        orthonormalise();
    }

    /** Gram and Schmidt's method. A fixed pseudo-random vector stands in for a row of the sketch that adds no direction, as at the start. */
    private void orthonormalise() {
        Arrays.fill(basis, 0);
        double[] row = new double[columns];
        for (int k = 0; k < Math.min(rank, columns / 4); k++) {
            System.arraycopy(sketches, at + k * columns, row, 0, columns);
            if (!append(k, row)) {
                long first = (long) k * columns;
                Arrays.setAll(row, j -> SeededRandomness.mix(first + j + 1) * 0x1p-63);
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
