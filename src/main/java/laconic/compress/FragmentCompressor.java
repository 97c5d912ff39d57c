package laconic.compress;

import java.util.function.LongFunction;
import laconic.math.Draw;
import laconic.math.Span;

/**
 * Compresses one span of a vector in each round, and reads no other coordinate. {@link Fragments} makes it. A round with an empty span has
 * a payload of no bytes.
 */
public record FragmentCompressor(LongFunction<Span> span, LongFunction<Compressor> inner) implements Compressor {

    @Override
    public Encoder encoder(int dimension, Wire wire) {
        return new Encoder() {
            private Compressor compressor;
            private NodeEncoder encoder;

            @Override
            public Payload encode(double[] x, Draw draw) {
                Span sent = span.apply(draw.round());
                if (sent.isEmpty()) {
                    return Payload.nothing(dimension, draw);
                }
                Compressor wanted = inner.apply(draw.round());
                if (!wanted.equals(compressor)) {
                    compressor = wanted;
                    encoder = NodeEncoder.of(wanted, dimension, wire);
                }
                return sent.length() == dimension ? encoder.encode(x, draw) : encoder.encode(x, sent, draw);
            }
        };
    }

    @Override
    public Compressor member(int node, int n) {
        return new FragmentCompressor(span, round -> inner.apply(round).member(node, n));
    }
}
