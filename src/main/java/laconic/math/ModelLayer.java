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

    /** Those of some ascending layers that reach into a span. A model may have thousands of layers, and as many ranges. */
    public static List<ModelLayer> reaching(List<ModelLayer> layers, ModelSpan span) {
        int first = 0;
        for (int beyond = layers.size(); first < beyond; ) {
            int middle = (first + beyond) >>> 1;
            if (layers.get(middle).span().to() <= span.from()) {
                first = middle + 1;
            } else {
                beyond = middle;
            }
        }
        int end = first;
        while (!span.isEmpty() && end < layers.size() && layers.get(end).offset < span.to()) {
            end++;
        }
        return layers.subList(first, end);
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
