package laconic.node.gossip;

/** The result of one of the {@link PeerCalls}. Only the node's own events use it, so it needs no lock. */
public final class PeerReply<T> {

    private T value;
    private boolean isDone;
    private Runnable listener = () -> {};

    static <T> PeerReply<T> of(T result) {
        PeerReply<T> reply = new PeerReply<>();
        reply.complete(result);
        return reply;
    }

    /** @param result null if the peer has none, or is lost */
    public void complete(T result) {
        value = result;
        isDone = true;
        listener.run();
    }

    boolean isDone() {
        return isDone;
    }

    /** Null until a result has come. */
    public T value() {
        return value;
    }

    /** Sets the only listener. It runs at once if the reply is there. */
    public void whenDone(Runnable action) {
        listener = action;
        if (isDone) {
            action.run();
        }
    }
}
