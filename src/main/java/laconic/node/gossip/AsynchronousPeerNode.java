package laconic.node.gossip;

import java.util.Arrays;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.topology.MixingMatrix;

/**
 * A peer in asynchronous gossip: trains at its own pace and exchanges vectors with each neighbour independently, without global rounds. It
 * runs a {@link GossipMethod} over {@link AsynchronousEdge}s. One end of an edge gains what the other loses, so only gradients move the
 * mean of all models.
 *
 * <p>After a step the peer sends its half on every edge whose last exchange is complete, so the vector sent includes that edge's earlier
 * flows. The peer waits only when it is {@code lagMax} steps ahead of an edge's last exchange.
 *
 * <p>Waiting cannot form a cycle. If A waits for B and B for C, then A has stepped after B's newest half, and B sent that half no earlier
 * than the first step of its lead over C. If the half is older, because A or B was lost, B sends another one before its next step.
 *
 * <p>While a step waits for its gradient, flows and the coordinator's requests are deferred, as if the peer were computing.
 */
public final class AsynchronousPeerNode extends Peer<AsynchronousEdge> {

    private static final long NOT_ASKED = Long.MAX_VALUE;

    /** Steps beyond its grant after which the peer waits for the coordinator. */
    private static final long UNHEARD_MAX = 256;

    private static final int NONE = -1;

    private final int lagMax;

    /** The epoch in which this process began. */
    private int epoch;

    private long heard;
    private Message.Ask asked;
    private long reportAt = NOT_ASKED;
    private long until;
    private boolean resting = true;
    private boolean stepArmed;
    private int lagSeen;

    /**
     * @param lagMax own steps since an edge's last exchange after which this peer waits, ≥ 1
     * @param process {@link Epoch#FIRST}, or for a replacement, which must join, a number above those of all earlier processes
     */
    public AsynchronousPeerNode(
            GossipMethod method, Plan plan, MixingMatrix mixing, int lagMax, int peer, Gradients data, long process) {
        super(method, plan, peer, AsynchronousEdge.all(method, plan, mixing, peer), 1, data, process);
        this.lagMax = lagMax;
        epoch = blank ? NONE : 0;
    }

    /** The peer must be paused, with no exchange open. */
    @Override
    public SavedState save() {
        if (!rests()) {
            throw new IllegalStateException("peer " + peer + " does not rest");
        }
        StateWriter out = new StateWriter().count(tick).count(heard);
        counts.save(out);
        steps.save(out);
        for (AsynchronousEdge edge : edges) {
            edge.save(out);
        }
        steps.gradients.save(out);
        return out.saved();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        tick = in.count();
        heard = in.count();
        counts.load(in);
        steps.load(in);
        for (AsynchronousEdge edge : edges) {
            edge.load(in);
        }
        steps.gradients.load(in);
        in.end();
    }

    public long tick() {
        return tick;
    }

    /** The epoch in which the newer of an edge's two processes began, as far as this peer knows; for invariant checks. */
    public int epochOf(int neighbour) {
        return edge(neighbour).epoch;
    }

    /** The version of this peer's vector in the last half sent to a neighbour. */
    public long shownTo(int neighbour) {
        return edge(neighbour).shown();
    }

    /** The largest lead so far over an edge's last exchange, in steps. */
    public int lagSeen() {
        return lagSeen;
    }

    /** The number of completed exchanges with a neighbour plus the edge's epoch × 2^32, for invariant checks. */
    public long exchanges(int neighbour) {
        return edge(neighbour).taken();
    }

