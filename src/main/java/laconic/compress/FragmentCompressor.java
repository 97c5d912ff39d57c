package laconic.compress;

import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import laconic.math.Draw;
import laconic.math.FloatSource;
import laconic.math.Span;

/**
 * Compresses one span of a vector in each round, and reads no other coordinate. {@link Fragments} makes it. A round with an empty span has
 * a payload of no bytes.
 *
 * @param sends for a worker, the rounds in which its {@link #member} has a span
 */
public record FragmentCompressor(
        LongFunction<Span> span, LongFunction<Compressor> inner, IntFunction<LongPredicate> sends)
        implements Compressor {

    public FragmentCompressor(LongFunction<Span> span, LongFunction<Compressor> inner) {
        this(span, inner, worker -> round -> true);
    }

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
                return sent.length() == dimension
                        ? ofRound(draw).encode(x, draw)
                        : ofRound(draw).encode(x, sent, draw);
            }

            @Override
            public Payload encode(FloatSource x, int length, Draw draw) {
                Span sent = span.apply(draw.round());
                return sent.isEmpty()
                        ? Payload.nothing(dimension, draw)
                        : ofRound(draw).encode(x, sent, draw);
            }

            private NodeEncoder ofRound(Draw draw) {
                Compressor wanted = inner.apply(draw.round());
                if (!wanted.equals(compressor)) {
                    compressor = wanted;
                    encoder = NodeEncoder.of(wanted, dimension, wire);
                }
                return encoder;
            }
        };
    }

    @Override
    public Compressor member(int node, int n) {
        LongPredicate isSender = sends.apply(node);
        return new FragmentCompressor(
                round -> isSender.test(round) ? span.apply(round) : Span.EMPTY,
                round -> inner.apply(round).member(node, n));
    }
}
