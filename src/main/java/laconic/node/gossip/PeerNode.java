package laconic.node.gossip;

import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.method.SummedGossip;
import laconic.method.topology.Mixing;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.WorkerDisk;

/**
 * A peer in synchronous gossip: in each tick it trains one step, exchanges increments with its neighbours, and averages with their vectors.
 * It runs a {@link GossipMethod}. A tick ends when its increments have arrived over all its edges. Each edge's flow is then applied once,
 * in the order of neighbours, from both ends' states at that tick. If the graph varies, an edge carries all increments since its last tick,
 * or only the newest if that replaces the state. A pending gradient only makes the peer slow. With a {@link SummedGossip} it holds just one
 * sum of its neighbours' vectors, so copies cannot be verified and a lost model cannot be recovered.
 *
 * <p>The edge to a lost neighbour is suspended: nobody waits for it, and its weight stays with both ends until an {@link Epoch} sets new
 * weights. After a partition a peer still has its model, and exchanges whole vectors x̂. A replacement process has no model: the
 * neighbours' copies of x̂_i are its checkpoint.
 */
public sealed class PeerNode extends Peer<TickingEdge> permits LoopPeerNode {

    private enum Phase {
        /** Not in an epoch, such as a new process. */
        AWAY,
        /** Recovering its vector from the neighbours. */
        RECALLING,
        /** Between two ticks. */
        READY,
        /** Has stepped, and waits for the neighbours' increments. */
        EXCHANGING
    }

    private final Mixing mixing;
    /** Σ_j w_ij x̂_j including j = i, in place of the copies of x̂_j; null unless the method is a {@link SummedGossip}. */
    private final double[] sum;

    private Phase phase;
    private Epoch epoch;
    private long granted;

    /** Whether a {@link Message.Halt} has ended this epoch's grants. */
    private boolean isHalted;

    /**
     * @param mixing the mixing weights of the whole graph
     * @param process {@link Epoch#FIRST}, or for a replacement, which must join, a number above those of all earlier processes
     */
    public PeerNode(GossipMethod method, Plan plan, Mixing mixing, int peer, Gradients data, long process) {
        super(method, plan, peer, TickingEdge.all(method, plan, mixing, peer), retained(method, mixing), data, process);
        this.mixing = mixing;
        phase = lacksModel ? Phase.AWAY : Phase.READY;
        epoch = Epoch.first(plan.n());
        sum = method instanceof SummedGossip ? own.now().clone() : null;
    }

    /** The least number of increments to retain. An edge may be idle for up to two periods, or indefinitely if the graph has no period. */
    private static int retained(GossipMethod method, Mixing mixing) {
        if (mixing.period() < Mixing.ENDLESS) {
            return 2 * mixing.period();
        }
        return method.stream().fold().replaces() ? 1 : Integer.MAX_VALUE;
    }

    /** The peer must be paused between ticks, with no message of an earlier tick in flight. */
    @Override
    public SavedState save() {
        if (phase != Phase.READY) {
            throw new IllegalStateException("peer " + peer + " does not stand");
        }
        StateWriter out = new StateWriter();
        epoch.save(out);
        counts.save(out.count(tick));
        steps.save(out);
        for (TickingEdge edge : edges) {
            edge.save(out);
        }
        if (sum != null) {
            out.vector(sum);
        }
        steps.gradients.source.save(out);
        return out.saved();
    }

    @Override
    public long keepNewestModel() throws WorkerDisk.Failure {
        // The initial model must not replace a checkpoint that this peer could not read.
        if (checkpoints == null || lacksModel || tick == 0 || steps.gradients.source.isCheckpointPinned()) {
            return 0;
        }
        checkpoints.write(tick);
        return tick;
    }

    @Override
    public boolean keepModel(long rounds, Outbox out) {
        return checkpoints != null && !lacksModel && checkpoints.write(tick, out);
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        if (in.isBefore(3) && sum != null) {
            restoreSum(in);
            return;
        }
        epoch = Epoch.load(in, plan.n());
        tick = in.count();
        granted = tick;
        counts.load(in);
        steps.load(in);
        Mixing weights = epoch.mixing(mixing);
        for (TickingEdge edge : edges) {
            edge.enter(epoch, weights);
            edge.load(in, tick);
        }
        if (sum != null) {
            in.vector(sum);
        }
        if (!in.isBefore(3)) {
            steps.gradients.source.load(in);
        }
        in.end();
    }

    /** Reads the state of a {@link SummedGossip} peer in formats before 3, which have neither epochs nor edges. */
    private void restoreSum(StateReader in) throws DecodeException {
        tick = in.count();
        granted = tick;
        counts.load(in);
        steps.load(in);
        in.vector(sum);
        in.end();
        for (TickingEdge edge : edges) {
            edge.pauseAt(tick);
        }
    }

