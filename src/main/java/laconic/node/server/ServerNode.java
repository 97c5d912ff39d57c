package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.compress.NonFiniteException;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.StateVector;
import laconic.method.RangedMethod;
import laconic.method.Responders;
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
 */
public final class ServerNode implements Node {

    private final Plan plan;
    private final RoundPolicy policy;
    private final ServerStreams ends;
    private final ServerMethod.ServerHalf half;
    private final Uplinks uplinks;
    private final Hub hub;
    private final Round round;
    private final boolean restarted;

    private final RoundHistory history;
    private final boolean ranged;

    /** Whether the method has opened the next round under an earlier server. Some methods take their step then. */
    private boolean wasOpened;

    private int[] asked = {};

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
        ends = new ServerStreams(plan, method.streams(), scratch);
        half = method.server(ends);
        uplinks = new Uplinks(plan, ends, term);

        ranged = method instanceof RangedMethod;

        round = new Round(plan.n(), method.firstRound() - 1);
        restarted = term > 0;
        history = new RoundHistory(plan.n(), round.number());
        hub = new Hub(plan, schedule, new SharedModel(method, half, policy, round, uplinks), this::absent);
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
        return half.model();
    }

    /** The current model in ranges, without a copy. */
    public Ranges ranges() {
        return half.ranges();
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
        ends.adopt(replicas);
        IntStream.range(0, plan.n()).forEach(i -> uplinks.link(i).assumeCurrent());
        round.restore(Math.max(round.number(), next - 1), new BitSet());
    }

    /** The method's private vectors, such as the residual. They are not copies. */
    public List<StateVector> vectors() {
        return ends.vectors();
    }

    /** The reachable workers whose answers the open round lacks. */
    public IntStream awaited() {
        return round.waiting().stream().filter(round.reachable()::get);
    }

    /** The server's copy of stream {@code s} that {@code worker} shares, for invariant checks. */
    public Replica shared(int s, int worker) {
        return ends.shared(s, worker);
    }

    /** The round in which the workers have left is open. A longer run asks for that round again. */
    @Override
    public boolean keepModel(long rounds, Outbox out) {
        return rounds == closedRounds
                && !policy.isAsynchronous()
                && hub.checkpointer().atEnd(rounds, () -> stateAfter(round.next() - 1), out);
    }

    /** The state between two rounds. */
    @Override
    public SavedState save() {
        return stateAfter(round.number());
    }

    private SavedState stateAfter(long last) {
        StateWriter out = new StateWriter().borrowing(ranged).number(last);
        history.save(out);
        hub.save(out);
        uplinks.save(out);
        ends.save(out);
        if (wasOpened || last < round.number()) {
            out.flag(true);
        }
        return out.saved();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        long last;
        if (in.isBefore(3)) {
            last = loadLegacy(in);
        } else {
            last = in.number();
            history.load(in);
        }
        hub.load(in, last + 1);
        uplinks.load(in);
        ends.load(in);
        wasOpened = in.hasMore() && in.flag();
        in.end();
        BitSet since = new BitSet();
        since.set(0, policy.isAsynchronous() ? plan.n() : 0);
        round.restore(last, since);
        for (SavedState entry : entries) {
            restore(new StateReader(entry));
        }
        if (restarted && hub.checkpointer().losesRounds()) {
            uplinks.renewAll();
        }
        restored = true;
    }

    @Override
    public void recall(List<Row> rows) {
        hub.restoreRows(rows);
    }

    /**
     * Reads the rounds from a checkpoint of a format before 3, and returns the last round's number. That format does not store when each
     * worker last counted, so all workers count as present until then.
     */
    private long loadLegacy(StateReader in) throws DecodeException {
        long last = in.number() - (policy.isAsynchronous() ? 1 : 0);
        history.loadLegacy(in, last, policy.isAsynchronous());
        uplinks.attendance.onRoundClosed(last, IntStream.range(0, plan.n()).toArray(), new int[0]);
        return last;
    }

    /** Replays one round from its log entry, with the uplinks that counted then. */
    private void restore(StateReader entry) throws DecodeException {
        long expected = entry.number();
        boolean first = entry.isBefore(3);
        double median = first && policy.isAsynchronous() ? 0 : entry.real();
        int[] declined = first && policy.isAsynchronous() ? entry.workers(plan.n()) : new int[0];
        int[] lost = first ? new int[0] : entry.workers(plan.n());
        boolean result = !entry.isBefore(4) && entry.flag();
        begin();
        if (round.number() != expected) {
            throw new DecodeException(
                    "a log entry of round " + expected + " where round " + round.number() + " is due");
        }
        for (int i : uplinks.loadAnswers(entry, !result)) {
            round.answer(i, uplinks.counts(i));
        }
        Arrays.stream(declined).filter(i -> !uplinks.counts(i)).forEach(i -> round.answer(i, false));
        Responders weighted = count(lost);
        if (!result) {
            apply(weighted);
        }
        history.medianNanos(median);
        uplinks.loadChanges(entry);
        if (result) {
            ends.loadResult(entry);
        }
        entry.end();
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

    /** The log entry of the round just closed: its uplinks, or their effect on the server's state if that is smaller. */
    private SavedState entry() {
        StateWriter out =
                new StateWriter().borrowing(ranged).number(round.number()).real(history.medianNanos());
        boolean result = ends.resultBytes() < uplinks.bytes(history.answered());
        out.workers(uplinks.attendance.lost()).flag(result);
        uplinks.saveRound(history.answered(), !result, out);
        if (result) {
            ends.saveResult(out);
        }
        return out.saved();
    }

    @Override
    public void onStart(Outbox out) {
        closedRounds = Math.max(0, round.number() + 1);
        if (restored && restarted && history.participants() > 0) {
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
            askAll(round.waiting().stream().filter(i -> history.askedAt(i) < round.number()), true, out);
        } else {
            hub.checkpointer().ifDue(closedRounds, this::save, out);
            open(out);
        }
    }

    /** Begins the next round: samples workers and lets the method write its downlinks. */
    private void begin() {
        round.begin();

        lastFailure = null;
        ends.clearCoins();
        asked = policy.next(round.number(), history.answered(), half);
        if (!wasOpened) {
            half.open(round.number(), asked);
        }
        wasOpened = false;
        round.needsEveryone(half.needsEveryone(round.number()));
        for (int i : asked) {
            uplinks.forget(i);
            history.begin(i, round.number());
            round.ask(i);
        }
    }

    private void open(Outbox out) {
        try {
            begin();
        } catch (NonFiniteException e) {
            diverged(e, out);
            return;
        }
        history.open(out.nanos());
        askAll(Arrays.stream(asked).distinct(), false, out);
        startTimer(out);
    }

    private void ask(int worker, Outbox out) {
        if (mustFetch(worker)) {
            uplinks.callToFetch(worker, round.number(), out);
        } else {
            uplinks.ask(worker, policy.number(round.number(), history.number(worker)), out);
        }
    }

    /** One downlink with a whole slice would need several copies of that slice. */
    private boolean mustFetch(int worker) {
        return policy.fetchesInPlace()
                && round.waiting().get(worker)
                && uplinks.link(worker).lacksMuch(round.number());
    }

    /** A worker in the rounds gets the last of what it lacks by a downlink. */
    private void onRangesRequest(int worker, SliceMessage.RangesRequest request, Outbox out) {
        boolean takesPart = round.reachable().get(worker);
        if (takesPart && !mustFetch(worker)) {
            return;
        }
        uplinks.link(worker).onRangesRequest(request);
        if (takesPart && !mustFetch(worker)) {
            ask(worker, out);
        } else {
            uplinks.sendRanges(worker, nextRound(), request, out);
        }
    }

    /**
     * Sends downlinks to workers whose answers are missing. A worker that still computes an earlier round is left out, so that a slow
     * worker does not work through a queue of closed rounds. It gets its downlink when it answers, or after a time-out.
     *
     * @param again whether to include such workers
     */
    private void askAll(IntStream workers, boolean again, Outbox out) {
        workers.filter(round.reachable()::get)
                .filter(i -> again || !uplinks.link(i).replyOutstanding(out.nanos()))
                .forEach(i -> ask(i, out));
    }

    /** Starts the timer of the round's deadline. Without a deadline, one timer for all rounds triggers retries. */
    private void startTimer(Outbox out) {
        long deadline = policy.deadline(round, history.medianNanos());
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
            if (retry && policy.deadline(round, history.medianNanos()) == RoundPolicy.NEVER) {
                startTimer(out);
            }
            return;
        }
        if (!retry && policy.verdict(round, true) == RoundPolicy.Verdict.CLOSE) {
            close(out);
            return;
        }
        retryOverdue(out);
        startTimer(out);
    }

    /** Resends the downlink to workers whose time-out has expired. Their downlink or uplink may be lost. */
    private void retryOverdue(Outbox out) {
        BitSet late = round.waiting().stream()
                .filter(i -> !uplinks.link(i).replyOutstanding(out.nanos()))
                .collect(BitSet::new, BitSet::set, BitSet::or);
        // While reachable workers compute in time, the round does not wait for the unreachable ones.
        if (late.intersects(round.reachable())
                || !late.isEmpty() && awaited().findAny().isEmpty()) {
            String detail = round.counted() + " of " + round.open().cardinality() + " uplinks";
            if (awaited().noneMatch(this::mustFetch)) {
                out.report(new Report.Incident(Report.Incident.Kind.ASKED_AGAIN, plan.hub(), round.number(), detail));
            }
            askAll(late.stream(), true, out);
        }
    }

    /** The time-out is four times the slowest recent round, which may be minutes. */
    @Override
    public void onNewRelay(Outbox out) {
        if (!hub.finished() && !hub.isEvaluating() && asked.length > 0) {
            askAll(round.waiting().stream(), true, out);
        }
    }

    @Override
    public void onPeers(BitSet nowReachable, Outbox out) {
        BitSet back = round.updateReachable(nowReachable);
        back.and(round.waiting());
        endIfOthersLeft(out);
        hub.onPeers(round.evaluators(), out);
        if (!hub.finished() && asked.length > 0) {
            back.stream().forEach(i -> ask(i, out));
            closeIfOver(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (hub.finished()) {
            return;
        }
        if (message instanceof Message.Uplink uplink) {
            onUplink(from, uplink, out);
        } else if (message instanceof Message.Updated updated) {
            if (uplinks.link(from).updated(updated) && round.waiting().get(from) && !hub.isEvaluating()) {
                ask(from, out);
            }
        } else if (message instanceof Message.Heartbeat working) {
            uplinks.link(from).onHeartbeat(working, out.nanos());
            hub.onHeartbeat(from, working, out);
        } else if (message instanceof Message.NodeFailure failure) {
            if (failure.outcome() == Report.Outcome.STOPPED) {
                onLeave(from, failure.reason(), out);
            } else {
                lastFailure = failure;
            }
        } else if (message instanceof Message.Join join) {
            join(from, join, out);
        } else if (message instanceof SliceMessage.RangesRequest request) {
            onRangesRequest(from, request, out);
        } else if (Hub.isAnswer(message)) {
            if (hub.onAnswer(from, message, round.evaluators(), out)) {
                continueRun(out);
                closeIfOver(out);
            }
        } else {
            throw new IllegalStateException("a server does not expect " + message);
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
                ask(worker, out);
            }
        }
    }

    private void onUplink(int worker, Message.Uplink uplink, Outbox out) {
        if (round.hasLeft(worker) && uplink.increments().isEmpty()) {
            return; // The empty uplink only repeats that the worker has left.
        }
        round.markPresent(worker);
        long expected = policy.number(round.number(), history.number(worker));
        boolean waited = round.waiting().get(worker);
        Uplinks.Verdict verdict = uplinks.accept(worker, uplink, expected, waited, round.number(), out);
        if (verdict == Uplinks.Verdict.TAKEN) {
            round.answer(worker, uplinks.counts(worker));
            history.answer(worker, out.nanos());
            closeIfOver(out);
        } else if (verdict == Uplinks.Verdict.LATE
                && waited
                && uplinks.link(worker).askedRound() < expected) {
            ask(worker, out);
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
                    hub.finish(lastFailure.outcome(), prefix + "an answer: " + lastFailure.reason(), out);
                }
            }
        }
    }

    /** Folds the uplinks that count into the replicas, and returns their weights. {@code away} are the unreachable workers. */
    private Responders count(int[] away) {
        round.close();
        BitSet arrived = (BitSet) round.open().clone();
        arrived.andNot(round.waiting());
        int[] answered = arrived.stream().toArray();
        int[] workers = Arrays.stream(policy.isAsynchronous() ? answered : asked)
                .filter(uplinks::counts)
                .toArray();
        Attendance attendance = uplinks.attendance;
        attendance.onRoundClosed(round.number(), workers, away);
        Responders weighted =
                policy.weigh(workers, attendance.members(), i -> uplinks.link(i).responseRate());
        int participants = answered.length;
        if (!policy.isAsynchronous()) {
            participants = round.open().cardinality();
            round.open().stream().filter(i -> !attendance.isLost(i)).forEach(i -> uplinks.link(i)
                    .recordResponse(uplinks.counts(i)));
            round.dropMissing();
        }
        uplinks.fold(Arrays.stream(workers).distinct().toArray());
        history.close(round.number(), participants, answered, workers);
        return weighted;
    }

    /** Lets the method close the round. */
    private void apply(Responders weighted) {
        ends.beforeClose();
        half.close(round.number(), weighted);
        uplinks.releaseBuffers();
    }

    private void close(Outbox out) {
        history.measure(Arrays.stream(asked).filter(i -> !round.waiting().get(i)));
        try {
            apply(count(IntStream.range(0, plan.n())
                    .filter(i -> !round.reachable().get(i))
                    .toArray()));
        } catch (NonFiniteException e) {
            diverged(e, out);
            return;
        }
        uplinks.attendance.report(round.number(), round::absenceReason, out);
        closedRounds = Math.max(0, round.number() + 1);
        hub.checkpointer().logRound(closedRounds, this::entry, this::save, out);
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
                history.participants(),
                history.responders(),
                counts.upBits(),
                counts.downBits(),
                counts.gossipBits()));
    }

    /** The run's current counters. */
    public Row counts(Outbox out) {
        int active = policy.isAsynchronous() ? round.open().cardinality() : history.participants();
        int responders = (int) Arrays.stream(history.responders()).distinct().count();
        return uplinks.counts(active, responders, history.stalenessMax(), out);
    }

    private void diverged(NonFiniteException e, Outbox out) {
        hub.finish(Report.Outcome.DIVERGED, "in round " + round.number() + " " + e.getMessage(), out);
    }
}
