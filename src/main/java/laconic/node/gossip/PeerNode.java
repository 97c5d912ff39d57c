package laconic.node.gossip;

import java.util.Arrays;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.method.SummedGossip;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.topology.Mixing;

/**
 * One peer of a {@link GossipMethod} in synchronous mode: a tick is over when the increments of that tick have come over
 * every edge of that tick. Each edge's flow is then taken once, in the order of neighbours, from both ends' states of that
 * same tick. Where the graph changes, an edge carries at its next tick all increments since its last one, or the newest alone where that
 * is the state. A gradient that is not
 * there yet makes a slow peer, which neighbours wait for as for any other. With a {@link SummedGossip} it keeps one sum of what its
 * neighbours show: no copy can be compared with its original, and a peer that has lost its model has lost it.
 *
 * <p>A neighbour that is lost is not waited for any more: its edge is suspended, which leaves the edge's weight with both
 * ends, until an {@link Epoch} gives new weights. A peer that was cut off keeps its model and exchanges whole vectors x̂. A new
 * process of a peer that died has no model: its neighbours' copies of x̂_i are its checkpoint.
 */
public final class PeerNode extends Peer<TickingEdge> {

    private enum Phase {
        /** A new process that no epoch has yet. */
        AWAY,
        /** It asks its neighbours for its own vector. */
        RECALLING,
        /** Between two ticks. */
        READY,
        /** It has stepped and waits for its neighbours. */
        EXCHANGING
    }

    private final Mixing mixing;
    /** Σ_j w_ij x̂_j, i among the j, where that stands for all copies of x̂_j; else null. */
    private final double[] sum;

    private Phase phase;
    private Epoch epoch;
    private long granted;

    /**
     * A process of a peer.
     *
     * @param mixing of the whole graph
     * @param process {@link Epoch#FIRST}, or above it that of every earlier process: then this one has to join
     */
    public PeerNode(GossipMethod method, Plan plan, Mixing mixing, int peer, Gradients data, long process) {
        super(method, plan, peer, TickingEdge.all(method, plan, mixing, peer), kept(method, mixing), data, process);
        this.mixing = mixing;
        phase = blank ? Phase.AWAY : Phase.READY;
        epoch = Epoch.first(plan.n());
        sum = method instanceof SummedGossip ? own.now().clone() : null;
    }

    /** How many increments it keeps in any case: two may not have met since the last period but one, or for any time. */
    private static int kept(GossipMethod method, Mixing mixing) {
        if (mixing.period() < Mixing.ENDLESS) {
            return 2 * mixing.period();
        }
        return method.stream().fold().replaces() ? 1 : Integer.MAX_VALUE;
    }

