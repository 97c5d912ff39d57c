package laconic.node;

/**
 * After which time an answer that is missing is asked for again; {@link AdaptiveTimeout} finds it between these bounds.
 *
 * @param leastNanos never sooner; messages without a payload are repeated after it
 * @param firstNanos while nobody has answered yet
 * @param mostNanos never later, so that a message that is lost ends no run
 */
public record RetryBounds(long leastNanos, long firstNanos, long mostNanos) {

    /** Always after the same time, where it is known how long an answer takes at most. */
    public static RetryBounds every(long nanos) {
        return new RetryBounds(nanos, nanos, nanos);
    }

    /** For a question without a payload, whose answer may take any time: it is repeated soon, and then ever more seldom. */
    public RetryBounds soon() {
        return new RetryBounds(leastNanos, leastNanos, mostNanos);
    }
}
