package laconic.node.slice;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.node.Column;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.Row;
import laconic.node.SliceMessage;
import laconic.node.Timer;
import laconic.node.evaluation.Hub;
import laconic.node.evaluation.HubModel;
import laconic.node.evaluation.Schedule;
import laconic.node.event.Wording;

/**
 * The central node of a run whose server is sharded into {@link Slices}: collects and evaluates the model, then lets the slices continue.
 * Its {@link SliceAssigner} replaces the servers of lost workers.
 */
public final class SlicedHubNode implements Node {

    private static final long NONE = -1;

    /** The columns that are sums over the slices. */
    private static final List<Column> SUMS =
            List.of(Column.UP_BITS, Column.DOWN_BITS, Column.RESYNC_BITS, Column.THEORY_BITS, Column.RESYNCS);

    /** The placeholder result that releases a slice's server. A slice has no loss. */
    private static final Evaluator.Evaluation NO_EVALUATION = new Evaluator.Evaluation(0, 0, Double.NaN);

    private static final Timer RETRY = new Timer(Timer.Cause.RETRY, 0);

    private final Slices slices;
    private final Plan plan;
    private final Hub hub;
    private final SliceAssigner assigner;
    /** Whether the slices send their coordinates. Otherwise the workers hold the model, and the slices send only digests. */
    private final boolean sendsModel;
    /** The model. It is empty in a run whose workers hold the model. */
    private final double[] x;
    /** The parts of the last evaluation. */
    private List<Message.Part> evaluated = List.of();
    /** For each slice, the part received since the slices last continued, or null. */
    private final Message.Part[] parts;
    /** For each slice the {@link #SUMS} that its server has sent last, and after them the total of all lost servers. */
    private final double[][] sums;
    /** The last round after which the slices continued. */
    private long released = NONE;

    /** Whether the release is held back, because slices may move first. */
    private boolean holding;

    /** Why the run ends; null while it continues. */
    private Message.NodeFailure ending;

    private boolean armed;
    private long paused;
    private Row counts;

    /** @param start of the model, shape (d); empty where the workers hold the model, and the slices send only digests */
    public SlicedHubNode(SliceSetup setup, Schedule schedule, double[] start) {
        sendsModel = setup.sendsModel();
        slices = setup.slices();
        plan = setup.plan();
        assigner = new SliceAssigner(setup, new Changes());
        hub = new Hub(plan, schedule, new SlicedModel(), assigner::absent);
        x = start;
        parts = new Message.Part[slices.count()];
        sums = new double[slices.count() + 1][SUMS.size()];
    }

    @Override
    public SavedState save() {
        StateWriter out = new StateWriter().number(released);
        hub.save(out);
        assigner.save(out.vector(x));
        Arrays.stream(sums).forEach(out::vector);
        if (assigner.hasHadCheckpoint()) {
            out.flag(true);
        }
        return out.saved();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        if (!entries.isEmpty()) {
            throw new DecodeException("the coordinator of slices keeps whole states, and no entries");
        }
        StateReader in = new StateReader(snapshot);
        released = in.number();
        hub.load(in, Math.max(0, released));
        if (sendsModel) {
            in.vector(x);
        } else {
            in.vector(); // Earlier releases stored the model here.
        }
        if (!in.isBefore(4)) {
            assigner.load(in);
            for (double[] each : sums) {
                in.vector(each);
            }
        }
        if (in.hasMore() && in.flag()) {
            assigner.onCheckpoint();
        }
        in.end();
    }

    @Override
    public void recall(List<Row> rows) {
        hub.restoreRows(rows);
    }

    @Override
    public void giveUpAbsent() {
        assigner.giveUpAbsent();
    }

    @Override
    public void expectCheckpoint() {
        assigner.onCheckpoint();
    }

    @Override
    public void onCheckpoint(long round, Outbox out) {
        if (!assigner.hasHadCheckpoint() && !hub.finished()) {
            assigner.onCheckpoint();
            hub.checkpointer().ifStrict(Math.max(0, released), this::save, out);
        }
        out.report(new Report.Checkpointed(round));
    }

    @Override
    public void limitServers(IntPredicate mayServe) {
        assigner.limitServers(mayServe);
    }

    @Override
    public void onRestarting(BitSet workers, Outbox out) {
        hub.avoid(workers, assigner.reachable(), out);
    }

    @Override
    public BitSet lost() {
        return assigner.lost();
    }

    @Override
    public boolean lacksNodes() {
        return !hub.finished() && assigner.lacksWorkers();
    }

