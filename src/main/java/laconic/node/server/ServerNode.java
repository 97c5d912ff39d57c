package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.compress.NonFiniteException;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.math.Ranges;
import laconic.math.StateVector;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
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
import laconic.node.evaluation.Schedule;
import laconic.node.event.Wording;
import laconic.replica.Replica;

/**
 * The training server: it opens a round, sends each sampled worker a downlink, collects the uplinks, and updates the model. The
 * {@link RoundPolicy} decides when a round closes, and the {@link ServerMethod} computes the update.
 *
 * <p>Once a round is open, its messages never change: a retry sends the same bytes. When the round closes, all uplinks are applied in the
 * order of workers. A worker that lost its state sends a {@link Message.Join} and gets the state with its next downlink.
 *
 * <p>This class handles the events. {@link ServerState} has the arithmetic of a round, {@link Downlinks} the requests, and
 * {@link ServerCheckpoints} the stored formats.
 */
public final class ServerNode implements Node {

    private final Plan plan;
    private final RoundPolicy policy;
    private final ServerState state;
    private final ServerCheckpoints checkpoints;
    private final Downlinks downlinks;
    private final Uplinks uplinks;
    private final Hub hub;
    private final Round round;
    private final boolean restarted;

    private final RoundStatistics statistics;

    private boolean retryArmed;
    /** The number of closed rounds. */
    private long closedRounds;

    private boolean restored;
    private boolean starting = true;

    /** The newest reason why a worker had no gradient in this round; null if there is none. */
    private Message.NodeFailure lastFailure;

    /**
     * @param term the server's term, higher than that of any earlier server of this run
     * @param scratch as {@link ServerMethod.Scratch#scratchOfRanges}
     */
    public ServerNode(
            ServerMethod method,
            Plan plan,
            RoundPolicy policy,
            Schedule schedule,
            int term,
            ServerMethod.Scratch scratch) {
        this.plan = plan;
        this.policy = policy;
        state = new ServerState(method, plan, policy, term, scratch);
        uplinks = state.uplinks;
        round = state.round;
        statistics = state.statistics;
        downlinks = new Downlinks(state);
        restarted = term > 0;
        hub = new Hub(plan, schedule, new SharedModel(method, state.half, policy, round, uplinks), this::absent);
        checkpoints = new ServerCheckpoints(state, hub, method instanceof RangedMethod);
    }

    /** The workers that do not take part. If the run ends because workers have left, those are not among them. */
    private List<Report.Absent> absent() {
        return !hub.isEnding()
                ? uplinks.absent()
                : IntStream.range(0, plan.n())
                        .filter(round::isMissing)
                        .mapToObj(i -> new Report.Absent(i, uplinks.attendance.absentSince(i)))
                        .toList();
    }

    /** The method's current model, in one array. */
    public double[] model() {
        return state.half.model();
    }

    /** The current model in ranges, without a copy. */
    public Ranges ranges() {
        return state.half.ranges();
    }

    /** How many rounds have closed. */
    public long rounds() {
        return closedRounds;
    }

    /** The round that is open, or that opens next. */
    public long nextRound() {
        return round.next();
    }

    /** Replaces a lost server, before {@link #onStart}: continues in round {@code next} from a worker's replicas. */
    public void takeOver(long next, List<Replica> replicas) {
        state.ends.adopt(replicas);
        IntStream.range(0, plan.n()).forEach(i -> uplinks.link(i).assumeCurrent());
        round.restore(Math.max(round.number(), next - 1), new BitSet());
    }

    /** The method's private vectors, such as the residual. They are not copies. */
    public List<StateVector> vectors() {
        return state.ends.vectors();
    }

    /** The reachable workers whose answers the open round lacks. */
    public IntStream awaited() {
        return state.awaited();
    }

    /** The server's copy of stream {@code s} that {@code worker} shares, for invariant checks. */
    public Replica shared(int s, int worker) {
        return state.ends.shared(s, worker);
    }

    /** The round in which the workers have left is open. A longer run asks for that round again. */
    @Override
    public boolean keepModel(long rounds, Outbox out) {
        return rounds == closedRounds
                && !policy.isAsynchronous()
                && hub.checkpointer().atEnd(rounds, () -> checkpoints.stateAfter(round.next() - 1), out);
    }

    /** The state between two rounds. */
    @Override
    public SavedState save() {
        return checkpoints.stateAfter(round.number());
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        checkpoints.restore(snapshot, entries);
        if (restarted && hub.checkpointer().losesRounds()) {
            uplinks.renewAll();
        }
        restored = true;
    }

    @Override
    public void recall(List<Row> rows) {
        hub.restoreRows(rows);
    }

