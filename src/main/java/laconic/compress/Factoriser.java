package laconic.compress;

import static laconic.math.Kernels.LANES;
import static laconic.math.Kernels.PROJECTED;

import java.util.Arrays;
import laconic.coding.Sink;
import laconic.math.Draw;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.RowKernels;

/**
 * Finds the factors of one tile X. The directions are XᵀX times random vectors, made orthogonal: one step of the power method. A row's weight
 * is its projection on a direction, after the earlier directions have been taken away as they travel. So no row's rest is longer than the row.
 */
final class Factoriser {

    /** A tile's directions come from a sample with at least so many rows, and at least {@link #SAMPLE} entries. */
    private static final int SAMPLE_ROWS = 64;

    private static final int SAMPLE = 1 << 17;

    /** A direction is only rounding noise if the earlier ones leave less than this share of its energy. */
    private static final double NOISE = 1e-20;

    /** What a kernel writes for {@link Kernels#PROJECTED} directions. */
    private static final int SUMS = (PROJECTED + 1) * LANES;

    private final double[] x;
    private final int first;
    private final Tiling.Tile tile;
    private final int rows;
    private final int columns;

    /** The rank, rounded up to whole calls of the kernel. */
    private final int padded;

    private final Kernels kernels;
    private final RowKernels rowKernels;

    /** @param offset the index in x from which the tile's coordinates count */
    Factoriser(double[] x, int offset, Tiling.Tile tile) {
        this.x = x;
        this.tile = tile;
        first = offset + tile.matrix().offset();
        rows = tile.matrix().rows();
        columns = tile.matrix().columns();
        padded = (tile.rank() + PROJECTED - 1) / PROJECTED * PROJECTED;
        kernels = Kernels.of(x.length);
        rowKernels = RowKernels.of(x.length);
    }

    /** Writes each direction and its weights, and returns them as they travel. The rank is lower if the tile has fewer directions, or even 0. */
    LowRankPart.Product write(Draw draw, Sink sink) {
        double[] right = powerStep(draw);
        Sink[] written = new Sink[orthonormalise(right)];
        for (int k = 0; k < written.length; k++) {
            written[k] = new Sink();
            FactorCode.write(right, k * columns, columns, written[k]);
        }
        double[] left = written.length == 0 ? null : projections(right);
        int rank = 0;
        while (rank < written.length && writeWeights(rank, right, left, written[rank])) {
            sink.append(written[rank++]);
        }
        return new LowRankPart.Product(tile.matrix(), rank, left, right);
    }

    private double[] powerStep(Draw draw) {
        double[] random = new double[padded * columns];
        draw.uniforms(1, tile.rank() * columns, random);
        for (int j = 0; j < tile.rank() * columns; j++) {
            random[j] -= 0.5;
        }
        double[] right = new double[padded * columns];
        double[] sums = new double[padded / PROJECTED * SUMS];
        double[][] weights = new double[tile.rank()][RowKernels.ROWS];
        int gap = Math.max(1, rows / Math.max(SAMPLE_ROWS, SAMPLE / columns));
        for (int row = (int) (gap * draw.uniform(0)); row < rows; row += RowKernels.ROWS * gap) {
            int count = Math.min(RowKernels.ROWS, (rows - 1 - row) / gap + 1);
            for (int i = 0; i < count; i++) {
                project(random, x, first + (row + i * gap) * columns, sums);
                for (int k = 0; k < tile.rank(); k++) {
                    weights[k][i] = total(sums, k);
                }
            }
            for (int k = 0; k < tile.rank(); k++) {
                rowKernels.add(x, first + row * columns, gap * columns, count, weights[k], columns, right, k * columns);
            }
        }
        return right;
    }

    /** Gram and Schmidt's method. Returns the number of directions that are more than noise. */
    private int orthonormalise(double[] right) {
        for (int k = 0; k < tile.rank(); k++) {
            double[] before = products(right, k);
            double[] weights = Arrays.stream(before).map(product -> -product).toArray();
            rowKernels.add(right, 0, columns, k, weights, columns, right, k * columns);
            double energy = products(right, k)[k];
            if (!(energy > NOISE * before[k])) {
                return k;
            }
            double inverse = 1 / Math.sqrt(energy);
            for (int j = k * columns; j < (k + 1) * columns; j++) {
                right[j] *= inverse;
            }
        }
        return tile.rank();
    }

    /** For each direction, its inner product with each row. */
    private double[] projections(double[] right) {
        double[] left = new double[tile.rank() * rows];
        ParallelPasses.each(rows, Math.max(1, ParallelPasses.LENGTH / columns), (from, to) -> {
            double[] sums = new double[padded / PROJECTED * SUMS];
            for (int row = from; row < to; row++) {
                project(right, x, first + row * columns, sums);
                for (int k = 0; k < tile.rank(); k++) {
                    left[k * rows + row] = total(sums, k);
                }
            }
        });
        return left;
    }

    /** Turns direction k's projections into weights; false if these are all zero. The rounded directions are not quite orthonormal. */
    private boolean writeWeights(int k, double[] right, double[] left, Sink sink) {
        double[] products = products(right, k);
        for (int row = 0; row < rows; row++) {
            double rest = left[k * rows + row];
            for (int earlier = 0; earlier < k; earlier++) {
                rest -= products[earlier] * left[earlier * rows + row];
            }
            left[k * rows + row] = rest / products[k];
        }
        return FactorCode.write(left, k * rows, rows, sink);
    }

    /** The inner products of direction k with the directions up to itself. */
    private double[] products(double[] right, int k) {
        double[] sums = new double[padded / PROJECTED * SUMS];
        project(right, right, k * columns, sums);
        double[] products = new double[k + 1];
        Arrays.setAll(products, other -> total(sums, other));
        return products;
    }

    private void project(double[] directions, double[] row, int from, double[] sums) {
        Arrays.fill(sums, 0);
        int stride = tile.rank() == 1 ? 0 : columns; // The padding would fill the processor's cache.
        for (int k = 0; k < padded; k += PROJECTED) {
            kernels.project(directions, k * columns, stride, row, from, columns, sums, k / PROJECTED * SUMS);
        }
    }

    private static double total(double[] sums, int k) {
        int at = k / PROJECTED * SUMS + k % PROJECTED * LANES;
        return sums[at] + sums[at + 1] + sums[at + 2] + sums[at + 3];
    }
}
