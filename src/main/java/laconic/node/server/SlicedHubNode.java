package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.Saved;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.node.Column;
import laconic.node.Evaluator;
import laconic.node.Hub;
import laconic.node.HubModel;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Schedule;
import laconic.node.Timer;

/**
 * The hub of a run whose server is cut in {@link Slices}. When an evaluation is due, it collects the parts of the model, evaluates it, and
 * lets the slices continue. Between evaluations it does nothing.
 */
public final class SlicedHubNode implements Node {

    private static final long NONE = -1;

    /** The columns that are sums over the slices. */
    private static final List<Column> SUMS = List.of(
            Column.UP_BITS,
            Column.DOWN_BITS,
            Column.RESYNC_BITS,
            Column.THEORY_BITS,
            Column.WIRE_BYTES,
            Column.RESYNCS);

    /** The answer to a slice's server. It contains no loss: a slice has none. */
    private static final Evaluator.Evaluation SEEN = new Evaluator.Evaluation(0, 0, Double.NaN);

    private final Slices slices;
    private final Plan plan;
    private final Hub hub;
    /** Empty where the workers hold the model. */
    private final double[] x;
    /** Those of the last evaluation. */
    private List<Message.Part> evaluated = List.of();
    /** Those that have come since the slices continued; null for others. */
    private final Message.Part[] parts;
    /** The last round after which the slices continued. */
    private long released = NONE;

    private boolean restored;
    private long standing;
    private Row counts;
    private final BitSet reachable = new BitSet();

    /** @param start of the model, shape (d); empty where the workers hold the model, and the slices send only digests */
    public SlicedHubNode(Slices slices, Plan plan, Schedule schedule, double[] start) {
        this.slices = slices;
        this.plan = plan;
        hub = new Hub(plan, schedule, new SlicedModel(), List::of);
        x = start;
        parts = new Message.Part[slices.count()];
        reachable.set(0, plan.n());
    }

    private Saved state() {
        StateWriter out = new StateWriter().number(released);
        hub.save(out);
        return out.vector(x).saved();
    }

    @Override
    public Saved save() {
        return state();
    }

    @Override
    public void restore(Saved snapshot, List<Saved> entries) throws DecodeException {
        if (!entries.isEmpty()) {
            throw new DecodeException("the hub of slices keeps whole states, and no entries");
        }
        StateReader in = new StateReader(snapshot);
        released = in.number();
        hub.load(in, Math.max(0, released));
        if (x.length > 0) {
            in.vector(x);
        } else {
            in.vector(); // An earlier release has stored the model.
        }
        in.end();
        restored = true;
    }

    @Override
    public void recall(List<Row> rows) {
        hub.recall(rows);
    }

    /** Repeats the last answer of the hub before this one; a slice that waits for a later answer asks again. */
    @Override
    public void onStart(Outbox out) {
        if (restored && released != NONE) {
            IntStream.range(0, slices.count()).forEach(slice -> release(slice, out));
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (hub.finished()) {
            return;
        }
        if (message instanceof Message.Part part) {
            stands(slices.at(from), part, out);
        } else if (message instanceof Message.Broken broken && broken.outcome() == Report.Outcome.STOPPED) {
            leaves(from, broken, out);
        } else if (message instanceof Message.Broken broken) {
            hub.finish(broken.outcome(), broken.reason(), out);
        } else if (message instanceof Message.Working working) {
            hub.works(from, working, out);
        } else if (Hub.isAnswer(message)) {
            if (hub.hears(from, message, reachable, out)) {
                look(out);
            }
        } else {
            throw new IllegalStateException("a hub of slices does not expect " + message);
        }
    }

    /**
     * No slice can close this round without the worker, so all are at the same one. The run ends there. The worker repeats the message, in
     * case a slice has missed that it is to send its part.
     */
    private void leaves(int worker, Message.Broken why, Outbox out) {
        if (!hub.ends()) {
            hub.end("worker " + worker + " has" + Report.Finished.LEFT + why.reason() + " (slices need all workers)");
        }
        IntStream.range(0, slices.count())
                .filter(slice -> parts[slice] == null)
                .forEach(slice -> out.send(slices.host(slice), why));
    }

    private void stands(int slice, Message.Part part, Outbox out) {
        if (part.round() <= released && !hub.ends()) {
            release(slice, out);
            return;
        }
        parts[slice] = part;
        for (Message.Part each : parts) {
            if (each == null || each.round() != part.round()) {
                return;
            }
        }
        if (!hub.looks()) {
            stand(part.round(), out);
        }
    }

    /** All slices have closed this many rounds, and wait. */
    private void stand(long round, Outbox out) {
        standing = round;
        evaluated = x.length > 0 ? List.of() : List.of(parts);
        for (int s = 0; s < parts.length && x.length > 0; s++) {
            System.arraycopy(parts[s].x().whole(), 0, x, slices.bounds()[s], slices.width(s));
        }
        counts = counts(out);
        if (round > Math.max(0, released)) {
            int[] all = IntStream.range(0, plan.n()).toArray();
            out.report(new Report.RoundClosed(round - 1, plan.n(), all, counts.upBits(), counts.downBits(), 0));
        }
        look(out);
    }

    private void look(Outbox out) {
        if (hub.goesOn(standing, counts, reachable, out)) {
            released = standing;
            Arrays.fill(parts, null);
            hub.keepNowAndThen(standing, this::state, out);
            hub.keepStretch(standing, this::state, out);
            IntStream.range(0, slices.count()).forEach(slice -> release(slice, out));
        }
    }

    private void release(int slice, Outbox out) {
        out.send(slices.host(slice), new Message.Sight(released, SEEN, new byte[0]));
    }

    /** The sums over all slices. Nobody knows how many bytes workers without a slice have sent. */
    private Row counts(Outbox out) {
        Row counts = new Row();
        for (Column each : SUMS) {
            counts.set(each, parts[0].counts().get(each));
            for (int s = 1; s < parts.length; s++) {
                counts.add(each, parts[s].counts().get(each));
            }
        }
        counts.add(Column.WIRE_BYTES, slices.count() < plan.n() ? NONE : out.wireBytes());
        return counts.set(Column.PARTICIPANTS, plan.n()).set(Column.RESPONDERS, plan.n());
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        hub.onTimer(timer, reachable, out);
    }

    @Override
    public void onPeers(BitSet nowReachable, Outbox out) {
        reachable.clear();
        reachable.or(nowReachable);
        reachable.clear(plan.n());
        hub.onPeers(reachable, out);
    }

    private final class SlicedModel implements HubModel {

        @Override
        public Ranges ranges() {
            return x.length > 0
                    ? Ranges.of(x)
                    : Ranges.joined(evaluated.stream().map(Message.Part::x).toList());
        }

        @Override
        public long digest() {
            return x.length > 0
                    ? Vectors.digest(x)
                    : evaluated.stream()
                            .mapToLong(part -> part.digest().orElseThrow())
                            .sum();
        }

        @Override
        public boolean isHeldBy(int worker) {
            return x.length == 0;
        }
    }
}
