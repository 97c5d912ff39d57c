package laconic.node;

/** A result that a node waits for without blocking, such as a gradient that another process computes. */
public interface NodeFuture {

    /** Runs the callback once, on any thread, when the result may be ready. By default at once, so that the node polls. */
    default void whenDone(Runnable callback) {
        callback.run();
    }

    /** Blocks until the result may be ready, for a host that has nothing else to do. By default it returns at once. */
    default void await() {}
}
