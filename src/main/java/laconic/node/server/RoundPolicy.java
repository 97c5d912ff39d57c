package laconic.node.server;

import java.util.function.IntToDoubleFunction;
import laconic.method.Responders;
import laconic.method.ServerMethod;

/** Decides which workers the server asks in a round, when the round closes, and how the answers are weighted. */
public interface RoundPolicy {

    /** The deadline of a round that has none. */
    long NEVER = Long.MAX_VALUE;

    enum Verdict {
        /** More answers are expected. */
        WAIT,
        /** The round closes with the answers that have arrived. */
        CLOSE,
        /** All answers have arrived, and too few of them count. */
        HOPELESS
    }

    /**
     * The workers to ask in a new round, ascending, perhaps with repeats.
     *
     * @param answered the workers whose answers the last round accepted; all workers in the first round
     */
    int[] next(long round, int[] answered, ServerMethod.ServerHalf half);

    /**
     * The round number in a worker's downlink and uplink.
     *
     * @param exchange how often the worker has been asked, counted from the number of the first round
     */
    default long number(long round, long exchange) {
        return isAsynchronous() ? exchange : round;
    }

    /** Whether an answer that arrives after its round has closed counts in the round that is open then. */
    boolean isAsynchronous();

    /** Whether the server has only a slice of the model. */
    default boolean isOfSlice() {
        return false;
    }

    /** Nanoseconds until the round closes with fewer answers, or is retried. {@code median} is the response time, 0 while unknown. */
    long deadline(Round round, double median);

    /** @param late whether the deadline has passed */
    Verdict verdict(Round round, boolean late);

    /**
     * Weights the answers that count.
     *
     * @param workers their senders, ascending, perhaps with repeats
     * @param members the workers over which the server averages
     * @param responseRate the share of rounds that a worker answers
     */
    Responders weigh(int[] workers, int[] members, IntToDoubleFunction responseRate);

    /** Whether a worker that takes no part in the rounds fetches the model itself, so that a join does not bring it. */
    default boolean returnsInBackground() {
        return false;
    }

    /** Whether a worker in the rounds also fetches range by range, if it lacks much. */
    default boolean fetchesInPlace() {
        return false;
    }
}
