package laconic.node;

import java.util.BitSet;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.math.Ranges;

/**
 * A participant of a run, as a state machine. The host owns the thread, the clock and the network. It calls one method at a time, and
 * carries out the effects that the node puts into the {@link Outbox}.
 *
 * <p>Nodes are numbered: workers or peers 0 … n-1, the server or coordinator n.
 */
public interface Node {

    /** The first event. */
    void onStart(Outbox out);

    /**
     * A message arrived. Messages may be lost, repeated, late and out of order.
     *
     * @param from the sender's number
     */
    void onMessage(int from, Message message, Outbox out);

    /**
     * The whole state between two events, for {@link #restore}. The hub (server or coordinator) decides when a checkpoint is due, by
     * {@link Outbox#persist}. The checkpoint also has the state of every other node, from before it sees what the hub sends afterwards.
     * The hub itself is asked only after the end of the run.
     */
    default SavedState save() {
        throw new IllegalStateException(getClass().getSimpleName() + " says by itself what is to be kept of it");
    }

    /**
     * Takes over a stored state, before {@link #onStart}: the newest snapshot, and the log entries after it, oldest first.
     *
     * @param snapshot null if there are entries only
     * @throws DecodeException if this is not the state of such a node
     */
    default void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        throw new DecodeException(getClass().getSimpleName() + " keeps no state");
    }

    /** For a hub that continues a run, after {@link #restore}: the rows so far. It skips those of rounds that will be computed again. */
    default void recall(List<Row> rows) {}

    /** For a hub that continues a run: the nodes that were lost when its state was stored. */
    default BitSet lost() {
        return new BitSet();
    }

    /** For a worker: the model after so many rounds, if its replicas are that at this moment; else null. */
    default Ranges heldModel(long rounds) {
        return null;
    }

    /** A timer that this node started has expired. */
    default void onTimer(Timer timer, Outbox out) {}

    /**
     * The set of reachable nodes has changed. At the start all are reachable. The host may be wrong.
     *
     * @param reachable bit i is node i; the node must copy it
     */
    default void onPeers(BitSet reachable, Outbox out) {}
}
