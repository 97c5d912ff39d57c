package laconic.compress;

import java.util.ArrayList;
import java.util.List;
import laconic.coding.Sink;
import laconic.math.Draw;
import laconic.math.RowKernels;
import laconic.math.Span;

/**
 * Sends a part of low rank of each matrix, and the {@link BlockSigns} of the rest. A few directions dominate the update of a worker with data
 * of its own, and signs alone carry these badly. A row or column of zeros stays zero. A message without a tile has only signs.
 */
public record LowRankSigns(Tiling tiling, BlockSigns signs) implements Compressor.Contractive {

    /** The rest is never longer than the vector. */
    @Override
    public double alpha(int dimension) {
        return signs.alpha(dimension);
    }

    @Override
    public Encoder encoder(int dimension, Wire wire) {
        return new NodeEncoder(dimension, wire) {
            @Override
            boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                Sink tiles = new Sink();
                List<LowRankPart.Product> products = factorise(x, Span.all(m).shifted(offset), draw, tiles);
                if (products.isEmpty()) {
                    return NodeEncoder.of(signs, dimension, wire).write(x, offset, m, draw, out);
                }
                out.tag(Kind.LOW_RANK_SIGNS);
                out.sink.varint(products.size());
                out.sink.append(tiles);
                int end = out.sink.position();
                if (!signs.write(x, offset, m, new LowRankPart(products, RowKernels.of(dimension)), dimension, out)) {
                    out.sink.rewind(end);
                    out.sink.u8(LowRankSignsCode.NO_SIGNS);
                }
                return true;
            }
        };
    }

    /** Writes the tiles whose product is not zero. All workers draw the same numbers, so that equal updates stay equal for the split rule. */
    private List<LowRankPart.Product> factorise(double[] x, Span sent, Draw draw, Sink sink) {
        List<LowRankPart.Product> products = new ArrayList<>();
        int end = 0;
        for (Tiling.Tile tile : tiling.tiles(sent)) {
            Sink factors = new Sink();
            LowRankPart.Product product = new Factoriser(x, sent.from(), tile).write(draw.common(), factors);
            if (product.rank() > 0) {
                LowRankSignsCode.writeHead(product, end, sink);
                sink.append(factors);
                products.add(product);
                end = product.end();
            }
        }
        return products;
    }
}
