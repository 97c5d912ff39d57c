package laconic.replica;

import java.util.function.Supplier;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.math.FloatSource;
import laconic.math.Formula;
import laconic.math.Randomness;

/** The base of a writer's replica: compresses changes into increments, and lets subclasses decide when they are applied. */
abstract class WritingReplica extends Replica implements Writer {

    private final Supplier<Compressor.Encoder> compressed;
    private final Supplier<Compressor.Encoder> dense;

    /**
     * @param copy the index of the stream's copy, or the worker's or peer's number
     * @param n the number of workers or peers
     */
    WritingReplica(Stream stream, int copy, int n, Randomness randomness, Wire wire, boolean retainsBefore) {
        super(stream, stream.address(copy, n), randomness, retainsBefore);
        compressed = encoders(stream.compressor().member(copy, n), stream, wire);
        dense = encoders(new Identity(), stream, wire);
    }

    /** A range takes a new encoder for each increment: together, the buffers of all ranges would be as long as the model. */
    private static Supplier<Compressor.Encoder> encoders(Compressor compressor, Stream stream, Wire wire) {
        if (stream.isRange()) {
            return () -> compressor.encoder(stream.width(), wire);
        }
        Compressor.Encoder reused = compressor.encoder(stream.width(), wire);
        return () -> reused;
    }

    /** Applies or holds a round's increment, and returns its payload. */
    abstract Payload append(long round, Payload payload);

    @Override
    public final Payload write(long round, double[] delta) {
        return append(round, compressed.get().encode(delta, draw(round)));
    }

    @Override
    public final Payload write(long round, Formula delta, double[] into) {
        return append(round, compressed.get().encode(delta, into, draw(round)));
    }

    @Override
    public final Payload write(long round, FloatSource delta) {
        return append(round, compressed.get().encode(delta, stream().width(), draw(round)));
    }

    @Override
    public final Payload approach(long round, double[] x) {
        return append(round, compressed.get().encode(x, now(), draw(round)));
    }

    @Override
    public final Payload writeDense(long round, double[] delta) {
        return append(round, dense.get().encode(delta, draw(round)));
    }
}
