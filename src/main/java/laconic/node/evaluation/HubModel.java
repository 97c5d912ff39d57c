package laconic.node.evaluation;

import laconic.math.Ranges;
import laconic.node.Outbox;

/** Gives the server or coordinator the current model for evaluation, and knows which nodes already hold a copy. */
@FunctionalInterface
public interface HubModel {

    Ranges ranges();

    default long digest() {
        return ranges().digest(0);
    }

    /**
     * Updates the nodes' replicas to the model, if that costs no extra traffic. A second call resends what may have been lost.
     *
     * @param last whether the run ends with this evaluation
     */
    default void share(boolean last, Outbox out) {}

    /** False while each node's own model stands for this model. A run ends only with a common model. */
    default boolean isCommon() {
        return true;
    }

    /** Whether a node holds the model, or will when what {@link #share} has sent arrives. */
    default boolean isHeldBy(int node) {
        return false;
    }
}
