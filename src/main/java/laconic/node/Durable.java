package laconic.node;

import java.util.function.BooleanSupplier;
import laconic.coding.SavedState;

/**
 * A part of a node's state that outlives its process.
 *
 * @param whole whether it replaces everything that was kept before, or is one entry of the log after it
 * @param round how many rounds or ticks were done
 * @param saved as the node itself reads it
 */
public record Durable(boolean whole, long round, SavedState saved) {

    /** When a hub keeps its state. */
    public enum Mode {
        /** Never. */
        NONE,
        /** The whole state every so many rounds. */
        RELAXED,
        /** Every round that closes, before anybody hears of it; the whole state when the log has grown to its size. */
        STRICT
    }

    /**
     * @param every rounds between snapshots in the mode relaxed, ≥ 1
     * @param now whether that mode is to keep the next round, because the run is interrupted
     */
    public record Policy(Mode mode, long every, BooleanSupplier now) {

        public Policy(Mode mode, long every) {
            this(mode, every, () -> false);
        }

        public static final Policy NONE = new Policy(Mode.NONE, 1);

        /** Whether anything is kept. */
        public boolean keeps() {
            return mode != Mode.NONE;
        }
    }
}
