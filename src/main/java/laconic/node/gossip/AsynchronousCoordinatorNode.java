package laconic.node.gossip;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.node.AdaptiveTimeout;
import laconic.node.Column;
import laconic.node.Epoch;
import laconic.node.Hub;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Schedule;
import laconic.node.Timer;
import laconic.topology.MixingMatrix;

/**
 * The coordinator of a gossip run without a global round: it starts, observes and stops. A round is n steps of whatever peers
 * took them. It looks at the mean of the models that peers have reported newest, which are of different moments; nobody waits for
 * it, also where a peer has to measure that mean.
 *
 * <p>Where a criterion seems met it lets all peers rest. They take no further step and complete the exchanges that have begun;
 * when both ends of every edge have taken as many, each flow has been taken twice, with opposite signs. That state is looked at,
 * and ends the run if the criterion is met there too.
 */
public final class AsynchronousCoordinatorNode extends Coordinator {

    /** More than it asks between two states that it keeps. */
    private static final long ASKED_MAX = 1L << Integer.SIZE;

    private final Message.Progress[] told;
    private final AdaptiveTimeout[] timeout;
    /** The epoch in which each peer's process began. */
    private final long[] began;

    /** Those that a coordinator which has returned knows nothing of yet. */
    private final BitSet unheard = new BitSet();

    private long looked;
    /** Who was live then. Peers that leave at the same time are not heard of at once, so that those of the look before count. */
    private BitSet before = (BitSet) last.clone();

    private long asked;
    /** From this number on all have been asked the same, with the same peers lost. */
    private long since;

    private boolean resting;
    private boolean restored;

    /** @param starts x_i at the start, shape (n, d) */
    public AsynchronousCoordinatorNode(
            Plan plan, Schedule schedule, GossipMethod method, MixingMatrix mixing, double[][] starts) {
        super(plan, schedule, method, mixing, starts);
        began = new long[plan.n()];
        told = new Message.Progress[plan.n()];
        timeout = new AdaptiveTimeout[plan.n()];
        for (int i = 0; i < plan.n(); i++) {
            timeout[i] = new AdaptiveTimeout(plan.retry());
            told[i] = new Message.Progress(statuses[i], 0, false, 0, new long[mixing.neighbours(i).length]);
        }
    }

    private SavedState state() {
        StateWriter out = new StateWriter().count(looked).count(asked);
        epoch.save(out);
        save(out.numbers(began));
        return out.saved();
    }

    @Override
    public SavedState save() {
        return state();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        looked = in.count();
        asked = in.count() + ASKED_MAX;
        Epoch kept = Epoch.load(in, plan.n());
        epoch = hub.losesRounds() ? kept.anew() : kept;
        in.numbers(began);
        load(in, looked);
        in.end();
        unheard.set(0, plan.n());
        restored = true;
    }

