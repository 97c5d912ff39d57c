package laconic.node;

import java.util.function.BooleanSupplier;
import laconic.compress.coding.SavedState;

/**
 * A checkpoint or log entry that a node asks its host to store, so that its state survives a crash.
 *
 * @param isCheckpoint true for a checkpoint, which replaces everything stored before; false for a log entry
 * @param round the number of finished rounds or ticks
 * @param saved the bytes, in the node's own format
 * @param isLast whether the workers have left for good. The host must not skip this checkpoint, and needs no state of theirs
 */
public record Durable(boolean isCheckpoint, long round, SavedState saved, boolean isLast) {

    public Durable(boolean isCheckpoint, long round, SavedState saved) {
        this(isCheckpoint, round, saved, false);
    }

    /** When the server or coordinator stores its state. */
    public enum Mode {
        /** Never. */
        NONE,
        /** A checkpoint at a fixed interval of rounds. */
        RELAXED,
        /** A log entry for each closed round, before any node learns of it; a checkpoint when the log has reached a checkpoint's size. */
        STRICT
    }

    /**
     * @param every rounds between checkpoints in relaxed mode, ≥ 1
     * @param now whether relaxed mode must checkpoint the next round, because the run is being interrupted
     */
    public record Policy(Mode mode, long every, BooleanSupplier now) {

        public Policy(Mode mode, long every) {
            this(mode, every, () -> false);
        }

        public static final Policy NONE = new Policy(Mode.NONE, 1);

        /** Whether any state is stored. */
        public boolean keeps() {
            return mode != Mode.NONE;
        }
    }
}
