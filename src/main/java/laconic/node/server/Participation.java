package laconic.node.server;

/**
 * The settings of synchronous rounds: which workers are sampled, how many must answer, and the deadline.
 *
 * @param quorum the fraction of sampled workers, in (0, 1], below which the server retries; with partial participation, the fraction of the
 *     reachable ones among them
 */
public record Participation(Sampling sampling, double quorum, Deadline deadline) {

    /** The fewest uplinks with which a round of {@code asked} workers may close. */
    public int quorumOf(int asked) {
        return Math.max(1, (int) Math.ceil(quorum * asked));
    }

    /**
     * The time after which a round closes with the answers that have arrived.
     *
     * @param nanos a fixed time; {@link #NEVER} to wait for all reachable workers; {@link #MEASURED} for three times the running median of
     *     response times
     */
    public record Deadline(long nanos) {

        private static final long NEVER = Long.MAX_VALUE;
        private static final long MEASURED = -1;
        private static final long MIN_NANOS = 50_000_000L;
        private static final long MAX_NANOS = 60_000_000_000L;

        public static final Deadline NONE = new Deadline(NEVER);
        public static final Deadline AUTO = new Deadline(MEASURED);

        /** The deadline for a median response time of {@code median} nanoseconds, which is 0 while unknown. */
        long after(double median) {
            if (nanos != MEASURED) {
                return nanos;
            }
            return median == 0 ? NEVER : (long) Math.min(MAX_NANOS, Math.max(MIN_NANOS, 3 * median));
        }
    }
}
