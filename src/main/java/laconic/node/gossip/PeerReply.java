package laconic.node.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The result of one of the {@link PeerCalls}. Only the node's own events use it, so it needs no lock. */
public final class PeerReply<T> {

    private final List<Runnable> listeners = new ArrayList<>();
    private T value;
    private boolean isDone;

    static <T> PeerReply<T> of(T result) {
        PeerReply<T> reply = new PeerReply<>();
        reply.complete(result);
        return reply;
    }

    /**
     * Only the first call counts.
     *
     * @param result null if the peer has none, or is lost
     */
    public void complete(T result) {
        if (!isDone) {
            value = result;
            isDone = true;
            listeners.forEach(Runnable::run);
            listeners.clear();
        }
    }

    boolean isDone() {
        return isDone;
    }

    /** Null until a result has come. */
    public T value() {
        return value;
    }

    /** The action runs at once if the reply is there. */
    public void whenDone(Runnable action) {
        if (isDone) {
            action.run();
        } else {
            listeners.add(action);
        }
    }

    /** The reply that follows from this one's value. Null stays null. */
    <U> PeerReply<U> then(Function<T, PeerReply<U>> next) {
        PeerReply<U> result = new PeerReply<>();
        whenDone(() -> {
            PeerReply<U> inner = value == null ? of(null) : next.apply(value);
            inner.whenDone(() -> result.complete(inner.value));
        });
        return result;
    }

    <U> PeerReply<U> map(Function<T, U> function) {
        return then(each -> of(function.apply(each)));
    }
}
