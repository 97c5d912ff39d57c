package laconic.node;

import java.util.function.UnaryOperator;

/** What makes the nodes of a run: once each at the start, and again when a process that died comes back. */
@FunctionalInterface
public interface NodeFactory extends AutoCloseable {

    /**
     * A new process of a node, with no memory of earlier ones.
     *
     * @param number the node's number; n is the hub
     * @param process a number that no other process of that node has
     * @param returning whether the run has begun without this process
     * @param watch what the host puts around the node's gradients to charge or measure them, see {@link WatchedGradients}
     */
    Node start(int number, long process, boolean returning, UnaryOperator<Gradients> watch);

    /** The nodes will not be stepped for a while: gives back what they can have again. */
    default void rest() {
        // Most have nothing of the kind.
    }

    /** The models that are kept besides the last one. */
    default ModelRetention keep() {
        return ModelRetention.NOTHING;
    }

    /** Asks the hub to cancel the run after the round under way, with a last model file. Returns false if it has no need of that. */
    default boolean cancelSoon() {
        return false;
    }

    /** Ends what the nodes had in common outside this program; they are not stepped any more. */
    @Override
    default void close() {
        // Most have nothing there.
    }

    /** The same for a host that does not look at gradients. */
    default Node start(int number, long process, boolean returning) {
        return start(number, process, returning, UnaryOperator.identity());
    }
}
