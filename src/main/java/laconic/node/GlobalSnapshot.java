package laconic.node;

import java.util.List;
import laconic.compress.coding.SavedState;

/**
 * A consistent checkpoint of all nodes of a run, from which the run continues unchanged. No message that the run needs is in flight between
 * the stored states.
 *
 * @param round the number of finished rounds or ticks
 * @param nanos the host's clock
 * @param states for {@link Node#restore}, by node number, the hub last; empty for a node that was lost
 */
public record GlobalSnapshot(long round, long nanos, List<SavedState> states) {}