    @Override
    public void onStart(Outbox out) {
        Row counts = counts(present(), out);
        if (!restored) {
            hub.evaluateConcurrently(0, counts, witnesses(), out);
        }
        if (restored || hub.isEvaluating() || hub.continues(0, counts, witnesses(), out)) {
            hub.checkpointIfStrict(
                    looked, this::state, out); // A successor must not ask in numbers that peers have heard.
            grantAll(out);
            out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, 0));
        }
    }

    /** Steps that it has heard of. */
    private long steps() {
        long steps = 0;
        for (Message.PeerStatus each : statuses) {
            steps += each.tick();
        }
        return steps;
    }

    @Override
    long round() {
        return looked;
    }

    @Override
    void hears(int from, Message message, Outbox out) {
        if (message instanceof Message.Progress progress) {
            progress(from, progress, out);
        } else if (Hub.isAnswer(message)) {
            seen(from, message, out);
        } else {
            throw new IllegalStateException("a coordinator does not expect " + message);
        }
    }

    /** A peer has looked at the model, or cannot. */
    private void seen(int peer, Message answer, Outbox out) {
        boolean met = hub.onAnswer(peer, answer, witnesses(), out);
        if (resting) {
            settle(out);
        } else if (met) {
            rest(out);
        }
    }

    private void progress(int peer, Message.Progress progress, Outbox out) {
        boolean ofProcess = Arrays.stream(progress.exchanges()).allMatch(each -> each >>> Integer.SIZE >= began[peer]);
        if (!ofProcess || !reachable.get(peer) || !progress.after(told[peer])) {
            return;
        }
        told[peer] = progress;
        statuses[peer] = progress.status();
        unheard.clear(peer);
        timeout[peer].answeredInTime(out.nanos());
        if (lost.get(peer)) {
            lost.clear(peer);
            out.report(new Report.Incident(Report.Incident.Kind.PEER_RETURNED, peer, looked, "it has reported"));
            grantAll(out);
        }
        if (!resting) {
            look(out);
        }
        if (resting) {
            settle(out);
        } else {
            grant(peer, out);
        }
    }

    /** Looks at the run if its next look is due. */
    private void look(Outbox out) {
        long rounds = steps() / plan.n();
        long due = hub.nextEvaluation(looked);
        if (due > rounds || unheard.intersects(live())) {
            return;
        }
        for (long next = hub.nextEvaluation(due); next > due && next <= rounds; next = hub.nextEvaluation(due)) {
            due = next;
        }
        looked = due;
        last = before;
        before = live();
        Row counts = counts(out);
        out.report(new Report.RoundClosed(looked - 1, plan.n(), live().stream().toArray(), 0, 0, gossipBits()));
        boolean met = hub.seemsMet(looked, counts, out);
        hub.checkpointIfStrict(looked, this::state, out);
        if (met || hub.isCheckpointDue(looked) && lost.isEmpty()) {
            rest(out);
        } else {
            hub.evaluateConcurrently(looked, counts, witnesses(), out);
        }
    }

    private void rest(Outbox out) {
        resting = true;
        grantAll(out);
    }

    private Row counts(Outbox out) {
        int lag = Arrays.stream(told).mapToInt(Message.Progress::lagMax).max().orElse(0);
        return counts(present(), out).set(Column.STALENESS_MAX, lag);
    }

    /** Goes on, or ends the run, where all live peers rest and the two ends of every edge have taken as many exchanges. */
    private void settle(Outbox out) {
        BitSet live = live();
        boolean rests = !live.isEmpty() && live.stream().allMatch(i -> rests(i, live));
        if (hub.isEvaluating() || hub.finished() || !rests && !hub.ends()) {
            return;
        }
        if (hub.continues(looked, counts(out), witnesses(), out)) {
            if (lost.isEmpty()) {
                hub.checkpointPeriodically(looked, this::state, out);
            }
            resting = false;
            grantAll(out);
        }
    }

    private boolean rests(int i, BitSet live) {
        int[] neighbours = mixing.neighbours(i);
        for (int e = 0; e < neighbours.length; e++) {
            int back = Arrays.binarySearch(mixing.neighbours(neighbours[e]), i);
            if (live.get(neighbours[e])
                    && told[i].exchanges()[e] != told[neighbours[e]].exchanges()[back]) {
                return false;
            }
        }
        return told[i].rests() && told[i].heard() >= since;
    }

    /** A new process begins in an epoch of its own. Nobody waits for it, or for who is cut off, until it has reported. */
    @Override
    void goOn(Outbox out) {
        for (int i = 0; i < plan.n(); i++) {
            if (newest[i] != epoch.processes()[i]) {
                epoch = new Epoch(epoch.number() + 1, 0, 1, newest.clone(), new BitSet());
                began[i] = epoch.number();
            }
        }
        hub.onPeers(witnesses(), out);
        hub.checkpointIfStrict(looked, this::state, out);
        grantAll(out);
        if (resting) {
            settle(out);
        }
    }

    @Override
    void end(Outbox out) {
        looked = Math.max(looked, (steps() + plan.n() - 1) / plan.n());
        resting = true;
        settle(out);
    }

    private void grantAll(Outbox out) {
        since = asked + 1;
        reachable.stream().forEach(i -> grant(i, out));
    }

    private void grant(int peer, Outbox out) {
        timeout[peer].ask(out.nanos());
        ask(peer, out);
    }

    /**
     * Asks a peer to report after its share, at its pace so far, of the steps that are left until the next look; at once where it
     * was lost; or to rest.
     */
    private void ask(int peer, Outbox out) {
        long done = statuses[peer].tick();
        double left = (double) hub.nextEvaluation(looked) * plan.n() - steps();
        double pace = Math.min((double) done / Math.max(1, steps()), 2.0 / plan.n());
        long share = lost.get(peer) ? 0 : (long) Math.max(1, left * pace);
        Epoch own = began[peer] == 0
                ? Epoch.first(plan.n())
                : new Epoch((int) began[peer], 0, 1, epoch.processes(), new BitSet());
        Message.Grant grant = new Message.Grant(done + share, own, (BitSet) lost.clone());
        out.send(peer, new Message.Ask(++asked, resting, grant));
    }

    @Override
    void askAgain(Timer timer, Outbox out) {
        long now = out.nanos();
        if (reachable.stream().anyMatch(i -> timeout[i].isOver(now))) { // Peers answer with their models.
            reachable.stream().forEach(i -> {
                timeout[i].askAgain(now);
                ask(i, out);
            });
        }
        out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, 0));
    }
}
