package laconic.node;

/**
 * The minimum, initial and maximum time-out before a request is retried. {@link AdaptiveTimeout} varies between these bounds.
 *
 * @param leastNanos the minimum, and the retry interval of messages without a payload
 * @param firstNanos the time-out before the first reply
 * @param mostNanos the maximum, so that a lost message cannot stall a run
 */
public record RetryBounds(long leastNanos, long firstNanos, long mostNanos) {

    /** A fixed time-out, for a known longest response time. */
    public static RetryBounds every(long nanos) {
        return new RetryBounds(nanos, nanos, nanos);
    }

    /** Bounds that start at the minimum, for a request without a payload whose reply may take any time. */
    public RetryBounds soon() {
        return new RetryBounds(leastNanos, leastNanos, mostNanos);
    }
}
