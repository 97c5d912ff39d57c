package laconic.math;

import java.util.List;

/**
 * A tensor of a script's model, viewed as a row-major matrix. Both the model and the tensor may have more than 2³¹ entries.
 *
 * @param offset of its first coordinate
 * @param rows 1 for a vector
 */
public record ModelLayer(String name, long offset, long rows, long cols) {

    /** The coordinates of a model whose layers have no gaps. */
    public static long size(List<ModelLayer> layers) {
        return layers.stream().mapToLong(ModelLayer::size).sum();
    }

    public long size() {
        return rows * cols;
    }

    public ModelSpan span() {
        return new ModelSpan(offset, offset + size());
    }

    /** The rows that lie wholly within a span. */
    public ModelSpan wholeRowsIn(ModelSpan span) {
        ModelSpan part = span().and(span);
        long first = part.from() + Math.floorMod(offset - part.from(), cols);
        long end = part.to() - Math.floorMod(part.to() - offset, cols);
        return first < end ? new ModelSpan(first, end) : ModelSpan.EMPTY;
    }
}
