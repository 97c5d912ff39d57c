package laconic.replica;

import java.util.function.Consumer;
import laconic.compress.Payload;
import laconic.math.StateVector;

/** The receiving end of a replicated vector: gives its current state, its version and its newest increment. */
public interface Reader {

    /** The shared state, shape (d); not to be written to. */
    double[] now();

    /** As {@link #now}, but does not copy a packed state. */
    default StateVector state() {
        return StateVector.of(now());
    }

    /**
     * Passes the state before the newest increment to the consumer, if the stream retains it; at version 0, the start. The array is valid
     * only during the call.
     */
    void before(Consumer<double[]> consumer);

    /** The number of increments that have been applied. */
    long version();

    /** The newest increment; null at version 0. */
    Payload newest();
}
