package laconic.compress;

import java.util.Arrays;
import java.util.List;
import laconic.math.Draw;

/**
 * Applies different compressors to consecutive parts of a vector, in one payload. It is for methods that send vectors of different kinds
 * together (2Direction's w, z and k). A part that is zero costs one byte.
 *
 * @param parts the compressors, in order
 * @param sizes how many coordinates each has
 */
public record Concatenation(List<Compressor> parts, List<Integer> sizes) implements Compressor {

    public Concatenation {
        parts = List.copyOf(parts);
        sizes = List.copyOf(sizes);
        if (parts.size() < 2 || parts.size() != sizes.size()) {
            throw new IllegalArgumentException(
                    parts.size() + " compressors for " + sizes.size() + " parts; there must be as many, at least 2");
        }
    }

    @Override
    public Compressor member(int node, int n) {
        return new Concatenation(
                parts.stream().map(part -> part.member(node, n)).toList(), sizes);
    }

    @Override
    public Encoder encoder(int dimension, Wire wire) {
        int[] size = sizes.stream().mapToInt(Integer::intValue).toArray();
        NodeEncoder[] encoders = new NodeEncoder[size.length];
        Arrays.setAll(encoders, b -> NodeEncoder.of(parts.get(b), size[b], wire));
        int depth = Arrays.stream(encoders).mapToInt(each -> each.depth).reduce(0, Math::max);
        return new NodeEncoder(dimension, wire, depth) {
            @Override
            boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                return BlocksCode.write(size, encoders, b -> true, x, offset, draw, out);
            }
        };
    }
}
