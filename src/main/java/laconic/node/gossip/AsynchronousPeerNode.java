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
 * One peer of a {@link GossipMethod} without a global round: it steps on its own clock, and each of its edges advances by
 * exchanges of its own, see {@link AsynchronousEdge}. What one end of an edge gains the other loses, so the mean of all models
 * moves only by gradients.
 *
 * <p>After a step it gives its half of an exchange on every edge whose last one it has taken, so that what it shows over an
 * edge holds that edge's own flows so far. It waits only where it is {@code lagMax} steps ahead of an edge's last exchange. No
 * circle of peers can wait for each other: one that waits has taken a step after the newest half that its neighbour gave, which
 * was not before the first of the steps that the neighbour is ahead of the next. Where it was, because one of the two had been
 * lost, the neighbour gives another half before its next step.
 *
 * <p>A step that waits for a gradient has begun: flows and the coordinator's word come after it, as if the peer computed.
 */
public final class AsynchronousPeerNode extends Peer<AsynchronousEdge> {

    private static final long NOT_ASKED = Long.MAX_VALUE;

    /** Steps after which it waits for a coordinator that does not answer. */
    private static final long UNHEARD_MAX = 256;

    private static final int NONE = -1;

    private final int lagMax;

    /** In which this process began. */
    private int epoch;

    private long heard;
    private Message.Ask asked;
    private long reportAt = NOT_ASKED;
    private long until;
    private boolean resting = true;
    private boolean stepArmed;
    private int lagSeen;

    /**
     * A process of a peer.
     *
     * @param lagMax own steps since the last exchange over an edge after which this peer waits, ≥ 1
     * @param process {@link Epoch#FIRST}, or above it that of every earlier process: then this one has to join
     */
    public AsynchronousPeerNode(
            GossipMethod method, Plan plan, MixingMatrix mixing, int lagMax, int peer, Gradients data, long process) {
        super(method, plan, peer, AsynchronousEdge.all(method, plan, mixing, peer), 1, data, process);
        this.lagMax = lagMax;
        epoch = blank ? NONE : 0;
    }

    /** The state of a peer that rests, when no exchange is open. */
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

    /** Own steps so far. */
    public long tick() {
        return tick;
    }

    /** The epoch in which the later of the two processes at an edge began, as this one knows it, for invariant checks. */
    public int epochOf(int neighbour) {
        return edge(neighbour).epoch;
    }

    /** The version of its own vector in the newest half of an exchange that it has given to a neighbour. */
    public long shownTo(int neighbour) {
        return edge(neighbour).shown();
    }

    /** The most steps that it has been ahead of an edge's last exchange. */
    public int lagSeen() {
        return lagSeen;
    }

    /** Exchanges that it has taken with a neighbour, counted from the edge's epoch times 2^32 on, for invariant checks. */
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

    /** Does what the coordinator asked last. */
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

    /** Has a neighbour hear of the edge's epoch. */
    private void tell(AsynchronousEdge edge, Outbox out) {
        out.send(edge.neighbour, new Message.Recall(edge.epoch, false));
    }

    private void gossip(AsynchronousEdge edge, Message.Gossip gossip, Outbox out) {
        if (gossip.epoch() < edge.epoch) {
            if (!(gossip instanceof Message.Recollection)) {
                tell(edge, out); // What answers itself is not answered.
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
                again(edge, out); // Repeats that answer repeats would multiply.
            }
        } catch (DecodeException e) {
            incident(Report.Incident.Kind.UNDECODABLE, e.getMessage(), out);
        }
    }

    /** Gives what is due now, and sees to it that the next step is taken when there is one to take. */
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

    /** Whether a new process has its vector back: it goes on after the step in which that was shown. */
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

    /** Takes what came while a step waited for its gradient. */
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

    /** Gives this end's half of the open exchange; true if that completes it. */
    private boolean give(AsynchronousEdge edge, Outbox out) {
        Message.Meeting half = edge.give(own, out.nanos());
        counts.sent(half.payloadBits(), edge.isNew());
        out.send(edge.neighbour, half);
        arm(out);
        return flow(edge, out);
    }

    private boolean flow(AsynchronousEdge edge, Outbox out) {
        boolean paused = resting && edge.suspended(); // What a lost peer still says changes no state that is looked at.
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

    /** Whether it takes no further step, and no exchange is open with a neighbour that is there. */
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
