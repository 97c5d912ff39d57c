package laconic.node;

import java.util.BitSet;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;

/** Wraps the server or coordinator to count its non-training traffic ({@link Message#otherBytes}) and add the total to each row. */
public final class CountingHub extends ForwardingOutbox implements Node {

    public static final String COLUMN = "other_bytes";

    private final Node hub;
    private Outbox host;
    private long bytes;

    public CountingHub(Node hub) {
        this.hub = hub;
    }

    @Override
    protected Outbox host() {
        return host;
    }

    private Outbox wrap(Outbox out) {
        host = out;
        return this;
    }

    @Override
    public void send(int to, Message message) {
        bytes += message.otherBytes();
        host.send(to, message);
    }

    @Override
    public void report(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            evaluated.row().set(COLUMN, bytes);
        }
        host.report(report);
    }

    @Override
    public void onStart(Outbox out) {
        hub.onStart(wrap(out));
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        bytes += message.otherBytes();
        hub.onMessage(from, message, wrap(out));
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        hub.onTimer(timer, wrap(out));
    }

    @Override
    public void onPeers(BitSet reachable, Outbox out) {
        hub.onPeers(reachable, wrap(out));
    }

    @Override
    public SavedState save() {
        return hub.save();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        hub.restore(snapshot, entries);
    }

    @Override
    public void recall(List<Row> rows) {
        bytes = rows.isEmpty() ? 0 : (long) rows.get(rows.size() - 1).get(COLUMN);
        hub.recall(rows);
    }

    @Override
    public BitSet lost() {
        return hub.lost();
    }

    @Override
    public boolean lacksNodes() {
        return hub.lacksNodes();
    }
}
