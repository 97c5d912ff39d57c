package laconic.node;

/**
 * Identifies a timer that a node sets, and that the host passes back when it fires.
 *
 * @param number the round, tick or attempt in which the timer was set; a node ignores stale timers
 */
public record Timer(Cause cause, long number) {

    public enum Cause {
        /** A round's deadline. */
        DEADLINE,
        /** A reply may be overdue. */
        RETRY,
        /** All queued events are handled, so the next step may begin. */
        STEP,
        /** A pending gradient may be ready. */
        FUTURE_DONE,
        /** The heartbeat of a slow gradient is due. */
        WORKING,
        /** The heartbeat of a downlink that waits for such a gradient is due. */
        HOLDING,
        /** An evaluation result may be ready, or its request may have timed out. */
        EVALUATION,
        /** The heartbeat of a slow evaluation is due. */
        EVALUATION_HEARTBEAT,
        /** A training loop has something to send, or one of its remote calls is due for a retry. */
        CALL
    }
}
