package laconic.compress;

import java.util.ArrayList;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Sink;
import laconic.math.Draw;
import laconic.math.FloatProductKernels;
import laconic.math.ParallelPasses;
import laconic.math.Span;

/**
 * The wire format of {@link LowRankSigns}: the number of tiles, the tiles, and the body of a {@link BlockSignsCode}. A tile names its place and
 * shape, so a reader needs no layers. Each of its directions is followed by the rows' weights, both in the {@link FactorCode}.
 */
final class LowRankSignsCode implements Code {

    /** The byte in place of the signs if the rest is zero. */
    static final int NO_SIGNS = 0;

    /** @param end of the tile before */
    static void writeHead(LowRankPart.Product product, int end, Sink sink) {
        sink.varint(product.tile().offset() - end);
        sink.varint(product.tile().columns());
        sink.varint(product.tile().rows());
        sink.varint(product.rank());
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        int begin = in.source.position();
        Ranged sum = new Sum(m, lowRank(in, m, v != null), signs(in, m));
        if (v != null) {
            ParallelPasses.inBlocks(Span.all(m), (from, to) -> sum.addTo(v, offset + from, rate, from, to));
        }
        return (double) Byte.SIZE * (in.source.position() - begin - 1);
    }

    @Override
    public Ranged ranged(Input in, int m) throws DecodeException {
        return new Sum(m, lowRank(in, m, true), signs(in, m));
    }

    /** Validates the tiles. The result has them only if {@code decodes} is set. */
    private static LowRankPart lowRank(Input in, int m, boolean decodes) throws DecodeException {
        List<LowRankPart.Product> products = new ArrayList<>();
        int end = 0;
        for (int tiles = in.count(1, m); tiles > 0; tiles--) {
            int offset = end + in.count(0, m - end - 1);
            int columns = in.count(1, m - offset);
            int rows = in.count(1, (m - offset) / columns);
            int rank = in.count(1, Math.min(Tiling.RANK_MAX, Math.min(rows, columns)));
            float[] left = decodes ? new float[rank * rows] : null;
            float[] right = decodes ? new float[rank * columns] : null;
            for (int k = 0; k < rank; k++) {
                double largest = FactorCode.read(in.source, right, k * columns, columns);
                if (rank * largest * FactorCode.read(in.source, left, k * rows, rows) > Float.MAX_VALUE / 2) {
                    throw new DecodeException("factors whose product is too large for " + Wire.FLOAT32);
                }
            }
            if (decodes) {
                products.add(new LowRankPart.Product(new Tiling.Matrix(offset, rows, columns), rank, left, right));
            }
            end = offset + rows * columns;
        }
        return new LowRankPart(products, FloatProductKernels.of(m));
    }

    private static Ranged signs(Input in, int m) throws DecodeException {
        if (in.source.u8() == NO_SIGNS) {
            return Entries.NONE;
        }
        in.source.position(in.source.position() - 1);
        return Kind.BLOCK_SIGNS.node().ranged(in, m);
    }

    private record Sum(int m, LowRankPart lowRank, Ranged signs) implements Ranged {

        @Override
        public SignMessage asSigns() {
            List<SignMessage.Product> products = lowRank.products().stream()
                    .map(each -> new SignMessage.Product(
                            each.tile().span(), each.tile().columns(), each.rank(), each.left(), each.right()))
                    .toList();
            SignMessage rest = signs.asSigns();
            return rest == null
                    ? new SignMessage(Span.all(m), 0, visitor -> {}, products)
                    : new SignMessage(rest.span(), rest.planes(), rest.blocks(), products);
        }

        @Override
        public void addTo(float[] v, int at, double rate, int from, int to) {
            lowRank.addTo(v, at, rate, from, to);
            signs.addTo(v, at, rate, from, to);
        }

        @Override
        public void addTo(double[] v, int at, double rate, int from, int to) {
            lowRank.addTo(v, at, rate, from, to);
            signs.addTo(v, at, rate, from, to);
        }
    }
}
