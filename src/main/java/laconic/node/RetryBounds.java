package laconic.node;

/**
 * The minimum, initial and maximum time-out before a request is retried. {@link AdaptiveTimeout} varies between these bounds.
 *
 * @param minNanos the minimum, and the retry interval of messages without a payload
 * @param initialNanos the time-out before the first reply
 * @param maxNanos the maximum, so that a lost message cannot stall a run
 */
public record RetryBounds(long minNanos, long initialNanos, long maxNanos) {

    /** A fixed time-out, for a known longest response time. */
    public static RetryBounds fixed(long nanos) {
        return new RetryBounds(nanos, nanos, nanos);
    }

    /** Bounds that start at the minimum, for a request without a payload whose reply may take any time. */
    public RetryBounds startingAtMin() {
        return new RetryBounds(minNanos, minNanos, maxNanos);
    }
}