    @Override
    public void onStart(Outbox out) {
        if (epoch == NONE) {
            join(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.Ask ask) {
            if (ask.grant().epoch().processes()[peer] == process && ask.number() > heard) {
                heard = ask.number();
                asked = ask;
                goOn(out);
            }
        } else if (message instanceof Message.Gossip gossip) {
            AsynchronousEdge edge = edge(from);
            if (epoch != NONE && edge != null) {
                gossip(edge, gossip, out);
            }
        } else if (message instanceof Message.Working working) {
            works(from, working, out);
        } else {
            throw new IllegalStateException("a peer without a global round does not expect " + message);
        }
    }

    private void hear(Outbox out) {
        Message.Grant grant = asked.grant();
        resting = asked.rest();
        reportAt = resting ? tick : grant.tick();
        until = grant.tick() + UNHEARD_MAX;
        asked = null;
        if (broken != null) {
            out.send(plan.hub(), broken);
            return;
        }
        boolean begins = epoch == NONE;
        if (begins) {
            epoch = grant.epoch().number();
        }
        for (AsynchronousEdge edge : edges) {
            if (begins) {
                edge.renew(epoch, tick);
            }
            if (edge.suspend(grant.lost().get(edge.neighbour), tick) && edge.waits()) {
                again(edge, out);
                arm(out);
            }
            if (resting && edge.isNew()) {
                tell(edge, out);
            }
        }
        if (begins) {
            recall(out);
        }
    }

    private void tell(AsynchronousEdge edge, Outbox out) {
        out.send(edge.neighbour, new Message.Recall(edge.epoch, false));
    }

    private void gossip(AsynchronousEdge edge, Message.Gossip gossip, Outbox out) {
        if (gossip.epoch() < edge.epoch) {
            if (!(gossip instanceof Message.Recollection)) {
                tell(edge, out); // A reply gets no reply.
            }
            return;
        }
        if (gossip.epoch() > edge.epoch) {
            if (edge.renew(gossip.epoch(), tick)) {
                abandon(edge, edge.doubt(), out);
            }
            if (blank) {
                recall(out);
            }
        }
        if (gossip instanceof Message.Meeting meeting) {
            take(edge, meeting, out);
            if (flow(edge, out) && resting) {
                report(out);
            }
        } else {
            try {
                recollect(edge, gossip, out);
            } catch (DecodeException e) {
                incident(Report.Incident.Kind.UNDECODABLE, e.getMessage(), out);
            }
        }
        advance(out);
    }

    private void take(AsynchronousEdge edge, Message.Meeting meeting, Outbox out) {
        try {
            boolean asks = edge.take(meeting);
            if (asks && !edge.timeout.isFresh(out.nanos())) {
                again(edge, out); // Otherwise retries that answer retries would multiply.
            }
        } catch (DecodeException e) {
            incident(Report.Incident.Kind.UNDECODABLE, e.getMessage(), out);
        }
    }

    /** Sends the halves that are due, and schedules the next step if one is allowed. */
    private void advance(Outbox out) {
        if (broken != null || steps.waits() || blank && !returns(out)) {
            return;
        }
        for (AsynchronousEdge edge : edges) {
            boolean due = resting || edge.isOutdated(tick, lagMax) && isAhead();
            if (due && edge.asked() && !edge.waits() && !edge.suspended() && give(edge, out) && resting) {
                report(out);
            }
        }
        if (!resting && !stepArmed && !isAhead()) {
            stepArmed = true;
            out.wakeAfter(0, new Timer(Timer.Cause.STEP, tick));
        }
    }

    /** Returns whether a new process has recovered its vector. It then continues after the step that produced this vector. */
    private boolean returns(Outbox out) {
        if (epoch == NONE || !recalled(out)) {
            return false;
        }
        tick = own.version();
        report(out);
        return true;
    }

    /** Whether an edge, or the coordinator, is too far behind for another step. */
    private boolean isAhead() {
        for (AsynchronousEdge edge : edges) {
            if (edge.lag(tick) >= lagMax) {
                return true;
            }
        }
        return tick >= until;
    }

    @Override
    void step(Outbox out) {
        if (!take(() -> {}, out)) {
            return;
        }
        counts.stepped(method.theoryBits(own.newest().theoryBits(), edges.length));
        tick++;
        for (AsynchronousEdge edge : edges) {
            lagSeen = Math.max(lagSeen, (int) edge.lag(tick));
            if (!edge.waits()) {
                give(edge, out);
            }
        }
        if (tick >= reportAt) {
            report(out);
        }
    }

    /** Handles the request and the flows that were deferred while a step waited for its gradient. */
    @Override
    void goOn(Outbox out) {
        if (steps.waits()) {
            return;
        }
        if (asked != null) {
            hear(out);
        }
        for (AsynchronousEdge edge : edges) {
            flow(edge, out);
        }
        advance(out);
        if (tick >= reportAt) {
            report(out);
        }
    }

    /** Sends this end's half of the open exchange; true if that completes the exchange. */
    private boolean give(AsynchronousEdge edge, Outbox out) {
        Message.Meeting half = edge.give(own, out.nanos());
        counts.sent(half.payloadBits(), edge.isNew());
        out.send(edge.neighbour, half);
        arm(out);
        return flow(edge, out);
    }

    private boolean flow(AsynchronousEdge edge, Outbox out) {
        boolean paused = resting && edge.suspended(); // A lost peer must not change the state under evaluation.
        if (broken != null || paused || steps.waits() || !edge.meets(tick)) {
            return false;
        }
        if (!edge.agrees()) {
            stopAsCopyDiffers(edge, out);
            return false;
        }
        edge.timeout.answeredInTime(out.nanos());
        half.absorb(edge.weight(), edge.mine(), edge.theirs.now());
        if (edge.kept() instanceof Message.Meeting early) {
            take(edge, early, out);
        }
        return true;
    }

    private void again(AsynchronousEdge edge, Outbox out) {
        for (Message.Meeting half : edge.again(out.nanos())) {
            counts.sent(half.payloadBits(), true);
            out.send(edge.neighbour, half);
        }
    }

    @Override
    void report(Outbox out) {
        if (!blank && broken == null) {
            reportAt = NOT_ASKED;
            long[] exchanges =
                    Arrays.stream(edges).mapToLong(AsynchronousEdge::taken).toArray();
            out.send(plan.hub(), new Message.Progress(status(out), heard, rests(), lagSeen, exchanges));
        }
    }

    /** Whether the peer is paused and has no open exchange with a live neighbour. */
    private boolean rests() {
        return resting && Arrays.stream(edges).noneMatch(edge -> edge.waits() && !edge.suspended());
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (timer.cause() != Timer.Cause.STEP) {
            super.onTimer(timer, out);
            return;
        }
        stepArmed = false;
        if (!resting && broken == null && !isAhead()) {
            step(out);
        }
        advance(out);
    }

    @Override
    void askAgain(Outbox out) {
        onStart(out);
        if (blank && epoch != NONE) {
            recall(out);
            advance(out);
        }
        for (AsynchronousEdge edge : edges) {
            if (edge.waits() && !edge.suspended()) {
                if (edge.timeout.isOver(out.nanos())) {
                    String what = "exchange " + edge.taken() + " with peer " + edge.neighbour + " is not complete";
                    incident(Report.Incident.Kind.ASKED_AGAIN, what, out);
                    again(edge, out);
                }
                arm(out);
            }
        }
    }
}
