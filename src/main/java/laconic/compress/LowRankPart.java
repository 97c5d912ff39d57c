package laconic.compress;

import java.util.List;
import laconic.math.FloatProductKernels;
import laconic.math.Rows;

/**
 * The decoded part of low rank of a message: a product of two factors in each tile, and zero elsewhere.
 *
 * @param products ascending
 */
record LowRankPart(List<Product> products, FloatProductKernels kernels) implements Ranged {

    /**
     * @param left for each direction, a weight for each row
     * @param right for each direction, a number for each column
     */
    record Product(Tiling.Matrix tile, int rank, float[] left, float[] right) {

        int end() {
            return tile.offset() + tile.rows() * tile.columns();
        }
    }

    @Override
    public void addTo(double[] v, int at, double rate, int from, int to) {
        float[] values = new float[to - from];
        addTo(values, 0, 1, from, to);
        for (int j = 0; j < values.length; j++) {
            v[at + j] += rate * values[j];
        }
    }

    @Override
    public void addTo(float[] v, int at, double rate, int from, int to) {
        for (int p = firstEndingAfter(from);
                p < products.size() && products.get(p).tile.offset() < to;
                p++) {
            Product product = products.get(p);
            int first = Math.max(from, product.tile.offset());
            add(product, v, at + first - from, rate, first, Math.min(to, product.end()));
        }
    }

    private void add(Product product, float[] v, int at, double rate, int from, int to) {
        Tiling.Matrix tile = product.tile;
        float[] weights = new float[product.rank];
        int row = (from - tile.offset()) / tile.columns();
        int column = (from - tile.offset()) % tile.columns();
        for (int done = 0; done < to - from; row++, column = 0) {
            int count = Math.min(tile.columns() - column, to - from - done);
            boolean any = false;
            for (int k = 0; k < product.rank; k++) {
                weights[k] = (float) rate * product.left[k * tile.rows() + row];
                any |= weights[k] != 0;
            }
            if (any) {
                kernels.addRows(
                        weights, 0, new Rows(product.right, column, tile.columns(), product.rank, count), v, at + done);
            }
            done += count;
        }
    }

    private int firstEndingAfter(int coordinate) {
        int low = 0;
        for (int high = products.size(); low < high; ) {
            int middle = low + high >>> 1;
            if (products.get(middle).end() <= coordinate) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