    /** The state of a peer that stands, when nothing of an earlier tick is under way. */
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
        steps.gradients.save(out);
        return out.saved();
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
        Mixing weights = epoch.of(mixing);
        for (TickingEdge edge : edges) {
            edge.enter(epoch, weights);
            edge.load(in, tick);
        }
        if (sum != null) {
            in.vector(sum);
        }
        if (!in.isBefore(3)) {
            steps.gradients.load(in);
        }
        in.end();
    }

    /** A peer with one sum of its neighbours had neither epochs nor edges in its state. */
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

    /** What it takes of a neighbour at this tick, for invariant checks: 0 where the edge is suspended. */
    public double weight(int neighbour) {
        TickingEdge edge = edge(neighbour);
        return edge == null ? 0 : edge.weightInForce(tick);
    }

    /** Whether it does not wait for a neighbour any more, for invariant checks. */
    public boolean suspends(int neighbour) {
        return edge(neighbour).suspended();
    }

    @Override
    public void onStart(Outbox out) {
        if (phase == Phase.AWAY) {
            join(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.Grant grant) {
            grant(grant, out);
        } else if (message instanceof Message.Gossip gossip) {
            TickingEdge edge = edge(from);
            if (edge != null) {
                gossip(edge, gossip, out);
            }
        } else if (message instanceof Message.Working working) {
            works(from, working, out);
        } else {
            throw new IllegalStateException("a peer does not expect " + message);
        }
    }

    private void grant(Message.Grant grant, Outbox out) {
        Epoch next = grant.epoch();
        if (next.processes()[peer] != process || next.number() < epoch.number()) {
            return; // It is for an earlier process, or late.
        }
        if (broken != null) {
            out.send(plan.hub(), broken);
            return;
        }
        if (steps.waits()) {
            return; // A step that has begun is taken first; the coordinator says it again.
        }
        granted = Math.max(granted, grant.tick());
        if (next.number() > epoch.number()) {
            enter(next, out);
        }
        for (TickingEdge edge : edges) {
            if (grant.lost().get(edge.neighbour)) {
                suspend(edge, out);
            }
        }
        if (phase == Phase.READY && grant.tick() <= tick) {
            report(out);
        }
        goOn(out);
    }

    private void suspend(TickingEdge edge, Outbox out) {
        if (edge.suspend()) {
            abandon(edge, edge.doubt(tick, own.now()), out);
        }
    }

    /** What neighbours say of a later epoch is kept until this peer is in it. */
    private void gossip(TickingEdge edge, Message.Gossip gossip, Outbox out) {
        if (gossip.epoch() > epoch.number() || phase == Phase.AWAY) {
            edge.keep(gossip);
        } else if (gossip.epoch() < epoch.number() || edge.suspended()) {
            return;
        } else {
            try {
                take(edge, gossip, out);
            } catch (DecodeException e) {
                incident(Report.Incident.Kind.UNDECODABLE, e.getMessage(), out);
            }
        }
        goOn(out);
    }

    private void take(TickingEdge edge, Message.Gossip gossip, Outbox out) throws DecodeException {
        if (gossip instanceof Message.Exchange exchange) {
            boolean asks = edge.take(exchange);
            if (!edge.awaited(tick)) {
                edge.timeout.answeredInTime(out.nanos());
            }
            if (asks && !edge.timeout.isFresh(out.nanos())) {
                send(edge, true, out); // Repeats that answer repeats would multiply.
            }
        } else {
            recollect(edge, gossip, out);
        }
    }

    private void enter(Epoch next, Outbox out) {
        boolean returning = next.returning().get(peer);
        epoch = next;
        Mixing among = next.of(mixing);
        for (TickingEdge edge : edges) {
            if (returning || !next.has(edge.neighbour) || next.returning().get(edge.neighbour)) {
                suspend(edge, out);
            }
            edge.enter(next, among);
        }
        if (returning) {
            tick = next.tick();
            own.renumber(tick);
            phase = blank ? Phase.RECALLING : Phase.READY;
            if (blank) {
                recall(out);
            }
        }
        half.renew();
        for (TickingEdge edge : edges) {
            Message kept = edge.kept();
            if (kept != null) {
                onMessage(edge.neighbour, kept, out);
            }
        }
    }

    /** Steps and completes ticks as far as the grant and the neighbours' increments allow. */
    @Override
    void goOn(Outbox out) {
        while (broken == null && !steps.waits()) {
            if (phase == Phase.READY && tick < granted) {
                step(out);
            } else if (phase == Phase.EXCHANGING && complete()) {
                finishTick(out);
            } else if (phase == Phase.RECALLING && recalled(out)) {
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
        if (take(() -> show(out), out) && tick + 1 < granted) {
            steps.prepare(tick + 1);
        }
        if (phase == Phase.EXCHANGING && broken == null) {
            arm(out);
        }
    }

    private void show(Outbox out) {
        counts.stepped(method.theoryBits(own.newest().theoryBits(), receivers()));
        phase = Phase.EXCHANGING;
        if (mixing.period() == Mixing.ENDLESS) {
            own.forget(Arrays.stream(edges)
                    .mapToLong(edge -> edge.needed(own.version() - 1))
                    .min()
                    .orElse(tick));
        }
        sendAll(false, out);
    }

    /** How many neighbours get an increment sooner or later: what replaces it may come first. */
    private int receivers() {
        return own.stream().fold().replaces()
                ? (int) Arrays.stream(edges)
                        .filter(edge -> edge.weight(tick) > 0)
                        .count()
                : edges.length;
    }

    private void sendAll(boolean again, Outbox out) {
        for (TickingEdge edge : edges) {
            if (edge.weightInForce(tick) > 0) {
                send(edge, again, out);
            }
        }
    }

    private boolean isLate(Outbox out) {
        for (TickingEdge edge : edges) {
            if (edge.awaited(tick) && edge.timeout.isOver(out.nanos())) {
                return true;
            }
        }
        return false;
    }

    private void send(TickingEdge edge, boolean again, Outbox out) {
        Message.Exchange opening = edge.opening(own, again);
        if (opening != null) {
            counts.sent(opening.payloadBits(), true);
            out.send(edge.neighbour, opening);
        }
        for (Message.Exchange exchange : edge.send(own, again, out.nanos())) {
            if (opening == null || exchange.payloadBits() > 0) {
                counts.sent(exchange.payloadBits(), again);
                out.send(edge.neighbour, exchange);
            }
        }
    }

    private boolean complete() {
        for (TickingEdge edge : edges) {
            if (edge.awaited(tick)) {
                return false;
            }
        }
        return true;
    }

    private void finishTick(Outbox out) {
        for (TickingEdge edge : edges) {
            if (!edge.flows(tick)) {
                continue;
            }
            boolean equal = edge.fold(tick);
            if (sum != null) {
                edge.theirs.newest().addTo(sum, edge.weight(tick));
            } else if (equal) {
                half.absorb(edge.weight(tick), own.now(), edge.theirs.now());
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
    void askAgain(Outbox out) {
        if (phase == Phase.AWAY) {
            onStart(out);
        } else if (phase == Phase.RECALLING) {
            recall(out);
            goOn(out);
        } else if (phase == Phase.EXCHANGING) {
            if (isLate(out)) {
                incident(Report.Incident.Kind.ASKED_AGAIN, "the tick is not complete", out);
                sendAll(true, out);
            }
            arm(out);
        }
    }
}
