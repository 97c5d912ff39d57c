package laconic.node.gossip;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.method.topology.Mixing;
import laconic.node.AdaptiveTimeout;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.evaluation.Hub;
import laconic.node.evaluation.Schedule;

/**
 * Starts, evaluates and stops a synchronous gossip run: grants the peers some ticks, waits for all their reports, and grants the next
 * ticks.
 *
 * <p>It also decides which peers take part. Nobody waits for a peer once it is lost. When all live peers have paused at the granted tick,
 * the next {@link Epoch} begins with the reachable peers. If a peer waits for that, an {@link EarlyPause} ends a long grant.
 */
public final class CoordinatorNode extends Coordinator {

    /** The policy for a graph that lost peers have partitioned. */
    public enum Divided {
        /** The largest part continues, and the others wait. In a tie, the part with the lowest peer number continues. */
        STOP_MINORITY,
        /** All parts continue independently until they are reconnected. */
        CONTINUE
    }

    private static final long GRANT_TICKS_MAX = 256;

    /** A peer that could return waits so long for the grant's end. */
    private static final long RETURN_PATIENCE_NANOS = 2_000_000_000L;

    /** A leaving peer's last model, or the answer to a halt, counts as lost after so many of the plan's time-outs. */
    private static final int ANSWER_TIMEOUTS = 16;

    private final Divided divided;
    private final BitSet paused = new BitSet();

    /** The peers that have reported since the last grant. */
    private final BitSet heard = new BitSet();

    /** The reasons of leaving peers whose last status is still on its way. With a token a small message overtakes a model. */
    private final Map<Integer, String> leaving = new HashMap<>();

    private long granted;
    private AdaptiveTimeout timeout;
    private boolean restored;
    private boolean restoredPaused;

    /** When the grant began, or the peers last changed. */
    private long changedNanos;

    /** Null unless the peers are halted. Only a new epoch lets them go on. */
    private EarlyPause early;

    /**
     * @param mixing the mixing weights of the whole graph
     * @param starts x_i at tick 0, shape (n, d)
     */
    public CoordinatorNode(
            Plan plan, Schedule schedule, GossipMethod method, Mixing mixing, Divided divided, double[][] starts) {
        super(plan, schedule, method, mixing, starts, null);
        this.divided = divided;
    }

    /** For invariant checks. */
    public Epoch epoch() {
        return epoch;
    }

    /** @param allPaused whether the live peers have paused at the granted tick; otherwise they still need that grant */
    private SavedState state(boolean allPaused) {
        StateWriter out = new StateWriter().count(granted).flag(allPaused);
        epoch.save(out);
        save(out);
        return out.saved();
    }

    @Override
    public SavedState save() {
        return state(true);
    }

    /** The peers store the models. They will return at this tick. */
    @Override
    public boolean keepModel(long rounds, Outbox out) {
        hub.checkpointer().ifStrict(granted, () -> state(false), out);
        return false;
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        if (!entries.isEmpty()) {
            throw new DecodeException("a coordinator keeps whole states, and no entries");
        }
        StateReader in = new StateReader(snapshot);
        granted = in.count();
        restoredPaused = in.flag();
        Epoch stored = Epoch.load(in, plan.n());
        epoch = hub.checkpointer().losesRounds() ? stored.withFirstProcesses() : stored;
        load(in, granted);
        in.end();
        restored = true;
    }

    @Override
    public void onStart(Outbox out) {
        if (restored && restoredPaused) {
            nextGrant(out);
        } else if (restored) {
            begin(out);
        } else {
            evaluate(out);
        }
    }

    /** Evaluates the paused peers' mean model, and grants the next ticks unless the run ends. */
    private void evaluate(Outbox out) {
        BitSet present = present();
        last = present;
        if (hub.continues(granted, counts(present, out), evaluators(), out)) {
            if (present.cardinality() == plan.n()) {
                hub.checkpointer().ifDue(granted, () -> state(true), out); // An absent peer's state cannot be saved.
            }
            renewEpoch(out);
            hub.checkpointer().ifStrict(granted, () -> state(true), out);
            nextGrant(out);
        }
    }

    private void nextGrant(Outbox out) {
        granted = Math.min(hub.nextEvaluation(granted), granted + GRANT_TICKS_MAX);
        begin(out);
    }

