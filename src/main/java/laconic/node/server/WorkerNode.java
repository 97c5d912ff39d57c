package laconic.node.server;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import laconic.compress.NonFiniteException;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.node.DeclinedException;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.SliceMessage;
import laconic.node.StepGradients;
import laconic.node.Timer;
import laconic.replica.Increment;
import laconic.replica.Local;
import laconic.replica.Proposal;
import laconic.replica.Replica;
import laconic.replica.Stream;

/**
 * A training worker: it applies the server's downlink, takes a step of the {@link ServerMethod}, and answers with a compressed uplink.
 *
 * <p>A step is a transaction: memories and local vectors change only when the server acknowledges its uplink. A retry sends the same bytes.
 * If the worker's state does not match the server's, the worker drops it and joins again. While the worker waits for a gradient, its step
 * has not begun. It still handles messages, and a newer round replaces the step.
 */
public final class WorkerNode implements Node {

    private final ServerMethod method;
    private final Plan plan;
    private final int worker;
    private final StepGradients gradients;
    private final ReplicaSync sync;
    private final long process;
    private final ServerMethod.Scratch scratch;

    private WorkerStreams streams;
    private ServerMethod.WorkerHalf half;
    private int term;
    private int incarnation;
    private long round;
    /** The newest round whose downlink or update the replicas have. */
    private long caughtUp;

    private Message.Uplink sent;
    /** The message with which the worker left the run; null while it takes part. */
    private Message.NodeFailure leaveNotice;

    private int joins;
    private long nonce;
    private boolean joining;

    private WastedBits wasted = new WastedBits();

    /**
     * @param worker the worker's number, 0 … n-1
     * @param process a number that no other process of this worker has
     * @param returning whether the run began before this process, which must then request the state
     * @param scratch as {@link ServerMethod.WorkerEnds#scratchOfRanges}
     */
    public WorkerNode(
            ServerMethod method,
            Plan plan,
            int worker,
            Gradients data,
            long process,
            boolean returning,
            ServerMethod.Scratch scratch) {
        this.scratch = scratch;
        this.method = method;
        this.plan = plan;
        this.worker = worker;
        gradients = new StepGradients(data, plan);
        sync = new ReplicaSync(method, worker, gradients);
        this.process = process;
        joining = returning;
        reset();
    }

    /** Only for a method that has no state but the model's replicas. */
    public void keepReplicas() {
        sync.keepReplicas();
    }

    private void reset() {
        gradients.reset();
        round = Message.Downlink.NONE;
        caughtUp = Message.Downlink.NONE;
        sent = null;
        if (sync.keepsReplicas()) {
            return;
        }
        streams = new WorkerStreams(plan, method.streams(), worker, scratch);
        half = method.worker(worker, streams);
        sync.attach(streams);
    }

    @Override
    public SavedState save() {
        StateWriter out = new StateWriter().borrowing(method instanceof RangedMethod);
        out.count(term).count(incarnation).number(sent == null ? Message.Downlink.NONE : round);
        out.count(streams.coins());
        out.count(joins).number(nonce).flag(joining).count(wasted.lost).count(wasted.repeated);
        streams.ends().forEach(end -> end.save(out));
        streams.locals().forEach(local -> local.save(out));
        out.flag(sent != null);
        if (sent != null) {
            out.count(sent.incarnation()).number(sent.round()).numbers(sent.versions());
            out.flag(sent.increments().isEmpty()).count(sent.lostBits()).count(sent.repeatedBits());
        }
        gradients.source.save(out);
        return out.saved();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        reset();
        StateReader in = new StateReader(snapshot);
        term = in.size();
        incarnation = in.size();
        round = in.number();
        streams.setCoins(in.size());
        joins = in.size();
        nonce = in.number();
        joining = in.flag();
        wasted.lost = in.count();
        wasted.repeated = in.count();
        wasted.onReported();
        for (Replica end : streams.ends()) {
            end.load(in);
        }
        for (Local local : streams.locals()) {
            local.load(in);
        }
        if (in.flag()) {
            int of = in.size();
            long answered = in.number();
            long[] versions = new long[streams.ends().size()];
            in.numbers(versions);
            List<Increment> increments = in.flag() ? List.of() : pending();
            if (increments.stream().anyMatch(Objects::isNull)) {
                throw new DecodeException("an uplink was sent, but what it carried was not kept");
            }
            sent = new Message.Uplink(of, answered, versions, increments, in.count(), in.count());
        } else {
            round = Message.Downlink.NONE;
        }
        if (!in.isBefore(3)) {
            gradients.source.load(in);
        }
        in.end();
    }

    /** This worker's copy of stream {@code s}, for invariant checks. */
    public Replica replica(int s) {
        return streams.ends().get(s);
    }

