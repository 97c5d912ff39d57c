package laconic.node.gossip;

import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.method.topology.MixingMatrix;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;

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
    private static final long STEPS_BEYOND_GRANT_MAX = 256;

    private static final int NONE = -1;

    private final int lagMax;

    /** The epoch in which this process began. */
    private int epoch;

    private long requestNumber;
    private Message.Ask pendingRequest;
    private long reportAt = NOT_ASKED;
    private long until;
    private boolean pausing = true;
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
        epoch = lacksModel ? NONE : 0;
    }

    /** The peer must be paused, with no exchange open. */
    @Override
    public SavedState save() {
        if (!isPaused()) {
            throw new IllegalStateException("peer " + peer + " does not rest");
        }
        StateWriter out = new StateWriter().count(tick).count(requestNumber);
        counts.save(out);
        steps.save(out);
        for (AsynchronousEdge edge : edges) {
            edge.save(out);
        }
        steps.gradients.source.save(out);
        return out.saved();
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        tick = in.count();
        requestNumber = in.count();
        counts.load(in);
        steps.load(in);
        for (AsynchronousEdge edge : edges) {
            edge.load(in);
        }
        steps.gradients.source.load(in);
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
    public long versionSentTo(int neighbour) {
        return edge(neighbour).sentVersion();
    }

    /** The largest lead so far over an edge's last exchange, in steps. */
    public int lagSeen() {
        return lagSeen;
    }

    /** The number of completed exchanges with a neighbour plus the edge's epoch × 2^32, for invariant checks. */
    public long exchanges(int neighbour) {
        return edge(neighbour).completed();
    }

    @Override
    public void onStart(Outbox out) {
        if (epoch == NONE) {
            join(out);
        }
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        switch (message) {
            case Message.Ask ask -> {
                if (ask.grant().epoch().processes()[peer] == process && ask.number() > requestNumber) {
                    requestNumber = ask.number();
                    pendingRequest = ask;
                    proceed(out);
                }
            }
            case Message.Gossip gossip -> {
                AsynchronousEdge edge = edge(from);
                if (epoch != NONE && edge != null) {
                    gossip(edge, gossip, out);
                }
            }
            case Message.Heartbeat working -> onHeartbeat(from, working, out);
            default -> throw new IllegalStateException("a peer without a global round does not expect " + message);
        }
    }

    private void applyRequest(Outbox out) {
        Message.Grant grant = pendingRequest.grant();
        pausing = pendingRequest.rest();
        reportAt = pausing ? tick : grant.tick();
        until = grant.tick() + STEPS_BEYOND_GRANT_MAX;
        pendingRequest = null;
        if (broken != null) {
            out.send(plan.hub(), broken);
            return;
        }
        boolean isStarting = epoch == NONE;
        if (isStarting) {
            epoch = grant.epoch().number();
        }
        for (AsynchronousEdge edge : edges) {
            if (isStarting) {
                edge.renew(epoch, tick);
            }
            if (edge.suspend(grant.lost().get(edge.neighbour), tick) && edge.isWaiting()) {
                resend(edge, out);
                armRetry(out);
            }
            if (pausing && edge.isNew()) {
                sendEpoch(edge, out);
            }
        }
        if (isStarting) {
            recall(out);
        }
    }

    private void sendEpoch(AsynchronousEdge edge, Outbox out) {
        out.send(edge.neighbour, new Message.Recall(edge.epoch, false));
    }

    private void gossip(AsynchronousEdge edge, Message.Gossip gossip, Outbox out) {
        if (gossip.epoch() < edge.epoch) {
            if (!(gossip instanceof Message.RecallReply)) {
                sendEpoch(edge, out); // A reply is not answered.
            }
            return;
        }
        if (gossip.epoch() > edge.epoch) {
            if (edge.renew(gossip.epoch(), tick)) {
                abandon(edge, edge.flowBound(), out);
            }
            if (lacksModel) {
                recall(out);
            }
        }
        if (gossip instanceof Message.AsyncExchange meeting) {
            receive(edge, meeting, out);
            if (flow(edge, out) && pausing) {
                report(out);
            }
        } else {
            try {
                onRecoveryMessage(edge, gossip, out);
            } catch (DecodeException e) {
                incident(Report.Incident.Kind.UNDECODABLE, e.getMessage(), out);
            }
        }
        advance(out);
    }

    private void receive(AsynchronousEdge edge, Message.AsyncExchange meeting, Outbox out) {
        try {
            boolean needsResend = edge.receive(meeting);
            if (needsResend && !edge.timeout.mayBeInFlight(out.nanos())) {
                resend(edge, out); // Otherwise retries that answer retries would multiply.
            }
        } catch (DecodeException e) {
            incident(Report.Incident.Kind.UNDECODABLE, e.getMessage(), out);
        }
    }

    /** Sends the halves that are due, and schedules the next step if one is allowed. */
    private void advance(Outbox out) {
        if (broken != null || steps.isWaiting() || lacksModel && !tryResume(out)) {
            return;
        }
        for (AsynchronousEdge edge : edges) {
            boolean due = pausing || edge.isOutdated(tick, lagMax) && isAhead();
            if (due
                    && edge.hasNeighbourHalf()
                    && !edge.isWaiting()
                    && !edge.suspended
                    && sendHalf(edge, out)
                    && pausing) {
                report(out);
            }
        }
        if (!pausing && !stepArmed && !isAhead()) {
            stepArmed = true;
            out.wakeAfter(0, new Timer(Timer.Cause.STEP, tick));
        }
    }

    /** Returns whether a new process has recovered its vector. It then continues after the step that produced this vector. */
    private boolean tryResume(Outbox out) {
        if (epoch == NONE || !tryRecover(out)) {
            return false;
        }
        tick = own.version();
        report(out);
        return true;
    }

    /** Whether an edge, or the coordinator, is too far behind for another step. */
    private boolean isAhead() {
        return tick >= until || Arrays.stream(edges).anyMatch(edge -> edge.lag(tick) >= lagMax);
    }

    @Override
    void step(Outbox out) {
        if (!tryStep(() -> {}, out)) {
            return;
        }
        counts.stepped(method.theoryBits(own.newest().theoryBits(), edges.length));
        tick++;
        for (AsynchronousEdge edge : edges) {
            lagSeen = Math.max(lagSeen, (int) edge.lag(tick));
            if (!edge.isWaiting()) {
                sendHalf(edge, out);
            }
        }
        if (tick >= reportAt) {
            report(out);
        }
    }

    /** Handles the request and the flows that were deferred while a step waited for its gradient. */
    @Override
    void proceed(Outbox out) {
        if (steps.isWaiting()) {
            return;
        }
        if (pendingRequest != null) {
            applyRequest(out);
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
    private boolean sendHalf(AsynchronousEdge edge, Outbox out) {
        Message.AsyncExchange half = edge.createHalf(own, out.nanos());
        counts.sent(half.payloadBits(), edge.isNew());
        out.send(edge.neighbour, half);
        armRetry(out);
        return flow(edge, out);
    }

    private boolean flow(AsynchronousEdge edge, Outbox out) {
        boolean paused = pausing && edge.suspended; // A lost peer must not change the state under evaluation.
        if (broken != null || paused || steps.isWaiting() || !edge.tryComplete(tick)) {
            return false;
        }
        if (!edge.finishAndVerify()) {
            stopAsCopyDiffers(edge, out);
            return false;
        }
        edge.timeout.onDependentReply(out.nanos());
        half.absorb(edge.weight, edge.mine, edge.theirs.now());
        if (edge.takeDeferred() instanceof Message.AsyncExchange early) {
            receive(edge, early, out);
        }
        return true;
    }

    private void resend(AsynchronousEdge edge, Outbox out) {
        for (Message.AsyncExchange half : edge.halvesToResend(out.nanos())) {
            counts.sent(half.payloadBits(), true);
            out.send(edge.neighbour, half);
        }
    }

    @Override
    void report(Outbox out) {
        if (!lacksModel && broken == null) {
            reportAt = NOT_ASKED;
            long[] exchanges =
                    Arrays.stream(edges).mapToLong(AsynchronousEdge::completed).toArray();
            out.send(plan.hub(), new Message.Progress(status(out), requestNumber, isPaused(), lagSeen, exchanges));
        }
    }

    /** Whether the peer is paused and has no open exchange with a live neighbour. */
    private boolean isPaused() {
        return pausing && Arrays.stream(edges).noneMatch(edge -> edge.isWaiting() && !edge.suspended);
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (timer.cause() != Timer.Cause.STEP) {
            super.onTimer(timer, out);
            return;
        }
        stepArmed = false;
        if (!pausing && broken == null && !isAhead()) {
            step(out);
        }
        advance(out);
    }

    @Override
    void retry(Outbox out) {
        onStart(out);
        if (lacksModel && epoch != NONE) {
            recall(out);
            advance(out);
        }
        for (AsynchronousEdge edge : edges) {
            if (edge.isWaiting() && !edge.suspended) {
                if (edge.timeout.isExpired(out.nanos())) {
                    String what = "exchange " + edge.completed() + " with peer " + edge.neighbour + " is not complete";
                    incident(Report.Incident.Kind.ASKED_AGAIN, what, out);
                    resend(edge, out);
                }
                armRetry(out);
            }
        }
    }
}
