package laconic.cluster.wire;

/**
 * Tells that a connection for small messages is dead, as behind a partition. TCP takes minutes for that. The receiver answers a message
 * with a heartbeat, unless it has sent one in the last second. An idle connection costs nothing.
 */
final class LivenessDetector {

    static final long HEARTBEAT_NANOS = 1_000_000_000L;
    private static final long DEAD_NANOS = 5_000_000_000L;

    private long heardAt;
    private boolean due;
    private long dueSince;

    /** A heartbeat has come, or the connection has opened. */
    synchronized void heard(long nanos) {
        heardAt = nanos;
        due = false;
    }

    /** A message is to go now; false if the heartbeat for an earlier one is overdue. */
    synchronized boolean admits(long nanos) {
        if (!due && nanos - heardAt > 2 * HEARTBEAT_NANOS) {
            due = true;
            dueSince = nanos;
        }
        return !due || nanos - dueSince < DEAD_NANOS;
    }
}
