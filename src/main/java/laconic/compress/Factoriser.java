package laconic.compress;

import laconic.compress.coding.Sink;
import laconic.math.Draw;
import laconic.math.FloatProductKernels;
import laconic.math.ParallelPasses;
import laconic.math.Rows;

/**
 * Finds the factors of one tile X. The directions are XᵀX times random vectors, made orthogonal: one step of the power method. A row's weight
 * is its projection on a direction, after the earlier directions have been taken away as they travel. So no row's rest is longer than the row.
 */
final class Factoriser {

    /** A tile's directions come from a sample with at least so many rows, and at least {@link #SAMPLE} entries. */
    private static final int SAMPLE_ROWS = 64;

    private static final int SAMPLE = 1 << 17;

    /** A direction is only rounding noise if the earlier ones leave less than this share of its energy. */
    private static final double NOISE = 1e-11;

    private final Rows x;
    private final Tiling.Tile tile;
    private final int rows;
    private final int columns;
    private final FloatProductKernels kernels;

    /** @param entries of the whole message */
    Factoriser(float[] entries, Tiling.Tile tile, FloatProductKernels kernels) {
        this.tile = tile;
        this.kernels = kernels;
        rows = tile.matrix().rows();
        columns = tile.matrix().columns();
        x = Rows.of(entries, tile.matrix().offset(), rows, columns);
    }

    /** Writes each direction and its weights, and returns them as they travel. The rank is lower if the tile has fewer directions, or even 0. */
    LowRankPart.Product write(Draw draw, Sink sink) {
        Rows right = powerStep(draw);
        int found = 0;
        while (found < tile.rank() && kernels.orthonormalise(right, found, NOISE)) {
            found++;
        }
        Sink[] written = new Sink[found];
        for (int k = 0; k < found; k++) {
            written[k] = new Sink();
            FactorCode.write(right.array(), right.start(k), columns, written[k]);
        }
        float[] left = projections(right.some(0, found));
        int rank = 0;
        while (rank < found && writeWeights(rank, right, left, written[rank])) {
            sink.append(written[rank++]);
        }
        return new LowRankPart.Product(tile.matrix(), rank, left, right.array());
    }

    private Rows powerStep(Draw draw) {
        double[] uniforms = new double[tile.rank() * columns];
        draw.uniforms(1, uniforms.length, uniforms);
        Rows random = Rows.zeros(tile.rank(), columns);
        for (int j = 0; j < uniforms.length; j++) {
            random.array()[j] = (float) (uniforms[j] - 0.5);
        }
        int gap = Math.max(1, rows / Math.max(SAMPLE_ROWS, SAMPLE / columns));
        int first = (int) (gap * draw.uniform(0));
        Rows sample = new Rows(x.array(), x.start(first), gap * columns, (rows - 1 - first) / gap + 1, columns);
        Rows weights = kernels.project(sample, random).transposed();
        float largest = Float.MIN_NORMAL;
        for (float weight : weights.array()) {
            largest = Math.max(largest, Math.abs(weight));
        }
        // The product has the square of the entries' size, and its energy would leave the range of float32.
        weights.scale(1 / largest);
        weights.scale(1 / largest);
        Rows right = Rows.zeros(tile.rank(), columns);
        kernels.addProduct(weights, sample, right);
        return right;
    }

    /** For each direction, its inner product with each row. */
    private float[] projections(Rows right) {
        Rows all = Rows.zeros(rows, right.count());
        ParallelPasses.each(rows, Math.max(2, ParallelPasses.LENGTH / columns & -2), (from, to) -> {
            float[] some = kernels.project(x.some(from, to), right).array();
            System.arraycopy(some, 0, all.array(), all.start(from), some.length);
        });
        return all.transposed().array();
    }

    /** Turns direction k's projections into weights; false if these are all zero. The rounded directions are not quite orthonormal. */
    private boolean writeWeights(int k, Rows right, float[] left, Sink sink) {
        float[] products =
                kernels.project(right.some(k, k + 1), right.some(0, k + 1)).array();
        for (int row = 0; row < rows; row++) {
            float rest = left[k * rows + row];
            for (int earlier = 0; earlier < k; earlier++) {
                rest -= products[earlier] * left[earlier * rows + row];
            }
            left[k * rows + row] = rest / products[k];
        }
        return FactorCode.write(left, k * rows, rows, sink);
    }
}