    /** All replicas. Unless it keeps them, a worker that joins again creates new ones and leaves these unchanged. */
    public List<Replica> replicas() {
        return streams.ends();
    }

    /** The newest round whose downlink or update the replicas have; {@link Message.Downlink#NONE} for none. */
    public long caughtUp() {
        return sync.isPartial() ? Message.Downlink.NONE : caughtUp;
    }

    /** Whether the replicas are of different rounds, because the worker is fetching the model. */
    public boolean isPartial() {
        return sync.isPartial();
    }

    /** @param held how many streams the last reply has covered */
    public SliceMessage.RangesRequest requestRanges(long number, int held) {
        return new SliceMessage.RangesRequest(
                number,
                incarnation,
                held,
                streams.ends().stream()
                        .map(each -> each.isSuspect() ? SliceMessage.RangesRequest.NO_STATE : each.version())
                        .toList());
    }

    /** Applies the reply to {@link #requestRanges}. Returns how many streams are now of its round. */
    public int takeRanges(Message.Downlink ranges, Outbox out) {
        int count = ranges.offers().size();
        if (!admits(ranges, count <= streams.ends().size(), out)) {
            return 0;
        }
        if (ranges.round() == round) {
            return streams.ends().size();
        }
        acknowledge(ranges);
        if (!sync.catchUp(ranges, out)) {
            join(out);
            return 0;
        }
        caughtUp = ranges.round();
        return count;
    }

    /** Switches to a replacement server, which has started from {@code replicas}: this worker's, or another's. */
    public void changeServer(List<Replica> replicas) {
        endStep(false);
        sync.onNewServer(replicas);
        term = 0;
        incarnation = 0;
        round = Message.Downlink.NONE;
        caughtUp = Message.Downlink.NONE;
        joining = false;
        wasted = new WastedBits();
    }

    /** Whether the step waits for its gradient. */
    public boolean isWaiting() {
        return gradients.isWaiting();
    }

    /** Answers with an empty uplink, because this round's gradient will not arrive. */
    public void skip(Outbox out) {
        gradients.settle(false);
        sendUplink(List.of(), out);
    }

    @Override
    public Ranges heldModel(long rounds) {
        return caughtUp() == Message.Downlink.NONE || Math.max(0, caughtUp) != rounds ? null : modelOf(replicas());
    }

    /** The model in these replicas of the method's streams. It is empty if the method's workers hold another point. */
    public Ranges modelOf(List<Replica> replicas) {
        List<Stream> all = method.streams();
        return Ranges.of(method.modelStreams().stream()
                .map(each -> replicas.get(each.indexIn(all)).state())
                .toList());
    }

    /** The highest server term received, for invariant checks. */
    public int term() {
        return term;
    }

    /** Whether the worker waits for the server's {@link Message.Welcome}. Until then it shares no state. */
    public boolean joining() {
        return joining;
    }

    @Override
    public void onStart(Outbox out) {
        if (joining) {
            join(out);
        }
    }

    private void join(Outbox out) {
        endStep(false);
        sync.onJoin();
        wasted.onJoin();
        reset();
        joining = true;
        joins++;
        nonce = SeededRandomness.mix(SeededRandomness.mix(process) + joins);
        sendJoin(out);
    }