    @Override
    public BitSet lost() {
        return Arrays.stream(uplinks.attendance.lost()).collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** An open round that awaits no reachable worker is below its quorum. */
    @Override
    public boolean lacksNodes() {
        if (hub.isEvaluating()) {
            return round.evaluators().isEmpty();
        }
        return !hub.finished() && round.isOpen() && awaited().findAny().isEmpty();
    }

    @Override
    public void onStart(Outbox out) {
        closedRounds = Math.max(0, round.number() + 1);
        if (restored && restarted && statistics.participants() > 0) {
            reportClosed(out);
        }
        continueRun(out);
    }

    /** Opens the next round, unless the run is over or an evaluation comes first. */
    private void continueRun(Outbox out) {
        if (!hub.continues(closedRounds, counts(out), round.evaluators(), out)) {
            return;
        }
        if (starting) {
            starting = false;
            hub.checkpointer().atStart(closedRounds, this::save, out);
            open(out);
            // Workers that were asked in an earlier round must learn of this server, too.
            downlinks.askAll(round.waiting().stream().filter(i -> statistics.askedAt(i) < round.number()), true, out);
        } else {
            hub.checkpointer().ifDue(closedRounds, this::save, out);
            open(out);
        }
    }

    private void open(Outbox out) {
        lastFailure = null;
        try {
            state.begin();
        } catch (NonFiniteException e) {
            diverged(e, out);
            return;
        }
        statistics.open(out.nanos());
        downlinks.askAll(Arrays.stream(state.asked).distinct(), false, out);
        startTimer(out);
    }

    /** Starts the timer of the round's deadline. Without a deadline, one timer for all rounds triggers retries. */
    private void startTimer(Outbox out) {
        long deadline = policy.deadline(round, statistics.medianNanos());
        if (deadline != RoundPolicy.NEVER) {
            out.wakeAfter(deadline, new Timer(Timer.Cause.DEADLINE, round.number()));
        } else if (!retryArmed) {
            retryArmed = true;
            out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, round.number()));
        }
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (hub.finished()) {
            return;
        }
        if (timer.cause() == Timer.Cause.EVALUATION) {
            hub.onTimer(timer, round.evaluators(), out);
            return;
        }
        boolean retry = timer.cause() == Timer.Cause.RETRY;
        retryArmed &= !retry;
        if (hub.isEvaluating()) {
            return;
        }
        if (timer.number() != round.number() && !policy.isAsynchronous()) {
            if (retry && policy.deadline(round, statistics.medianNanos()) == RoundPolicy.NEVER) {
                startTimer(out);
            }
            return;
        }
        if (!retry && policy.verdict(round, true) == RoundPolicy.Verdict.CLOSE) {
            close(out);
            return;
        }
        downlinks.retryOverdue(out);
        startTimer(out);
    }

    /** The time-out is four times the slowest recent round, which may be minutes. */
    @Override
    public void onNewRelay(Outbox out) {
        if (!hub.finished() && !hub.isEvaluating() && state.asked.length > 0) {
            downlinks.askAll(round.waiting().stream(), true, out);
        }
    }

    @Override
    public void onPeers(BitSet nowReachable, Outbox out) {
        BitSet back = round.updateReachable(nowReachable);
        back.and(round.waiting());
        endIfOthersLeft(out);
        hub.onPeers(round.evaluators(), out);
        if (!hub.finished() && state.asked.length > 0) {
            back.stream().forEach(i -> downlinks.ask(i, out));
            closeIfOver(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (hub.finished()) {
            return;
        }
        switch (message) {
            case Message.Uplink uplink -> onUplink(from, uplink, out);
            case Message.Updated updated -> {
                if (uplinks.link(from).updated(updated) && round.waiting().get(from) && !hub.isEvaluating()) {
                    downlinks.ask(from, out);
                }
            }
            case Message.Heartbeat working -> {
                uplinks.link(from).onHeartbeat(working, out.nanos());
                hub.onHeartbeat(from, working, out);
            }
            case Message.NodeFailure it when it.outcome() == Report.Outcome.STOPPED -> onLeave(from, it.reason(), out);
            case Message.NodeFailure failure -> lastFailure = failure;
            case Message.Join join -> join(from, join, out);
            case SliceMessage.RangesRequest request -> downlinks.onRangesRequest(from, request, out);
            default -> {
                if (!Hub.isAnswer(message)) {
                    throw new IllegalStateException("a server does not expect " + message);
                }
                if (hub.onAnswer(from, message, round.evaluators(), out)) {
                    continueRun(out);
                    closeIfOver(out);
                }
            }
        }
    }

    /** Handles a worker's notice that it leaves. If that worker was not asked, the sender has been replaced, and is ignored. */
    private void onLeave(int worker, String why, Outbox out) {
        if (!round.waiting().get(worker) && !hub.isEvaluating()) {
            return;
        }
        round.markLeft(worker, why);
        endIfOthersLeft(out);
        hub.onPeers(round.evaluators(), out);
        closeIfOver(out);
    }

    /** Ends the run when workers have left, and the rest are lost or have only missed rounds to make up for. */
    private void endIfOthersLeft(Outbox out) {
        BitSet left = round.left();
        if (!hub.isEnding() && !hub.finished() && uplinks.attendance.hasOnlyStragglers(round.remaining(), left)) {
            String who = round.isDeserted() ? "all" : left.cardinality() + " of " + plan.n();
            hub.end(
                    round.isDeserted() ? Cause.TRAINED : Cause.DESERTED,
                    who + " workers have" + Wording.LEFT + round.leaveReason());
            if (!hub.isEvaluating()) {
                continueRun(out);
            }
        }
    }

    private void join(int worker, Message.Join join, Outbox out) {
        round.markPresent(worker);
        boolean counted = uplinks.counts(worker);
        boolean fresh = uplinks.join(worker, join, round.number(), out);
        hub.onJoin(worker, round.evaluators(), out);
        if (fresh && round.open().get(worker)) {
            round.awaitAgain(worker, counted);
            if (round.reachable().get(worker) || !policy.returnsInBackground()) {
                downlinks.ask(worker, out);
            }
        }
    }

    private void onUplink(int worker, Message.Uplink uplink, Outbox out) {
        if (round.hasLeft(worker) && uplink.increments().isEmpty()) {
            return; // The empty uplink only repeats that the worker has left.
        }
        round.markPresent(worker);
        long expected = policy.number(round.number(), statistics.number(worker));
        boolean waited = round.waiting().get(worker);
        Uplinks.Verdict verdict = uplinks.accept(worker, uplink, expected, waited, round.number(), out);
        if (verdict == Uplinks.Verdict.TAKEN) {
            round.answer(worker, uplinks.counts(worker));
            statistics.answer(worker, out.nanos());
            closeIfOver(out);
        } else if (verdict == Uplinks.Verdict.LATE
                && waited
                && uplinks.link(worker).askedRound() < expected) {
            downlinks.ask(worker, out);
        }
    }

    /** Closes the round if the policy allows it. During an evaluation answers are buffered, and no round closes. */
    public void closeIfOver(Outbox out) {
        if (!round.isOpen() || hub.isEvaluating() || hub.finished()) {
            return;
        }
        switch (policy.verdict(round, false)) {
            case WAIT -> {}
            case CLOSE -> close(out);
            case HOPELESS -> {
                String prefix = "in round " + round.number() + " only " + round.counted() + " of "
                        + round.open().cardinality() + " workers had ";
                if (lastFailure == null) {
                    hub.finish(Report.Outcome.DIVERGED, prefix + "a finite gradient", out);
                } else {
                    String reason = round.counted() == 0
                            ? "in round " + round.number() + ", " + lastFailure.reason()
                            : prefix + "an answer: " + lastFailure.reason();
                    hub.finish(lastFailure.outcome(), reason, out);
                }
            }
        }
    }

    private void close(Outbox out) {
        statistics.measure(
                Arrays.stream(state.asked).filter(i -> !round.waiting().get(i)));
        try {
            state.apply(state.count(IntStream.range(0, plan.n())
                    .filter(i -> !round.reachable().get(i))
                    .toArray()));
        } catch (NonFiniteException e) {
            diverged(e, out);
            return;
        }
        uplinks.attendance.report(round.number(), round::absenceReason, out);
        closedRounds = Math.max(0, round.number() + 1);
        hub.checkpointer().logRound(closedRounds, checkpoints::entry, this::save, out);
        reportClosed(out);
        if (round.number() < 0) {
            hub.checkpointer().ifDue(closedRounds, this::save, out);
            open(out);
        } else {
            continueRun(out);
        }
    }

    private void reportClosed(Outbox out) {
        Row counts = counts(out);
        out.report(new Report.RoundClosed(
                round.number(),
                statistics.participants(),
                statistics.responders(),
                counts.upBits(),
                counts.downBits(),
                counts.gossipBits()));
    }

    /** The run's current counters. */
    public Row counts(Outbox out) {
        int active = policy.isAsynchronous() ? round.open().cardinality() : statistics.participants();
        int responders = (int) Arrays.stream(statistics.responders()).distinct().count();
        return uplinks.counts(active, responders, statistics.stalenessMax(), out);
    }

    private void diverged(NonFiniteException e, Outbox out) {
        hub.finish(Report.Outcome.DIVERGED, "in round " + round.number() + " " + e.getMessage(), out);
    }
}