    /** Repeats the previous hub's last release. A slice that waits for a later one resends its part. */
    @Override
    public void onStart(Outbox out) {
        if (released != NONE) {
            releaseAll(out);
        }
        assigner.onStart(out);
        arm(out);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (hub.finished()) {
            return;
        }
        BitSet takingPart = assigner.reachable();
        switch (message) {
            case Message.Part _, SliceMessage.Addressed _ -> {
                SliceMessage.Addressed addressed = slices.unwrap(message, from, assigner.assignment());
                if (addressed != null) {
                    onSlicePaused(addressed.slice(), (Message.Part) addressed.message(), out);
                }
            }
            case SliceMessage.Status status -> assigner.onStatus(from, status, out);
            case SliceMessage.Presence presence -> assigner.onPresence(from, presence, out);
            case Message.Join(long nonce) -> {
                assigner.onJoin(from, nonce, out);
                hub.onJoin(from, assigner.reachable(), out);
            }
            case Message.NodeFailure it when it.outcome() == Report.Outcome.STOPPED -> onWorkerLeft(from, it, out);
            case Message.NodeFailure it -> hub.finish(it.outcome(), it.reason(), out);
            case Message.Heartbeat working -> hub.onHeartbeat(from, working, out);
            default -> {
                if (!Hub.isAnswer(message)) {
                    throw new IllegalStateException("a coordinator of slices does not expect " + message);
                }
                if (hub.onAnswer(from, message, assigner.reachable(), out)) {
                    evaluate(out);
                }
            }
        }
        if (!takingPart.equals(assigner.reachable())) {
            followReachable(out);
        }
        arm(out);
    }

    /** Without any worker, the hub would finish with the model that it has. If it has none, it waits for a worker. */
    private void followReachable(Outbox out) {
        if (sendsModel || !hub.isEnding() || !assigner.reachable().isEmpty()) {
            hub.onPeers(assigner.reachable(), out);
        }
    }

    /** The run ends with the first worker that leaves. */
    private void onWorkerLeft(int worker, Message.NodeFailure why, Outbox out) {
        if (ending == null) {
            ending = why;
            hub.end(Cause.TRAINED, "worker " + worker + " has" + Wording.LEFT + why.reason());
            halt(out);
        }
    }

    /** Stops all slices at the highest round that any of them has reported. */
    private void halt(Outbox out) {
        long furthest = Arrays.stream(parts)
                .filter(Objects::nonNull)
                .mapToLong(Message.Part::round)
                .max()
                .orElse(NONE);
        for (int s = 0; s < parts.length; s++) {
            if (parts[s] != null && parts[s].round() < furthest) {
                release(s, released, out);
                out.send(
                        host(s).worker(),
                        new SliceMessage.Ahead(assigner.assignment().number(), furthest));
            }
            if (parts[s] == null || parts[s].round() < furthest) {
                send(s, ending, out);
            }
        }
    }

    private void onSlicePaused(int slice, Message.Part part, Outbox out) {
        if (part.round() <= released && ending == null) {
            if (!holding) {
                release(slice, part.round(), out);
            }
            return;
        }
        if (parts[slice] != null && parts[slice].round() > part.round()) {
            return;
        }
        parts[slice] = part;
        Arrays.setAll(sums[slice], k -> part.counts().get(SUMS.get(k)));
        if (hub.isEvaluating() && part.round() != paused) {
            abandon();
        } else if (!hub.isEvaluating()
                && Arrays.stream(parts).allMatch(each -> each != null && each.round() == part.round())) {
            pauseAtBarrier(part.round(), out);
        }
    }

    /** Discards the collected parts, which no longer form one model. A worker that has left reports that again. */
    private void abandon() {
        hub.abandon();
        ending = null;
        Arrays.fill(parts, null);
    }

    /** Called when all slices have closed this many rounds and wait. */
    private void pauseAtBarrier(long round, Outbox out) {
        paused = round;
        evaluated = sendsModel ? List.of() : List.of(parts);
        for (int s = 0; s < parts.length && sendsModel; s++) {
            System.arraycopy(parts[s].x().whole(), 0, x, (int) slices.bounds()[s], (int) slices.width(s));
        }
        counts = counts(out);
        if (round > Math.max(0, released)) {
            int[] reachableWorkers = assigner.reachable().stream().toArray();
            out.report(new Report.RoundClosed(
                    round - 1, plan.n(), reachableWorkers, counts.upBits(), counts.downBits(), 0));
        }
        evaluate(out);
    }

