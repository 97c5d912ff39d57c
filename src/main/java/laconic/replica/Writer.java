package laconic.replica;

import laconic.compress.Payload;
import laconic.math.FloatSource;
import laconic.math.Formula;
import laconic.math.StateVector;

/**
 * The sending end of a replicated vector: compresses changes into increments. A worker may write no increment in a step: that costs no
 * payload bits, and leaves the state as it is.
 */
public interface Writer {

    /** The shared state, shape (d); not to be written to. */
    double[] now();

    /** As {@link #now}, but does not copy a packed state. */
    default StateVector state() {
        return StateVector.of(now());
    }

    /** Whether the newest increment was written in this round. Always false except at a server. */
    default boolean hasWritten(long round) {
        return false;
    }

    /** The number of increments that have been applied. */
    long version();

    /**
     * Compresses delta with the stream's compressor and writes it as the next increment. In commit mode it counts once the
     * server has acknowledged it; a second write before that replaces the first.
     *
     * @param round the algorithm's round, which selects the random numbers
     * @return the increment as the reader will see it
     * @throws laconic.compress.NonFiniteException if a value is infinite, NaN, or too large for the wire type
     */
    Payload write(long round, double[] delta);

    /** Like {@link #write(long, double[])}, but computes delta while compressing it, and stores it in {@code into}. */
    Payload write(long round, Formula delta, double[] into);

    /** Like {@link #write(long, double[])} in float32, where the payload may depend on the processor. */
    default Payload write(long round, FloatSource delta) {
        return write(round, delta.widened(0, state().length()));
    }

    /** Sends the compressed difference x − {@link #now}, as {@link #write} does. The readers' copies move towards x. */
    Payload approach(long round, double[] x);

    /** Like {@link #write} without compression, for dense starts and for rounds in which a coin asks for whole vectors. */
    Payload writeDense(long round, double[] delta);
}
