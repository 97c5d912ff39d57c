package laconic.objective;

import java.util.Arrays;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;

/**
 * A dense feature matrix with one array per sample, for the fastest loops. The arrays are not copied, and must not change.
 *
 * @param values at least one row; all rows of one length
 */
public record DenseRows(double[][] values) implements Rows {

    public DenseRows {
        for (double[] row : values) {
            if (row.length != values[0].length) {
                throw new IllegalArgumentException("rows of " + values[0].length + " and " + row.length + " columns");
            }
        }
    }

    @Override
    public int rows() {
        return values.length;
    }

    @Override
    public int dimension() {
        return values[0].length;
    }

    @Override
    public double dot(int row, double[] x) {
        return Vectors.dot(values[row], x);
    }

    @Override
    public void axpy(double scale, int row, double[] into) {
        Vectors.axpy(scale, values[row], into);
    }

    @Override
    public void addOuter(double scale, int row, double[][] into) {
        double[] a = values[row];
        for (int i = 0; i < a.length; i++) {
            Vectors.axpy(scale * a[i], a, into[i]);
        }
    }

    @Override
    public void addProduct(int[] rows, double[][] matrix, double[][] into) {
        Vectors.addProduct(chosen(rows), matrix, into);
    }

    @Override
    public void addTransposedProduct(int[] rows, double[][] v, double[][] into) {
        Vectors.addTransposedProduct(chosen(rows), v, into);
    }

    @Override
    public DenseRows select(int[] rows) {
        return new DenseRows(chosen(rows));
    }

    private double[][] chosen(int[] rows) {
        double[][] chosen = new double[rows.length][];
        Arrays.setAll(chosen, i -> values[rows[i]]);
        return chosen;
    }

    @Override
    public DenseRows withConstant() {
        double[][] wider = new double[values.length][];
        for (int i = 0; i < wider.length; i++) {
            wider[i] = Arrays.copyOf(values[i], values[i].length + 1);
            wider[i][values[i].length] = 1;
        }
        return new DenseRows(wider);
    }

    @Override
    public long digest() {
        long hash = dimension();
        for (double[] row : values) {
            hash = SeededRandomness.mix(hash + 1) ^ Vectors.digest(row);
        }
        return hash;
    }
}
