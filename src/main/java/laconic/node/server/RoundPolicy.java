package laconic.node.server;

import java.util.function.IntToDoubleFunction;
import laconic.method.Responders;
import laconic.method.ServerMethod;

/** When a server's rounds close: who is asked next and under which number, whether a round is over, and what each answer weighs. */
public interface RoundPolicy {

    /** A round waits until it is over by itself. */
    long NEVER = Long.MAX_VALUE;

    /** Whether an open round is over. */
    enum Verdict {
        /** Answers are to come. */
        WAIT,
        /** It closes with those that have come. */
        CLOSE,
        /** All have come, and too few of them count. */
        HOPELESS
    }

    /**
     * Who is asked in a round that begins, ascending, perhaps with repeats.
     *
     * @param answered those whose answers the last round took; everybody in the first
     */
    int[] next(long round, int[] answered, ServerMethod.ServerHalf half);

    /**
     * The number under which a worker is asked, and answers.
     *
     * @param exchange how often it has been asked, counted from the number of the first round
     */
    default long number(long round, long exchange) {
        return isAsynchronous() ? exchange : round;
    }

    /** Whether an answer that comes when its round has closed counts in the one that is open then. */
    boolean isAsynchronous();

    /** Whether the server has only a slice of the model. */
    default boolean isOfSlice() {
        return false;
    }

    /**
     * The time in nanoseconds after which the round closes with fewer answers, or is asked again.
     *
     * @param median of the time in which workers answer; 0 while it is not known
     */
    long deadline(Round round, double median);

    /** @param late whether the deadline has passed */
    Verdict verdict(Round round, boolean late);

    /**
     * What the answers that count weigh.
     *
     * @param workers whose they are, ascending, perhaps with repeats
     * @param members over whom means are taken
     * @param responseRate the share of rounds that a worker answers
     */
    Responders weigh(int[] workers, int[] members, IntToDoubleFunction responseRate);
}