    private void begin(Outbox out) {
        paused.clear();
        heard.clear();
        leaving.clear();
        changedNanos = out.nanos();
        grantAnew(out);
        out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, granted));
    }

    private void grantAnew(Outbox out) {
        timeout = new AdaptiveTimeout(plan.retry().startingAtMin());
        timeout.onRequest(out.nanos());
        grant(out);
    }

    private void grant(Outbox out) {
        Message.Grant grant = new Message.Grant(granted, epoch, (BitSet) lost.clone());
        BitSet live = live();
        live.andNot(paused);
        live.stream().forEach(i -> out.send(i, grant));
        if (early != null) {
            live().stream().forEach(i -> out.send(i, new Message.Halt(epoch.number(), early.tick())));
        }
    }

    private void halt(Outbox out) {
        long reached = live().stream().mapToLong(i -> statuses[i].tick()).max().orElseThrow();
        long earliest = Math.min(granted, Math.max(reached, epoch.tick()) + 1);
        early = new EarlyPause(earliest, out.nanos() + ANSWER_TIMEOUTS * plan.timeoutNanos());
        grantAnew(out);
    }

    private boolean areTraining() {
        return !hub.isEvaluating() && !hub.isEnding() && !hub.finished() && !live().isEmpty();
    }

    private void onHalted(int peer, Message.Halted halted, Outbox out) {
        if (halted.epoch() == epoch.number() && live().get(peer) && areTraining()) {
            if (early == null) {
                halt(out);
            }
            early.onAnswer(peer, halted.tick());
            followHalt(out);
        }
    }

    private void followHalt(Outbox out) {
        if (early == null || !areTraining() || !early.agree(live(), granted, out.nanos())) {
            return;
        }
        if (early.tick() != granted) {
            granted = early.tick();
            paused.clear();
            out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, granted));
        }
        grantAnew(out);
    }

    /** The peers that an epoch would have if it began now. */
    private BitSet nextMembers() {
        BitSet members = reachable;
        if (divided == Divided.STOP_MINORITY) {
            members = new BitSet();
            for (BitSet part : mixing.parts(reachable)) {
                members = part.cardinality() > members.cardinality() ? part : members;
            }
        }
        return members;
    }

    private boolean isAbsent(int i) {
        return lost.get(i) || newest[i] != epoch.processes()[i];
    }

    /** Begins a new epoch at the tick where the live peers have paused, if the membership has changed. */
    private void renewEpoch(Outbox out) {
        BitSet members = nextMembers();
        long[] processes = new long[plan.n()];
        BitSet returning = new BitSet();
        for (int i = 0; i < processes.length; i++) {
            processes[i] = members.get(i) ? newest[i] : Epoch.NONE;
            returning.set(i, members.get(i) && isAbsent(i));
        }
        if (members.isEmpty() || early == null && lost.isEmpty() && Arrays.equals(processes, epoch.processes())) {
            return;
        }
        early = null;
        beginEpoch(granted, processes, returning, out);
    }

    @Override
    long round() {
        return granted;
    }

    @Override
    void onPeerMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.PeerStatus status) {
            heard.set(from);
            onStatus(from, status, out);
            letLeave(from, out);
        } else if (message instanceof Message.Halted halted) {
            onHalted(from, halted, out);
        } else if (Hub.isAnswer(message)) {
            if (hub.onAnswer(from, message, evaluators(), out)) {
                evaluate(out);
            }
        } else {
            throw new IllegalStateException("a coordinator does not expect " + message);
        }
    }

    @Override
    void onPeerLeft(int peer, String why, Outbox out) {
        if (heard.get(peer) || !live().get(peer)) {
            super.onPeerLeft(peer, why, out);
        } else if (leaving.put(peer, why) == null) {
            out.wakeAfter(ANSWER_TIMEOUTS * plan.timeoutNanos(), new Timer(Timer.Cause.WORKING, peer));
        }
    }

    private void letLeave(int peer, Outbox out) {
        if (leaving.containsKey(peer) && !hub.finished()) {
            super.onPeerLeft(peer, leaving.remove(peer), out);
        }
    }

    private void onStatus(int peer, Message.PeerStatus status, Outbox out) {
        boolean isLeaving = status.tick() < granted && status.tick() > statuses[peer].tick();
        if (status.tick() != granted && !isLeaving || paused.get(peer) || !live().get(peer)) {
            return;
        }
        statuses[peer] = status;
        if (!isLeaving) {
            paused.set(peer);
            closeIfComplete(out);
        }
    }

    private void closeIfComplete(Outbox out) {
        BitSet live = live();
        if (hub.isEvaluating() || live.isEmpty() || !live.equals(paused)) {
            return;
        }
        out.report(new Report.RoundClosed(granted - 1, plan.n(), live.stream().toArray(), 0, 0, gossipBits()));
        evaluate(out);
    }

    /** Releases the live peers from waiting for lost ones. If no peer is live, a new epoch begins as soon as one is reachable. */
    @Override
    void onMembershipChange(Outbox out) {
        paused.andNot(lost);
        changedNanos = out.nanos();
        hub.onPeers(evaluators(), out);
        if (live().isEmpty()) {
            renewEpoch(out);
            if (!live().isEmpty()) {
                hub.checkpointer().ifStrict(granted, () -> state(false), out);
                begin(out);
            }
        } else {
            grant(out);
            closeIfComplete(out);
        }
    }

    @Override
    void end(Outbox out) {
        granted = Arrays.stream(statuses)
                .mapToLong(Message.PeerStatus::tick)
                .max()
                .orElseThrow();
        evaluate(out);
    }

    @Override
    void retry(Timer timer, Outbox out) {
        if (timer.cause() == Timer.Cause.WORKING) {
            letLeave((int) timer.number(), out);
        } else if (timer.number() == granted) {
            if (timeout.isExpired(out.nanos())) { // A paused peer replies with its model.
                timeout.onRetry(out.nanos());
                grant(out);
            }
            out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, granted));
            if (early == null && isReturnOverdue(out.nanos())) {
                halt(out);
            }
            followHalt(out);
        }
    }

    private boolean isReturnOverdue(long nanos) {
        return nanos - changedNanos >= RETURN_PATIENCE_NANOS
                && areTraining()
                && live().cardinality() < plan.n()
                && nextMembers().stream().anyMatch(this::isAbsent);
    }
}
