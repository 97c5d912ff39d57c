package laconic.node;

/**
 * A wake-up.
 *
 * @param cause what the node wanted to be woken for
 * @param number the round, tick or attempt that it was asked in; a node ignores wake-ups of the past
 */
public record Timer(Cause cause, long number) {

    public enum Cause {
        /** A round's deadline. */
        DEADLINE,
        /** An answer has not come: ask again. */
        RETRY,
        /** All that has come is handled: the next step. */
        STEP,
        /** A gradient that was not there may be. */
        FUTURE_DONE,
        /** A gradient takes long: those who wait for it are to hear so. */
        WORKING,
        /** What the model looks like may be known, or nobody has said it for long. */
        EVALUATION,
        /** To see what the model looks like takes long: the hub is to hear so. */
        EVALUATION_HEARTBEAT,
        /** A training loop has something to send, or a call of its is to be repeated. */
        CALL
    }
}