    /** The epoch that this peer is in, for invariant checks; null for a new process that is in none. */
    public Epoch epoch() {
        return phase == Phase.AWAY ? null : epoch;
    }

    /** A neighbour's mixing weight at this tick, for invariant checks; 0 if the edge is suspended. */
    public double weight(int neighbour) {
        TickingEdge edge = edge(neighbour);
        return edge == null ? 0 : edge.weightInForce(tick);
    }

    /** Whether the edge to a neighbour is suspended, for invariant checks. */
    public boolean isSuspended(int neighbour) {
        return edge(neighbour).suspended;
    }

    /** Whether the peer is between two ticks. */
    final boolean isPaused() {
        return phase == Phase.READY && !steps.isWaiting();
    }

    /** Whether the coordinator has let this peer train beyond a tick. */
    final boolean isGrantedBeyond(long last) {
        return granted > last;
    }

    /** Leaves the epoch, and drops the open step. That step's tick counts, because a training loop will still report it. */
    final void withdraw() {
        tick += phase == Phase.EXCHANGING || steps.isWaiting() ? 1 : 0;
        steps.gradients.settle(false);
        phase = Phase.AWAY;
        granted = 0;
    }

    @Override
    public void onStart(Outbox out) {
        if (phase == Phase.AWAY) {
            join(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        switch (message) {
            case Message.Grant grant -> grant(grant, out);
            case Message.Halt halt -> halt(halt, out);
            case Message.Gossip gossip -> {
                TickingEdge edge = edge(from);
                if (edge != null) {
                    gossip(edge, gossip, out);
                }
            }
            case Message.Heartbeat working -> onHeartbeat(from, working, out);
            default -> throw new IllegalStateException("a peer does not expect " + message);
        }
    }

    private void grant(Message.Grant grant, Outbox out) {
        Epoch next = grant.epoch();
        if (next.processes()[peer] != process || next.number() < epoch.number()) {
            return; // The grant is for an earlier process, or outdated.
        }
        if (broken != null) {
            out.send(plan.hub(), broken);
            return;
        }
        if (next.number() > epoch.number()) {
            if (steps.isWaiting()) {
                return; // The open step finishes first; the coordinator repeats the grant.
            }
            isHalted = false;
            granted = grant.tick();
            enter(next, out);
        } else if (isHalted) { // A new coordinator does not know that.
            out.send(plan.hub(), new Message.Halted(epoch.number(), granted));
        } else {
            granted = Math.max(granted, grant.tick());
        }
        for (TickingEdge edge : edges) {
            if (grant.lost().get(edge.neighbour)) {
                suspend(edge, out);
            }
        }
        if (isPaused() && grant.tick() <= tick) {
            report(out);
        }
        proceed(out);
    }

    /** The peer completes its open tick, and the next one, whose gradient it may have requested already. */
    private void halt(Message.Halt halt, Outbox out) {
        if (phase != Phase.AWAY && halt.epoch() == epoch.number()) {
            granted = Math.max(halt.tick(), isHalted ? granted : Math.min(granted, tick + 2));
            isHalted = true;
            out.send(plan.hub(), new Message.Halted(epoch.number(), granted));
            proceed(out);
        }
    }

    private void suspend(TickingEdge edge, Outbox out) {
        if (edge.suspend()) {
            abandon(edge, edge.flowBound(tick, own.state()), out);
        }
    }

    /** Defers a message of a later epoch until this peer enters that epoch. */
    private void gossip(TickingEdge edge, Message.Gossip gossip, Outbox out) {
        if (gossip.epoch() > epoch.number() || phase == Phase.AWAY) {
            edge.defer(gossip);
        } else if (gossip.epoch() < epoch.number() || edge.suspended) {
            return;
        } else {
            try {
                receive(edge, gossip, out);
            } catch (DecodeException e) {
                incident(Report.Incident.Kind.UNDECODABLE, e.getMessage(), out);
            }
        }
        proceed(out);
    }

    private void receive(TickingEdge edge, Message.Gossip gossip, Outbox out) throws DecodeException {
        if (gossip instanceof Message.Exchange exchange) {
            boolean needsResend = edge.receive(exchange);
            if (!edge.isAwaited(tick)) {
                edge.timeout.onDependentReply(out.nanos());
            }
            if (needsResend && !edge.timeout.mayBeInFlight(out.nanos())) {
                send(edge, true, out); // Otherwise retries that answer retries would multiply.
            }
        } else {
            onRecoveryMessage(edge, gossip, out);
        }
    }

    private void enter(Epoch next, Outbox out) {
        boolean returning = next.returning().get(peer);
        epoch = next;
        Mixing among = next.mixing(mixing);
        for (TickingEdge edge : edges) {
            if (returning || !next.has(edge.neighbour) || next.returning().get(edge.neighbour)) {
                suspend(edge, out);
            }
            edge.enter(next, among);
        }
        if (returning) {
            tick = next.tick();
            own.renumber(tick);
            phase = lacksModel ? Phase.RECALLING : Phase.READY;
            if (lacksModel) {
                recall(out);
            }
        }
        half.renew();
        for (TickingEdge edge : edges) {
            Message retained = edge.takeDeferred();
            if (retained != null) {
                onMessage(edge.neighbour, retained, out);
            }
        }
    }

    /** Steps and completes ticks as far as the grant and the neighbours' increments allow. */
    @Override
    void proceed(Outbox out) {
        while (broken == null && !steps.isWaiting()) {
            if (phase == Phase.READY && tick < granted) {
                step(out);
            } else if (phase == Phase.EXCHANGING && isTickComplete()) {
                finishTick(out);
            } else if (phase == Phase.RECALLING && tryRecover(out)) {
                own.renumber(tick);
                phase = Phase.READY;
                if (tick == granted) {
                    report(out);
                }
            } else {
                return;
            }
        }
    }

    @Override
    void step(Outbox out) {
        if (tryStep(() -> sendIncrement(out), out) && tick + 1 < granted) {
            steps.prepare(tick + 1);
        }
        if (phase == Phase.EXCHANGING && broken == null) {
            armRetry(out);
        }
    }

    private void sendIncrement(Outbox out) {
        counts.stepped(method.theoryBits(own.newest().theoryBits(), receivers()));
        phase = Phase.EXCHANGING;
        if (mixing.period() == Mixing.ENDLESS || forgetsIncrements()) {
            own.forget(Arrays.stream(edges)
                    .mapToLong(edge -> edge.needed(own.version() - 1))
                    .min()
                    .orElse(tick));
        }
        sendAll(false, out);
    }

    /** Whether the increments that all neighbours have acknowledged are dropped at once. */
    boolean forgetsIncrements() {
        return false;
    }

    /** The number of neighbours that eventually receive this increment. One that replaces the state goes only over this tick's edges. */
    private int receivers() {
        return own.stream().fold().replaces()
                ? (int) Arrays.stream(edges)
                        .filter(edge -> edge.weight(tick) > 0)
                        .count()
                : edges.length;
    }

    private void sendAll(boolean isRetry, Outbox out) {
        for (TickingEdge edge : edges) {
            if (edge.weightInForce(tick) > 0) {
                send(edge, isRetry, out);
            }
        }
    }

    private boolean isLate(Outbox out) {
        return Arrays.stream(edges).anyMatch(edge -> edge.isAwaited(tick) && edge.timeout.isExpired(out.nanos()));
    }

    private void send(TickingEdge edge, boolean isRetry, Outbox out) {
        Message.Exchange opening = edge.opening(own, isRetry);
        if (opening != null) {
            counts.sent(opening.payloadBits(), true);
            out.send(edge.neighbour, opening);
        }
        for (Message.Exchange exchange : edge.send(own, isRetry, out.nanos())) {
            if (opening == null || exchange.payloadBits() > 0) {
                counts.sent(exchange.payloadBits(), isRetry);
                out.send(edge.neighbour, exchange);
            }
        }
    }

    private boolean isTickComplete() {
        return Arrays.stream(edges).noneMatch(edge -> edge.isAwaited(tick));
    }

    private void finishTick(Outbox out) {
        for (TickingEdge edge : edges) {
            if (!edge.hasFlow(tick)) {
                continue;
            }
            boolean equal = edge.fold(tick);
            if (sum != null) {
                edge.theirs.newest().addTo(sum, edge.weight(tick));
            } else if (equal) {
                half.absorb(edge.weight(tick), own, edge.theirs);
            } else {
                stopAsCopyDiffers(edge, out);
                return;
            }
        }
        if (sum != null) {
            own.newest().addTo(sum, mixing.at(tick).weight(peer, peer));
            half.absorb(1, own.now(), sum);
        }
        phase = Phase.READY;
        tick++;
        if (tick == granted) {
            report(out);
        }
    }

    @Override
    void report(Outbox out) {
        out.send(plan.hub(), status(out));
    }

    @Override
    void retry(Outbox out) {
        if (phase == Phase.AWAY) {
            onStart(out);
        } else if (phase == Phase.RECALLING) {
            recall(out);
            proceed(out);
        } else if (phase == Phase.EXCHANGING) {
            if (isLate(out)) {
                incident(
                        Report.Incident.Kind.ASKED_AGAIN,
                        "a neighbour's update is late, so this peer sends its own again",
                        out);
                sendAll(true, out);
            }
            armRetry(out);
        }
    }
}
