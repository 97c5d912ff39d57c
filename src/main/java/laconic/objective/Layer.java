package laconic.objective;

import laconic.math.ModelLayer;

/**
 * A named part of the flat model vector, viewed as a row-major matrix: x[offset … offset + size − 1].
 *
 * @param name unique within a model, as in {@code layer1.weight}
 * @param offset of its first coordinate
 * @param rows at least 1; 1 for a vector
 * @param cols at least 1
 */
public record Layer(String name, int offset, int rows, int cols) {

    /** @throws ArithmeticException if the layer ends beyond 2³¹ */
    public static Layer of(ModelLayer layer) {
        int end = Math.toIntExact(layer.span().to());
        return new Layer(layer.name(), end - (int) layer.size(), (int) layer.rows(), (int) layer.cols());
    }

    public ModelLayer inModel() {
        return new ModelLayer(name, offset, rows, cols);
    }

    /** The number of coordinates. */
    public int size() {
        return rows * cols;
    }
}
