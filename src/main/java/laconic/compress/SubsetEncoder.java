package laconic.compress;

import laconic.math.Draw;

/** The encoder of the Rand-k compressors: writes the entries at k random positions, scaled by m/k where unbiased. */
final class SubsetEncoder {

    private SubsetEncoder() {}

    static NodeEncoder of(int dimension, Size size, Kind kind, boolean unbiased, Compressor inner, Wire wire) {
        Part part = new Part(inner, size.of(dimension), wire);
        return new NodeEncoder(dimension, wire, part.depth()) {
            @Override
            boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                out.finite(x, offset, m);
                int k = size.of(m);
                int[] position = (kind == Kind.COMMON_SUBSET ? draw.common() : draw).subset(k, m);
                out.tag(kind);
                out.sink.varint(k);
                return part.write(x, offset, position, k, unbiased ? (double) m / k : 1, draw, out);
            }
        };
    }
}
