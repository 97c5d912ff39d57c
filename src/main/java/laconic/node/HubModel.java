package laconic.node;

import laconic.math.Ranges;

/** The model that a {@link Hub} evaluates. */
@FunctionalInterface
public interface HubModel {

    /** As it is at this moment. */
    Ranges ranges();

    default long digest() {
        return ranges().digest(0);
    }

    /**
     * Brings the nodes' replicas to the model, if that costs no additional traffic. Called again, it repeats what may be lost.
     *
     * @param last whether the run ends with this evaluation
     */
    default void share(boolean last, Outbox out) {}

    /** Whether a node holds the model, or will when what {@link #share} has sent arrives. */
    default boolean isHeldBy(int node) {
        return false;
    }
}