    private void sendJoin(Outbox out) {
        out.send(plan.hub(), new Message.Join(nonce));
        out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, joins));
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (timer.cause() == Timer.Cause.FUTURE_DONE) {
            if (gradients.isAwaitedTimer(timer)) {
                step(out);
            }
        } else if (timer.cause() == Timer.Cause.WORKING) {
            Message.Heartbeat working = gradients.heartbeatFor(timer, out);
            if (working != null) {
                out.send(plan.hub(), working);
            }
        } else if (joining && timer.number() == joins) {
            sendJoin(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        switch (message) {
            case Message.Downlink downlink -> {
                boolean newTerm = downlink.term() > term;
                if (admits(downlink, out)) {
                    onDownlink(downlink, newTerm, out);
                }
            }
            case Message.Update update -> {
                if (admits(update.downlink(), out)) {
                    update(update.downlink(), out);
                }
            }
            case Message.Welcome welcome -> {
                if (joining && welcome.nonce() == nonce && welcome.term() >= term) {
                    joining = false;
                    term = welcome.term();
                    incarnation = welcome.incarnation();
                }
            }
            default -> throw new IllegalStateException("a worker does not expect " + message);
        }
    }

    private boolean admits(Message.Downlink downlink, Outbox out) {
        return admits(downlink, downlink.offers().size() == streams.ends().size(), out);
    }

    /**
     * Whether a downlink is current and for this incarnation. If it shows that the states differ, the worker joins again.
     *
     * @param fits whether it has as many offers as expected
     */
    private boolean admits(Message.Downlink downlink, boolean fits, Outbox out) {
        boolean behind = downlink.incarnation() < incarnation || downlink.round() < Math.max(round, caughtUp);
        if (joining || downlink.term() < term || behind && downlink.term() == term) {
            return false;
        }
        if (behind || downlink.incarnation() > incarnation || !fits) {
            // The downlink is for an earlier process, or the server has returned to an older state.
            term = downlink.term();
            join(out);
            return false;
        }
        term = downlink.term();
        return true;
    }

    /** Applies a downlink's increments without taking a step. */
    private void update(Message.Downlink downlink, Outbox out) {
        if (downlink.round() > round) {
            acknowledge(downlink);
            if (!sync.catchUp(downlink, out)) {
                join(out);
                return;
            }
        }
        caughtUp = downlink.round();
        out.send(plan.hub(), new Message.Updated(incarnation, downlink.round()));
    }

    private void acknowledge(Message.Downlink downlink) {
        endStep(sent != null && downlink.acknowledged() == sent.round());
    }

    /** Commits or rolls back the last step. */
    private void endStep(boolean counted) {
        wasted.lost += sent == null || counted ? 0 : sent.payloadBits();
        sent = null;
        leaveNotice = null;
        sync.onStepEnd(counted);
        settle(counted);
        gradients.settle(counted);
    }

    private void onDownlink(Message.Downlink downlink, boolean newTerm, Outbox out) {
        if (downlink.round() == round) {
            if (!gradients.isWaiting()) {
                // A new server does not know the uplink, so sending it again is no repair.
                wasted.repeated += newTerm ? 0 : sent.payloadBits();
                if (leaveNotice != null) {
                    out.send(plan.hub(), leaveNotice);
                }
                out.send(plan.hub(), sent);
            }
            return;
        }
        acknowledge(downlink);
        boolean whole = joins > 0 && round == Message.Downlink.NONE && !sync.isUnverified();
        if (sync.catchUp(downlink, out)) {
            round = downlink.round();
            caughtUp = round;
            streams.setCoins(downlink.coins());
            step(out);
        } else if (whole) {
            // The worker has just joined. Joining again would bring the same state.
            round = downlink.round();
            fail("worker " + worker + " cannot take the state that the server sent whole", out);
            sendUplink(List.of(), out);
        } else {
            join(out);
        }
    }

    /** Commits or rolls back the step. Local vectors come first, because a range repeats its step to compute them. */
    private void settle(boolean counts) {
        streams.locals().forEach(local -> local.settle(counts));
        streams.uplinks().forEach(uplink -> uplink.settle(counts));
    }

    /** Takes this round's step and sends the uplink. If the gradient is not ready, the step is undone. */
    private void step(Outbox out) {
        List<Increment> increments = List.of();
        try {
            if (!gradients.runStep(round, oracle -> half.step(round, oracle), out)) {
                settle(false);
                return;
            }
            streams.endStep(round);
            increments = pending();
        } catch (NonFiniteException | DeclinedException e) {
            settle(false);
            if (!(e instanceof DeclinedException declined)) {
                decline(e.getMessage(), out);
            } else if (declined.outcome() == Report.Outcome.FAILED) {
                fail(e.getMessage(), out);
            } else {
                leaveNotice = new Message.NodeFailure(declined.outcome(), e.getMessage());
                out.send(plan.hub(), leaveNotice);
            }
        }
        sendUplink(increments, out);
    }

    private void fail(String reason, Outbox out) {
        decline(reason, out);
        out.send(plan.hub(), new Message.NodeFailure(Report.Outcome.FAILED, reason));
    }

    private void decline(String reason, Outbox out) {
        out.report(new Report.Incident(Report.Incident.Kind.DECLINED, worker, round, reason));
    }

    /**
     * Sends the uplink. A worker that has left the run sends it only on a retry: the server may have missed the notice, or may be of a
     * release that always waits for an uplink.
     *
     * @param increments empty if the worker has nothing to send in this round
     */
    private void sendUplink(List<Increment> increments, Outbox out) {
        long[] versions = new long[streams.ends().size()];
        Arrays.setAll(versions, s -> replica(s).version());
        sent = new Message.Uplink(incarnation, round, versions, increments, wasted.lost, wasted.repeated);
        wasted.onReported();
        if (leaveNotice == null) {
            out.send(plan.hub(), sent);
        }
    }

    /** The increments of the step, in the order of the uplink streams. */
    private List<Increment> pending() {
        return streams.uplinks().stream().map(Proposal::pending).toList();
    }
}
