package laconic.replica;

import laconic.compress.Payload;
import laconic.math.Formula;

/**
 * The sending end of a replicated vector: compresses changes into increments. A worker may write no increment in a step: that costs no
 * payload bits, and leaves the state as it is.
 */
public interface Writer {

    /** The shared state, shape (d); not to be written to. */
    double[] now();

    /** Whether the newest increment is of this round. Only a server's writers know that. */
    default boolean hasWritten(long round) {
        return false;
    }

    /** How many increments count so far. */
    long version();

    /**
     * Compresses delta with the stream's compressor and writes it as the next increment. In commit mode it counts once the
     * server has acknowledged it; a second write before that replaces the first.
     *
     * @param round the round of the paper's box, which addresses the random choices
     * @return the increment as the reader will see it
     * @throws laconic.compress.NonFiniteException if delta must not travel
     */
    Payload write(long round, double[] delta);

    /** The same for a delta that is worked out on the way, to {@code into}. */
    Payload write(long round, Formula delta, double[] into);

    /** Sends the compressed difference x − {@link #now}, as {@link #write} does. The readers' copies move towards x. */
    Payload approach(long round, double[] x);

    /** The same as {@link #write} without compression: dense starts and coin rounds. */
    Payload writeDense(long round, double[] delta);
}
