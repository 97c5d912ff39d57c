package laconic.node;

import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import laconic.coding.Chunks;
import laconic.math.Ranges;

/**
 * An evaluation that nodes make for the hub: it asks one of them at a time, until one has answered. If the hub needs the model's file, it
 * then fetches that from the same node, chunk by chunk.
 */
final class PendingEvaluation {

    private static final int NOBODY = -1;
    private static final float[] HELD = {};

    private final long number;
    private final Row counts;
    private final HubModel model;
    private final long timeoutNanos;
    private final BitSet refused = new BitSet();
    /** The model for nodes that do not hold it; null until one is asked. */
    private float[] x;

    private int asked = NOBODY;
    private long until;
    private boolean armed;

    /** The answer whose file is being fetched; null before that. */
    private Message.EvaluationResult result;

    private Chunks.Spool spool;
    private int fetched;

    /**
     * @param number of the {@link Message.EvaluationRequest}
     * @param counts of the round, to which the answer's numbers come
     * @param timeoutNanos after which somebody else is asked, where the one that was asked is not heard of
     */
    PendingEvaluation(long number, Row counts, HubModel model, long timeoutNanos) {
        this.number = number;
        this.counts = counts;
        this.model = model;
        this.timeoutNanos = timeoutNanos;
        if (number < 0) { // The run goes on, and the model changes.
            x();
        }
    }

    private float[] x() {
        if (x == null) {
            Ranges ranges = model.ranges();
            x = ranges.floats(0, ranges.length());
        }
        return x;
    }

    Row counts() {
        return counts;
    }

    boolean isOf(long round) {
        return number == round;
    }

    /** Who is to answer; below 0 for nobody. */
    int asked() {
        return asked;
    }

    /** Asks the next of those that are there, if any is. It begins with one that holds the model. */
    void ask(BitSet there, Outbox out) {
        BitSet left = (BitSet) there.clone();
        left.andNot(refused);
        int next = asked == NOBODY
                ? left.stream().filter(model::isHeldBy).findFirst().orElse(NOBODY)
                : left.nextSetBit(asked + 1);
        asked = next < 0 ? left.nextSetBit(0) : next;
        result = null;
        if (asked != NOBODY) {
            out.send(asked, new Message.EvaluationRequest(number, model.isHeldBy(asked) ? HELD : x()));
        }
        await(out);
    }

    private void await(Outbox out) {
        until = out.nanos() + timeoutNanos;
        wakeAfter(timeoutNanos, out);
    }

    private void wakeAfter(long nanos, Outbox out) {
        if (!armed) {
            armed = true;
            out.wakeAfter(nanos, new Timer(Timer.Cause.EVALUATION, number));
        }
    }

    /** Begins to fetch the file from a node that has answered. */
    void fetch(int node, Message.EvaluationResult answer, Outbox out) {
        asked = node;
        result = answer;
        fetched = 0;
        fetchNext(out);
    }

    private void fetchNext(Outbox out) {
        out.send(asked, new Message.Fetch(number, fetched));
        await(out);
    }

    /** The answer whose file is being fetched; null before that. */
    Message.EvaluationResult result() {
        return result;
    }

    /** Returns the file that this chunk completes; else null. */
    Chunks take(int node, Message.FileChunk chunk, Supplier<Chunks.Spool> spools, Outbox out) {
        if (result == null || node != asked || chunk.index() != fetched) {
            return null;
        }
        if (chunk.count() == 1) {
            return new Chunks(List.of(chunk.chunk()));
        }
        spool = fetched == 0 ? spools.get() : spool;
        spool.append(chunk.chunk().bytes());
        if (++fetched == chunk.count()) {
            return spool.chunks();
        }
        fetchNext(out);
        return null;
    }

    /** A node is at work on its answer, and will say so again. */
    void works(int node, long againNanos, Outbox out) {
        if (node == asked) {
            until = out.nanos() + againNanos + timeoutNanos;
        }
    }

    /** Where an answer is overdue, asks somebody else; for a chunk, the same node again. */
    void onTimer(BitSet there, Outbox out) {
        armed = false;
        long left = until - out.nanos();
        if (left > 0) {
            wakeAfter(left, out);
        } else if (result != null && there.get(asked)) {
            fetchNext(out);
        } else {
            ask(there, out);
        }
    }

    /** A node cannot answer: false if none is left that might. */
    boolean refused(int node, BitSet there, Outbox out) {
        refused.set(node);
        BitSet left = (BitSet) there.clone();
        left.andNot(refused);
        if (left.isEmpty()) {
            return false;
        }
        ask(there, out);
        return true;
    }
}
