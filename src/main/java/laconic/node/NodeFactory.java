package laconic.node;

import java.util.function.UnaryOperator;

/** Creates the nodes of a run: each at the start, and again when its process is replaced. */
@FunctionalInterface
public interface NodeFactory extends AutoCloseable {

    /**
     * Creates a node with no state from earlier processes.
     *
     * @param number the node's number; n is the hub
     * @param process a number that no other process of that node has
     * @param returning whether the run has begun without this process
     * @param watch the host's wrapper that simulates or measures the time of gradients, see {@link WatchedGradients}
     */
    Node start(int number, long process, boolean returning, UnaryOperator<Gradients> watch);

    /** Frees the resources that can be acquired again. Called when the nodes will get no events for a while. */
    default void releaseResources() {}

    default ModelRetention retention() {
        return ModelRetention.NOTHING;
    }

    /** Whether training loops and their nodes store the run's model on the workers' machines, and report each checkpoint. */
    default boolean hasLoopCheckpoints() {
        return false;
    }

    /** Whether a worker has a checkpoint outside its usual folder. */
    default boolean hasSpareCheckpoint(int worker) {
        return false;
    }

    /** Whether the last checkpoint stays after the run's end. */
    default boolean keepsLastCheckpoint() {
        return false;
    }

    /** Asks the hub to cancel the run after the current round, with a last model file. Returns false if the run needs no such end. */
    default boolean cancelSoon() {
        return false;
    }

    /** Releases what the nodes share outside this program, such as script processes. The nodes get no further events. */
    @Override
    default void close() {}

    /** Creates a node whose gradients are not wrapped. */
    default Node start(int number, long process, boolean returning) {
        return start(number, process, returning, UnaryOperator.identity());
    }
}
