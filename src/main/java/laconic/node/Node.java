package laconic.node;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.math.Ranges;

/**
 * A worker, peer, server or coordinator, written as an event-driven state machine. The host owns the thread, the clock and the network. It
 * calls one method at a time, and carries out the effects that the node puts into the {@link Outbox}.
 *
 * <p>Nodes are numbered: workers or peers 0 … n-1, the server or coordinator n.
 */
public interface Node {

    /** The first event. */
    void onStart(Outbox out);

    /** Handles a message from node {@code from}. Messages may be lost, duplicated, delayed and reordered. */
    void onMessage(int from, Message message, Outbox out);

    /**
     * The whole state between two events, for {@link #restore}. The hub (server or coordinator) triggers a checkpoint by
     * {@link Outbox#persist}. The host then saves every other node, before that node receives anything that the hub sends afterwards. The
     * host calls this on the hub itself only after the run has ended.
     */
    default SavedState save() {
        throw new IllegalStateException(getClass().getSimpleName() + " says by itself what is to be kept of it");
    }

    /**
     * Restores a stored state, before {@link #onStart}: the newest snapshot, and the log entries after it, oldest first.
     *
     * @param snapshot null if there are only entries
     * @throws DecodeException if the state is not one of this kind of node
     */
    default void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        throw new DecodeException(getClass().getSimpleName() + " keeps no state");
    }

    /** Gives a resumed hub the rows reported so far, after {@link #restore}. The hub skips those of rounds that it will repeat. */
    default void recall(List<Row> rows) {}

    /** For a hub without a model: the workers or peers have had a checkpoint, so the run must never return to its start. */
    default void expectCheckpoint() {}

    /** For a resumed hub without a model: its host has waited for absent nodes, so the run goes on from the newest model of the others. */
    default void giveUpAbsent() {}

    /** For a hub that runs: a worker or peer has written a checkpoint of this round. It implies {@link #expectCheckpoint}. */
    default void onCheckpoint(long round, Outbox out) {}

    /** For a resumed hub: the nodes that were lost when its state was stored. */
    default BitSet lost() {
        return new BitSet();
    }

    /** For a hub: whether the run cannot go on until an unreachable node returns. */
    default boolean lacksNodes() {
        return false;
    }

    /** For a worker: the model after {@code rounds} rounds, if its replicas hold exactly that model now; else null. */
    default Ranges heldModel(long rounds) {
        return null;
    }

    /** At the end of training loops: stores what this node needs to go on. Returns whether the final model is on its disk. */
    default boolean keepModel(long rounds, Outbox out) {
        return false;
    }

    /** For a worker or peer that gets no more events: stores the model that it holds. Returns that model's round; 0 if it has none to store. */
    default long keepNewestModel() throws WorkerDisk.Failure {
        return 0;
    }

    /** After {@link #keepNewestModel}: the model that it has stored, whose slices may be of different rounds. Null if this node cannot say. */
    default Ranges keptModel() {
        return null;
    }

    /** For a hub of slices: only these workers' machines are meant to serve. The others do so only if none of these can. */
    default void limitServers(IntPredicate mayServe) {}

    /** For a hub: these workers' scripts start again, so neither an evaluation nor the end should wait for them. The node may keep the set. */
    default void onRestarting(BitSet workers, Outbox out) {}

    /**
     * For a worker whose machine is told to leave: hands over what the run needs of it. The host repeats the call after each event.
     *
     * @return whether the worker can go now
     */
    default boolean leave(Outbox out) {
        return true;
    }

    /** A timer that this node started has expired. */
    default void onTimer(Timer timer, Outbox out) {}

    /**
     * The set of reachable nodes has changed. At the start all are reachable. The host may be wrong.
     *
     * @param reachable bit i is node i; the node must copy it
     */
    default void onPeers(BitSet reachable, Outbox out) {}

    /** For a worker: the hub's process is a new one. Messages between workers that the old process had to relay are lost. */
    default void onNewRelay(Outbox out) {}
}
