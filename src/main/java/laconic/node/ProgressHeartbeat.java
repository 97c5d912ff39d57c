package laconic.node;

/**
 * Tells others of work that takes long, ever more seldom, so that nobody takes it for a message that was lost: first after half the
 * time after which they ask again, then after twice as long each time.
 */
final class ProgressHeartbeat {

    private static final long NONE = Long.MIN_VALUE;

    private final Timer.Cause cause;
    private final long firstNanos;
    private long round = NONE;
    private long nanos;

    /** @param cause of the wake-ups that it asks for */
    ProgressHeartbeat(Timer.Cause cause, Plan plan) {
        this.cause = cause;
        firstNanos = plan.retryNanos() / 2;
    }

    /** Work for a round is under way; said again, nothing changes. */
    void begins(long round, Outbox out) {
        if (this.round != round) {
            this.round = round;
            nanos = firstNanos;
            out.wakeAfter(nanos, new Timer(cause, round));
        }
    }

    void ends() {
        round = NONE;
    }

    /** What others are to hear at a wake-up; null for nothing. */
    Message.Working due(Timer timer, Outbox out) {
        if (timer.cause() != cause || timer.number() != round) {
            return null;
        }
        nanos *= 2;
        out.wakeAfter(nanos, timer);
        return new Message.Working(round, nanos);
    }
}
