package laconic.node;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.math.Ranges;

/**
 * A node that passes every call on to another node, and is that node's outbox. A subclass overrides the events and effects that it
 * intercepts.
 */
public abstract class NodeWrapper extends ForwardingOutbox implements Node {

    protected final Node node;

    private Outbox host;

    protected NodeWrapper(Node node) {
        this.node = node;
    }

    @Override
    protected final Outbox host() {
        return host;
    }

    /** Runs an event whose effects go to {@code out}. */
    protected void on(Outbox out, Runnable event) {
        host = out;
        event.run();
    }

    @Override
    public void onStart(Outbox out) {
        on(out, () -> node.onStart(this));
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        on(out, () -> node.onMessage(from, message, this));
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        on(out, () -> node.onTimer(timer, this));
    }

    @Override
    public void onPeers(BitSet reachable, Outbox out) {
        on(out, () -> node.onPeers(reachable, this));
    }

    @Override
    public void onNewRelay(Outbox out) {
        on(out, () -> node.onNewRelay(this));
    }

    @Override
    public void giveUpAbsent() {
        node.giveUpAbsent();
    }

    @Override
    public void expectCheckpoint() {
        node.expectCheckpoint();
    }

    @Override
    public void onCheckpoint(long round, Outbox out) {
        on(out, () -> node.onCheckpoint(round, this));
    }

    @Override
    public SavedState save() {
        return node.save();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        node.restore(snapshot, entries);
    }

    @Override
    public void recall(List<Row> rows) {
        node.recall(rows);
    }

    @Override
    public BitSet lost() {
        return node.lost();
    }

    @Override
    public boolean lacksNodes() {
        return node.lacksNodes();
    }

    @Override
    public Ranges heldModel(long rounds) {
        return node.heldModel(rounds);
    }

    @Override
    public boolean leave(Outbox out) {
        return node.leave(out);
    }

    @Override
    public long keepNewestModel() throws WorkerDisk.Failure {
        return node.keepNewestModel();
    }

    @Override
    public Ranges keptModel() {
        return node.keptModel();
    }

    @Override
    public boolean keepModel(long rounds, Outbox out) {
        return node.keepModel(rounds, out);
    }

    /** The outermost node of a class among a node and those that it wraps; null for none. */
    public static <T> T find(Node outer, Class<T> kind) {
        if (kind.isInstance(outer)) {
            return kind.cast(outer);
        }
        return outer instanceof NodeWrapper wrapper ? find(wrapper.node, kind) : null;
    }

    @Override
    public void limitServers(IntPredicate mayServe) {
        node.limitServers(mayServe);
    }
}
