package laconic.compress;

import java.util.ArrayList;
import java.util.List;
import laconic.compress.coding.Sink;
import laconic.math.Draw;
import laconic.math.FloatProductKernels;
import laconic.math.FloatSource;
import laconic.math.ParallelPasses;
import laconic.math.Span;
import laconic.math.StateVector;

/**
 * Sends a part of low rank of each matrix, and the {@link BlockSigns} of the rest. A few directions dominate the update of a worker with data
 * of its own, and signs alone carry these badly. A row or column of zeros stays zero. A message without a tile has only signs.
 */
public record LowRankSigns(Tiling tiling, BlockSigns signs) implements Compressor.Contractive {

    /** Each thread's copy of a message's entries, which are read several times. */
    private static final ThreadLocal<float[]> ENTRIES = ThreadLocal.withInitial(() -> new float[0]);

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
                // The kernels for short vectors give the same bits on every processor.
                return LowRankSigns.this.write(
                        StateVector.of(x)::read, Span.all(m).shifted(offset), 0, draw, out);
            }

            @Override
            boolean write(FloatSource x, Span span, Draw draw, Output out) {
                return LowRankSigns.this.write(x, span, dimension, draw, out);
            }
        };
    }

    /** @param length chooses the kernels that find the factors and the signs */
    private boolean write(FloatSource source, Span sent, int length, Draw draw, Output out) {
        if (ENTRIES.get().length < sent.length()) {
            ENTRIES.set(new float[sent.length()]);
        }
        float[] x = ENTRIES.get();
        ParallelPasses.each(sent.length(), (from, to) -> source.read(sent.from() + from, to - from, x, from));
        Sink tiles = new Sink();
        List<LowRankPart.Product> products = factorise(x, sent, FloatProductKernels.of(length), draw, tiles);
        LowRankPart part = new LowRankPart(products, FloatProductKernels.of(sent.length()));
        FloatSource rest = (from, count, into, at) -> {
            System.arraycopy(x, from, into, at, count);
            part.addTo(into, at, -1, from, from + count);
        };
        if (products.isEmpty()) {
            out.tag(Kind.BLOCK_SIGNS);
            return signs.writeBody(rest, Span.all(sent.length()), length, out);
        }
        out.tag(Kind.LOW_RANK_SIGNS);
        out.sink.varint(products.size());
        out.sink.append(tiles);
        int end = out.sink.position();
        if (!signs.writeBody(rest, Span.all(sent.length()), length, out)) {
            out.sink.rewind(end);
            out.sink.u8(LowRankSignsCode.NO_SIGNS);
        }
        return true;
    }

    /** Writes the tiles whose product is not zero. All workers draw the same numbers, so that equal updates stay equal for the split rule. */
    private List<LowRankPart.Product> factorise(
            float[] x, Span sent, FloatProductKernels kernels, Draw draw, Sink sink) {
        List<Tiling.Tile> tiles = tiling.tiles(sent.inModel(0));
        LowRankPart.Product[] found = new LowRankPart.Product[tiles.size()];
        Sink[] factors = new Sink[found.length];
        ParallelPasses.eachPart(found.length, sent.length(), k -> {
            factors[k] = new Sink();
            found[k] = new Factoriser(x, tiles.get(k), kernels).write(draw.common(), factors[k]);
        });
        List<LowRankPart.Product> products = new ArrayList<>();
        int end = 0;
        for (int k = 0; k < found.length; k++) {
            if (found[k].rank() > 0) {
                LowRankSignsCode.writeHead(found[k], end, sink);
                sink.append(factors[k]);
                products.add(found[k]);
                end = found[k].end();
            }
        }
        return products;
    }
}