    private void evaluate(Outbox out) {
        if (hub.continues(paused, counts, assigner.reachable(), out)) {
            released = paused;
            Arrays.fill(parts, null);
            holding = assigner.startRebalancing(paused, out);
            if (!holding) {
                checkpointAndRelease(out);
            }
        }
    }

    private void checkpointAndRelease(Outbox out) {
        holding = false;
        hub.checkpointer().ifDue(released, this::save, out);
        hub.checkpointer().ifStrict(released, this::save, out);
        releaseAll(out);
    }

    private void releaseAll(Outbox out) {
        IntStream.range(0, slices.count()).forEach(slice -> release(slice, released, out));
    }

    private void release(int slice, long round, Outbox out) {
        send(slice, new Message.EvaluationResult(round, NO_EVALUATION), out);
    }

    private void send(int slice, Message message, Outbox out) {
        out.send(host(slice).worker(), slices.addressed(slice, host(slice).term(), message));
    }

    /** Whether a worker was lost or has restarted, and takes no part in the rounds yet. */
    public boolean isCatchingUp(int worker) {
        return assigner.isCatchingUp(worker);
    }

    private SliceMessage.Host host(int slice) {
        return assigner.assignment().hosts().get(slice);
    }

    /** The sums over all slices. The bytes on the wire are known only while each worker has its own slice. */
    private Row counts(Outbox out) {
        Row counts = new Row();
        for (int k = 0; k < SUMS.size(); k++) {
            counts.set(SUMS.get(k), 0);
            for (double[] each : sums) {
                counts.add(SUMS.get(k), each[k]);
            }
        }
        counts.set(Column.WIRE_BYTES, 0).add(Column.WIRE_BYTES, out.wireBytes());
        Arrays.stream(parts)
                .forEach(part -> counts.add(Column.WIRE_BYTES, part.counts().get(Column.WIRE_BYTES)));
        if (slices.count() < plan.n()
                || slices.layout().parts() > 1
                || assigner.assignment().hosts().stream().anyMatch(host -> host.term() > 0)) {
            counts.add(Column.WIRE_BYTES, NONE);
        }
        Row first = parts[0].counts();
        boolean all = paused == 0 || first.count(Column.PARTICIPANTS) == 0;
        return counts.set(Column.PARTICIPANTS, all ? plan.n() : first.count(Column.PARTICIPANTS))
                .set(Column.RESPONDERS, all ? assigner.reachable().cardinality() : first.count(Column.RESPONDERS));
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (!timer.equals(RETRY)) {
            hub.onTimer(timer, assigner.reachable(), out);
        } else if (!hub.finished()) {
            armed = false;
            assigner.retry(out);
            if (ending != null) {
                halt(out);
            }
            arm(out);
        }
    }

    private void arm(Outbox out) {
        if (!armed && (assigner.isPolling() || ending != null)) {
            armed = true;
            out.wakeAfter(plan.retryNanos(), RETRY);
        }
    }

    @Override
    public void onPeers(BitSet reachable, Outbox out) {
        if (!hub.finished()) {
            assigner.onPeers(reachable, out);
            followReachable(out);
            arm(out);
        }
    }

    private final class Changes implements SliceAssigner.Listener {

        @Override
        public void checkpoint(Outbox out) {
            hub.checkpointer().ifStrict(Math.max(0, released), SlicedHubNode.this::save, out);
        }

        @Override
        public void onSliceMoved(int slice) {
            Vectors.add(sums[slice], sums[slices.count()]);
            Arrays.fill(sums[slice], 0);
            abandon();
        }

        @Override
        public void onCheckpointsMissing(Outbox out) {
            hub.finish(Report.Outcome.FAILED, Cause.NO_CHECKPOINT, Report.Finished.NO_CHECKPOINT, out);
        }

        @Override
        public void onSettled(Outbox out) {
            if (holding) {
                checkpointAndRelease(out);
            }
        }
    }

    private final class SlicedModel implements HubModel {

        @Override
        public Ranges ranges() {
            return sendsModel
                    ? Ranges.of(x)
                    : Ranges.joined(evaluated.stream().map(Message.Part::x).toList());
        }

        @Override
        public long digest() {
            return sendsModel
                    ? Vectors.digest(x)
                    : evaluated.stream()
                            .mapToLong(part -> part.digest().orElseThrow())
                            .sum();
        }

        @Override
        public boolean isHeldBy(int worker) {
            return !sendsModel;
        }
    }
}
