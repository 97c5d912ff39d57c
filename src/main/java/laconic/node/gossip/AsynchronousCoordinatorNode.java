package laconic.node.gossip;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.method.topology.MixingMatrix;
import laconic.node.AdaptiveTimeout;
import laconic.node.Column;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.evaluation.Hub;
import laconic.node.evaluation.Schedule;

/**
 * Starts, evaluates and stops an asynchronous gossip run, in which each peer steps at its own pace. A round is n steps, by any peers.
 * Evaluation uses the mean of the latest reported models, which are from different moments. No peer waits for an evaluation, even if a peer
 * computes it.
 *
 * <p>When a stop criterion seems met, all peers pause: they take no further step and complete their open exchanges. Once both ends of every
 * edge count the same exchanges, each flow has been applied twice, with opposite signs. The run ends if this state meets the criterion too.
 */
public final class AsynchronousCoordinatorNode extends Coordinator {

    /** Exceeds the number of requests between two checkpoints. A restored coordinator skips this many request numbers. */
    private static final long REQUESTS_MAX = 1L << Integer.SIZE;

    private final Message.Progress[] reported;
    private final AdaptiveTimeout[] timeout;
    /** The epoch in which each peer's process began. */
    private final long[] began;

    /** The peers that have not reported since this coordinator was restored. */
    private final BitSet unreported = new BitSet();

    private long evaluatedRound;
    /** The live peers at the last evaluation. Simultaneous departures arrive one by one, so {@link #last} lags by one evaluation. */
    private BitSet liveAtEvaluation = (BitSet) last.clone();

    private long requestNumber;
    /** From this request number on, all peers got the same instruction and the same set of lost peers. */
    private long since;

    private boolean pausing;
    private boolean restored;

    /** @param starts x_i at the start, shape (n, d) */
    public AsynchronousCoordinatorNode(
            Plan plan, Schedule schedule, GossipMethod method, MixingMatrix mixing, double[][] starts) {
        super(plan, schedule, method, mixing, starts, null);
        began = new long[plan.n()];
        reported = new Message.Progress[plan.n()];
        timeout = new AdaptiveTimeout[plan.n()];
        for (int i = 0; i < plan.n(); i++) {
            timeout[i] = new AdaptiveTimeout(plan.retry());
            reported[i] = new Message.Progress(statuses[i], 0, false, 0, new long[mixing.neighbours(i).length]);
        }
    }

    @Override
    public SavedState save() {
        StateWriter out = new StateWriter().count(evaluatedRound).count(requestNumber);
        epoch.save(out);
        save(out.numbers(began));
        return out.saved();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        evaluatedRound = in.count();
        requestNumber = in.count() + REQUESTS_MAX;
        Epoch stored = Epoch.load(in, plan.n());
        epoch = hub.checkpointer().losesRounds() ? stored.withFirstProcesses() : stored;
        in.numbers(began);
        load(in, evaluatedRound);
        in.end();
        unreported.set(0, plan.n());
        restored = true;
    }

