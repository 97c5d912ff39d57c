package laconic.node.evaluation;

import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import laconic.compress.coding.Chunks;
import laconic.math.Ranges;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Row;
import laconic.node.Timer;

/**
 * Tracks an evaluation that the hub has delegated to its nodes, asking one node at a time until one replies. If the hub needs the model
 * file, it then fetches the file from the same node, chunk by chunk.
 */
final class PendingEvaluation {

    private static final int NOBODY = -1;
    private static final float[] HELD = {};

    private final long number;
    final Row counts;
    private final HubModel model;
    private final long timeoutNanos;
    private final BitSet refused = new BitSet();
    private final boolean float64;
    /** The request for nodes that do not hold the model; null until it is needed. */
    private Message.EvaluationRequest withModel;

    private int asked = NOBODY;
    private long deadlineNanos;
    private boolean armed;

    private Message.EvaluationResult result;

    private Chunks.Spool spool;
    private int fetched;

    /**
     * @param number the round field of the {@link Message.EvaluationRequest}
     * @param counts the round's row, which the result completes
     * @param timeoutNanos how long a node may be silent before another is asked
     * @param float64 whether the model is sent as float64
     */
    PendingEvaluation(long number, Row counts, HubModel model, long timeoutNanos, boolean float64) {
        this.float64 = float64;
        this.number = number;
        this.counts = counts;
        this.model = model;
        this.timeoutNanos = timeoutNanos;
        if (number < 0) { // Training continues, so copy the model before it changes.
            withModel();
        }
    }

    private Message.EvaluationRequest withModel() {
        if (withModel == null) {
            Ranges ranges = model.ranges();
            withModel = float64
                    ? new Message.EvaluationRequest(number, HELD, ranges.whole().clone())
                    : new Message.EvaluationRequest(number, ranges.floats(0, ranges.length()));
        }
        return withModel;
    }

    boolean matches(long round) {
        return number == round;
    }

    /** The node whose reply is awaited; negative for none. */
    int asked() {
        return asked;
    }

    /** Sends the request to the next available node, if there is one. The first choice is a node that holds the model. */
    void ask(BitSet available, Outbox out) {
        BitSet remaining = (BitSet) available.clone();
        remaining.andNot(refused);
        int next = asked == NOBODY
                ? remaining.stream().filter(model::isHeldBy).findFirst().orElse(NOBODY)
                : remaining.nextSetBit(asked + 1);
        asked = next < 0 ? remaining.nextSetBit(0) : next;
        result = null;
        if (asked != NOBODY) {
            out.send(asked, model.isHeldBy(asked) ? new Message.EvaluationRequest(number, HELD) : withModel());
        }
        restartTimeout(out);
    }

    private void restartTimeout(Outbox out) {
        deadlineNanos = out.nanos() + timeoutNanos;
        wakeAfter(timeoutNanos, out);
    }

    private void wakeAfter(long nanos, Outbox out) {
        if (!armed) {
            armed = true;
            out.wakeAfter(nanos, new Timer(Timer.Cause.EVALUATION, number));
        }
    }

    /** Starts fetching the model file from the node that replied. */
    void fetch(int node, Message.EvaluationResult answer, Outbox out) {
        asked = node;
        result = answer;
        fetched = 0;
        fetchNext(out);
    }

    private void fetchNext(Outbox out) {
        out.send(asked, new Message.Fetch(number, fetched));
        restartTimeout(out);
    }

    /** The result whose model file is being fetched; null before that. */
    Message.EvaluationResult result() {
        return result;
    }

    /** Accepts a chunk. Returns the file if it is now complete; else null. */
    Chunks onChunk(int node, Message.FileChunk chunk, Supplier<Chunks.Spool> spools, Outbox out) {
        if (result == null || node != asked || chunk.index() != fetched) {
            return null;
        }
        if (chunk.count() == 1) {
            return new Chunks(List.of(chunk.chunk()));
        }
        spool = fetched == 0 ? spools.get() : spool;
        spool.append(chunk.chunk().bytes());
        if (++fetched == chunk.count() || spool.isComplete()) {
            return spool.chunks();
        }
        fetchNext(out);
        return null;
    }

    /** Extends the time-out after a heartbeat of the node that was asked. */
    void onHeartbeat(int node, long againNanos, Outbox out) {
        if (node == asked) {
            deadlineNanos = out.nanos() + againNanos + timeoutNanos;
        }
    }

    /** After a time-out, asks another node. A missing chunk is requested again from the same node, if that is still available. */
    void onTimer(BitSet available, Outbox out) {
        armed = false;
        long remaining = deadlineNanos - out.nanos();
        if (remaining > 0) {
            wakeAfter(remaining, out);
        } else if (result != null && available.get(asked)) {
            fetchNext(out);
        } else {
            ask(available, out);
        }
    }

    /** Records that a node cannot evaluate, and asks another. Returns false if none is left. */
    boolean refused(int node, BitSet available, Outbox out) {
        refused.set(node);
        if (available.stream().allMatch(refused::get)) {
            return false;
        }
        ask(available, out);
        return true;
    }
}
