package laconic.node;

import java.util.List;

/** Wraps the server or coordinator to count its non-training traffic ({@link Message#otherBytes}) and add the total to each row. */
public final class CountingHub extends NodeWrapper {

    public static final String COLUMN = "other_bytes";

    private long bytes;

    public CountingHub(Node hub) {
        super(hub);
    }

    @Override
    public void send(int to, Message message) {
        bytes += message.otherBytes();
        super.send(to, message);
    }

    @Override
    public void report(Report report) {
        if (report instanceof Report.Evaluated evaluated) {
            evaluated.row().set(COLUMN, bytes);
        }
        super.report(report);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        bytes += message.otherBytes();
        super.onMessage(from, message, out);
    }

    @Override
    public void recall(List<Row> rows) {
        bytes = rows.isEmpty() ? 0 : (long) rows.getLast().get(COLUMN);
        super.recall(rows);
    }
}