    @Override
    public void onStart(Outbox out) {
        Row counts = counts(present(), out);
        if (!restored) {
            hub.evaluateConcurrently(0, counts, evaluators(), out);
        }
        if (restored || hub.isEvaluating() || hub.continues(0, counts, evaluators(), out)) {
            // A successor must not reuse request numbers that peers have received.
            hub.checkpointer().ifStrict(evaluatedRound, this::save, out);
            grantAll(out);
            out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, 0));
        }
    }

    /** The reported steps of all peers together. */
    private long steps() {
        return Arrays.stream(statuses).mapToLong(Message.PeerStatus::tick).sum();
    }

    @Override
    long round() {
        return evaluatedRound;
    }

    @Override
    void onPeerMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.Progress progress) {
            progress(from, progress, out);
        } else if (Hub.isAnswer(message)) {
            onEvaluationAnswer(from, message, out);
        } else {
            throw new IllegalStateException("a coordinator does not expect " + message);
        }
    }

    private void onEvaluationAnswer(int peer, Message answer, Outbox out) {
        boolean met = hub.onAnswer(peer, answer, evaluators(), out);
        if (pausing) {
            settle(out);
        } else if (met) {
            pauseAll(out);
        }
    }

    private void progress(int peer, Message.Progress progress, Outbox out) {
        boolean ofProcess = Arrays.stream(progress.exchanges()).allMatch(each -> each >>> Integer.SIZE >= began[peer]);
        if (!ofProcess || !reachable.get(peer) || !progress.isAtLeastAsNewAs(reported[peer])) {
            return;
        }
        reported[peer] = progress;
        statuses[peer] = progress.status();
        unreported.clear(peer);
        timeout[peer].onDependentReply(out.nanos());
        if (lost.get(peer)) {
            lost.clear(peer);
            out.report(
                    new Report.Incident(Report.Incident.Kind.PEER_RETURNED, peer, evaluatedRound, "it has reported"));
            grantAll(out);
        }
        if (!pausing) {
            evaluateIfDue(out);
        }
        if (pausing) {
            settle(out);
        } else {
            grant(peer, out);
        }
    }

    private void evaluateIfDue(Outbox out) {
        long rounds = steps() / plan.n();
        long due = hub.nextEvaluation(evaluatedRound);
        if (due > rounds || unreported.intersects(live())) {
            return;
        }
        for (long next = hub.nextEvaluation(due); next > due && next <= rounds; next = hub.nextEvaluation(due)) {
            due = next;
        }
        evaluatedRound = due;
        last = liveAtEvaluation;
        liveAtEvaluation = live();
        Row counts = counts(out);
        out.report(new Report.RoundClosed(
                evaluatedRound - 1, plan.n(), live().stream().toArray(), 0, 0, gossipBits()));
        boolean met = hub.seemsMet(evaluatedRound, counts, out);
        hub.checkpointer().ifStrict(evaluatedRound, this::save, out);
        if (met || hub.checkpointer().isDue(evaluatedRound) && lost.isEmpty()) {
            pauseAll(out);
        } else {
            hub.evaluateConcurrently(evaluatedRound, counts, evaluators(), out);
        }
    }

    private void pauseAll(Outbox out) {
        pausing = true;
        grantAll(out);
    }

    private Row counts(Outbox out) {
        int lag =
                Arrays.stream(reported).mapToInt(Message.Progress::lagMax).max().orElse(0);
        return counts(present(), out).set(Column.STALENESS_MAX, lag);
    }

    /** Continues or ends the run once all live peers have paused and both ends of every edge count the same exchanges. */
    private void settle(Outbox out) {
        BitSet live = live();
        boolean isPaused = !live.isEmpty() && live.stream().allMatch(i -> isPaused(i, live));
        if (hub.isEvaluating() || hub.finished() || !isPaused && !hub.isEnding()) {
            return;
        }
        if (hub.continues(evaluatedRound, counts(out), evaluators(), out)) {
            if (lost.isEmpty()) {
                hub.checkpointer().ifDue(evaluatedRound, this::save, out);
            }
            pausing = false;
            grantAll(out);
        }
    }

    private boolean isPaused(int i, BitSet live) {
        int[] neighbours = mixing.neighbours(i);
        for (int e = 0; e < neighbours.length; e++) {
            int back = Arrays.binarySearch(mixing.neighbours(neighbours[e]), i);
            if (live.get(neighbours[e])
                    && reported[i].exchanges()[e] != reported[neighbours[e]].exchanges()[back]) {
                return false;
            }
        }
        return reported[i].paused() && reported[i].lastAskNumber() >= since;
    }

    /** Gives each new process its own epoch. Nobody waits for a new or unreachable peer until that peer has reported. */
    @Override
    void onMembershipChange(Outbox out) {
        for (int i = 0; i < plan.n(); i++) {
            if (newest[i] != epoch.processes()[i]) {
                epoch = new Epoch(epoch.number() + 1, 0, 1, newest.clone(), new BitSet());
                began[i] = epoch.number();
            }
        }
        hub.onPeers(evaluators(), out);
        hub.checkpointer().ifStrict(evaluatedRound, this::save, out);
        grantAll(out);
        if (pausing) {
            settle(out);
        }
    }

    @Override
    void end(Outbox out) {
        evaluatedRound = Math.max(evaluatedRound, (steps() + plan.n() - 1) / plan.n());
        pausing = true;
        settle(out);
    }

    private void grantAll(Outbox out) {
        since = requestNumber + 1;
        reachable.stream().forEach(i -> grant(i, out));
    }

    private void grant(int peer, Outbox out) {
        timeout[peer].onRequest(out.nanos());
        ask(peer, out);
    }

    /** Asks a peer to pause, to report at once if it is lost, or to report after its pace-based share of the steps until evaluation. */
    private void ask(int peer, Outbox out) {
        long done = statuses[peer].tick();
        double left = (double) hub.nextEvaluation(evaluatedRound) * plan.n() - steps();
        double pace = Math.min((double) done / Math.max(1, steps()), 2.0 / plan.n());
        long share = lost.get(peer) ? 0 : (long) Math.max(1, left * pace);
        Epoch own = began[peer] == 0
                ? Epoch.first(plan.n())
                : new Epoch((int) began[peer], 0, 1, epoch.processes(), new BitSet());
        Message.Grant grant = new Message.Grant(done + share, own, (BitSet) lost.clone());
        out.send(peer, new Message.Ask(++requestNumber, pausing, grant));
    }

    @Override
    void retry(Timer timer, Outbox out) {
        long now = out.nanos();
        if (reachable.stream().anyMatch(i -> timeout[i].isExpired(now))) { // Peers answer with their models.
            reachable.stream().forEach(i -> {
                timeout[i].onRetry(now);
                ask(i, out);
            });
        }
        out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, 0));
    }
}
