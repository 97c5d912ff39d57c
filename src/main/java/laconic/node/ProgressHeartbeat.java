package laconic.node;

/**
 * Times the heartbeats of a long gradient or evaluation, so that waiting nodes do not mistake the delay for a lost message. The first is
 * due after half the shortest retry interval. The interval then doubles each time.
 */
public final class ProgressHeartbeat {

    private static final long NONE = Long.MIN_VALUE;

    private final Timer.Cause cause;
    private final long firstNanos;
    private long round = NONE;
    private long nanos;

    public ProgressHeartbeat(Timer.Cause cause, Plan plan) {
        this.cause = cause;
        firstNanos = plan.retryNanos() / 2;
    }

    /** Starts the heartbeats for a round, unless they are already running. */
    public void start(long round, Outbox out) {
        if (this.round != round) {
            this.round = round;
            nanos = firstNanos;
            out.wakeAfter(nanos, new Timer(cause, round));
        }
    }

    public void stop() {
        round = NONE;
    }

    /** The heartbeat to send for this timer; null if the timer is stale or has another cause. Schedules the next one. */
    public Message.Heartbeat onTimer(Timer timer, Outbox out) {
        if (timer.cause() != cause || timer.number() != round) {
            return null;
        }
        nanos *= 2;
        out.wakeAfter(nanos, timer);
        return new Message.Heartbeat(round, nanos);
    }
}
