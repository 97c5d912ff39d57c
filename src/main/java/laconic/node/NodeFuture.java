package laconic.node;

/** Something that is not there yet. */
public interface NodeFuture {

    /**
     * Runs {@code news} once, on any thread, when it may be there. A source that does not say when is asked again at once.
     */
    default void whenDone(Runnable callback) {
        callback.run();
    }

    /** The same for a host that has nothing else to do: returns when it may be there. */
    default void await() {
        // It is asked again at once.
    }
}
