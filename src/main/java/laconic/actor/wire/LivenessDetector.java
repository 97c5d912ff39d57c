package laconic.actor.wire;

/**
 * Detects a dead direct connection, as behind a partition, in seconds where TCP takes minutes. While bytes arrive, the receiver sends a
 * heartbeat every second. An idle connection costs nothing.
 */
final class LivenessDetector {

    static final long HEARTBEAT_NANOS = 1_000_000_000L;
    private static final long DEAD_NANOS = 5_000_000_000L;

    private long heartbeatAt;
    private boolean due;
    private long dueSince;

    /** Also called when the connection opens. */
    synchronized void onHeartbeat(long nanos) {
        heartbeatAt = nanos;
        due = false;
    }

    /** Notes that a frame is sent. */
    synchronized void onSend(long nanos) {
        if (!due && nanos - heartbeatAt > 2 * HEARTBEAT_NANOS) {
            due = true;
            dueSince = nanos;
        }
    }

    /** Whether the heartbeat for an earlier frame is overdue. */
    synchronized boolean isDead(long nanos) {
        return due && nanos - dueSince >= DEAD_NANOS;
    }
}
