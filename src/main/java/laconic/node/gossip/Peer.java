package laconic.node.gossip;

import laconic.compress.NonFiniteException;
import laconic.compress.coding.DecodeException;
import laconic.method.GossipMethod;
import laconic.node.DeclinedException;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.WorkerDisk;
import laconic.node.event.RunEvent.WentBack;
import laconic.replica.CatchUp;
import laconic.replica.Outlet;
import laconic.replica.Replica;

/**
 * Base class of gossip peers: holds a peer's vectors and edges, runs its training steps, and reports to the coordinator. {@link PeerNode}
 * and {@link AsynchronousPeerNode} decide when to wait, and when to apply an edge's flow: the weighted difference of its two ends' vectors.
 *
 * @param <E> the type of this peer's edge ends
 */
public abstract class Peer<E extends Edge> implements Node {

    final GossipMethod method;
    final Plan plan;
    final int peer;
    final long process;
    /** This peer's ends of its edges, in the order of neighbours. */
    final E[] edges;

    final PeerSteps steps;
    final Outlet own;
    final GossipMethod.PeerHalf half;
    final PeerCounts counts = new PeerCounts();
    private final PeerRecovery recall;

    /** Whether this process replaces a lost one and has not recovered the model yet. */
    boolean lacksModel;

    /** Own steps so far. */
    long tick;

    /** Why the peer has failed or left; null while it runs. */
    Message.NodeFailure broken;

    private final Gradients data;

    /** Null if the peer stores nothing. */
    PeerCheckpoints checkpoints;

    private boolean retryArmed;

    /** @param minRetained the least number of increments to retain for resending */
    Peer(GossipMethod method, Plan plan, int peer, E[] edges, int minRetained, Gradients data, long process) {
        this.method = method;
        this.plan = plan;
        this.peer = peer;
        this.process = process;
        this.edges = edges;
        this.data = data;
        steps = new PeerSteps(method, plan, peer, minRetained, data);
        own = steps.own;
        half = steps.half;
        recall = new PeerRecovery(edges, own, half);
        lacksModel = process != Epoch.FIRST;
    }

    /** Makes this peer write a checkpoint at most every so many ticks. Call it before the first event. */
    public final void storeOn(WorkerDisk disk, long every) {
        checkpoints = new PeerCheckpoints(disk, peer, data, every, half.state());
    }

    /** x_i at this moment. */
    public final double[] model() {
        return half.model();
    }

    /** This peer's own x̂_i, for invariant checks. */
    public final Replica shown() {
        return own;
    }

    /** This peer's copy of a neighbour's x̂_j, for invariant checks; null where there is no such edge. */
    public final Replica copyOf(int neighbour) {
        E edge = edge(neighbour);
        return edge == null ? null : edge.theirs;
    }

    /** The edge to a neighbour; null where there is none. */
    final E edge(int neighbour) {
        for (E edge : edges) {
            if (edge.neighbour == neighbour) {
                return edge;
            }
        }
        return null;
    }

    /** Announces a new process to the coordinator. The retry timer repeats this until the coordinator replies. */
    final void join(Outbox out) {
        out.send(plan.hub(), new Message.Join(process));
        armRetry(out);
    }

    /** Asks the neighbours for their copies of this peer's vector. */
    final void recall(Outbox out) {
        recall.ask(out);
        armRetry(out);
    }

    /** Advances the recovery. Returns true once the vector is restored, or if no neighbour has a copy. */
    final boolean tryRecover(Outbox out) {
        lacksModel = !recall.tryFinish(out);
        if (!lacksModel && !recall.hasRestored() && checkpoints != null) {
            restoreCheckpoint(out);
        }
        if (recall.contradiction() != null) {
            stop(Report.Outcome.FAILED, Report.Incident.Kind.DIGEST_MISMATCH, recall.contradiction(), out);
        }
        return !lacksModel;
    }

    /** A new process that begins from the start would pull the others' models back, or would train on with an untrained model. */
    private void restoreCheckpoint(Outbox out) {
        PeerCheckpoints.Stored stored = checkpoints.read(half.state().zeros(), out);
        if (stored != null) {
            recall.restoreWithoutCopies(
                    new CatchUp.Snapshot(stored.tick(), stored.model().doubles(), null));
        }
        long round = stored == null ? -1 : stored.tick();
        out.report(new Report.Script(peer, tick, new WentBack(peer, round, WentBack.After.LOSS)));
    }

    /** Replies to a recovering neighbour's request, or accepts a reply for this peer's own recovery. */
    final void onRecoveryMessage(E edge, Message.Gossip gossip, Outbox out) throws DecodeException {
        if (gossip instanceof Message.Recall question) {
            Message.RecallReply answer = edge.recollection(lacksModel, question.whole());
            counts.sent(answer.payloadBits(), question.whole());
            out.send(edge.neighbour, answer);
        } else if (lacksModel) {
            recall.onReply(edge, (Message.RecallReply) gossip);
        }
    }

    /** Counts and reports a last flow that may have been applied at one end only. */
    final void abandon(E edge, double norm, Outbox out) {
        counts.abandoned();
        String what = "the last flow of the edge to peer " + edge.neighbour + ", of norm about " + norm
                + ", may have been taken at one end only";
        incident(Report.Incident.Kind.FLOW_ABANDONED, what, out);
    }

    /** Runs or resumes a step, and calls back once the increment is written. False if a gradient is pending or the peer has stopped. */
    final boolean tryStep(Runnable onWritten, Outbox out) {
        if (checkpoints != null) {
            checkpoints.writeIfDue(tick, out);
        }
        try {
            return steps.tryStep(tick, onWritten, out);
        } catch (NonFiniteException e) {
            stop(Report.Outcome.DIVERGED, Report.Incident.Kind.DECLINED, e.getMessage(), out);
        } catch (DeclinedException e) {
            if (e.outcome() == Report.Outcome.STOPPED) {
                report(out);
                broken = new Message.NodeFailure(e.outcome(), e.getMessage());
                out.send(plan.hub(), broken);
            } else {
                // No other peer can replace this one.
                stop(e.outcome(), Report.Incident.Kind.DECLINED, e.getMessage(), out);
            }
        }
        return false;
    }

    /** Ends the run. */
    final void stop(Report.Outcome outcome, Report.Incident.Kind kind, String reason, Outbox out) {
        broken = new Message.NodeFailure(outcome, "peer " + peer + ", step " + tick + ": " + reason);
        incident(kind, reason, out);
        out.send(plan.hub(), broken);
    }

    final void stopAsCopyDiffers(Edge edge, Outbox out) {
        String whose = "the copy of peer " + edge.neighbour + "'s vector differs from the original";
        stop(Report.Outcome.FAILED, Report.Incident.Kind.DIGEST_MISMATCH, whose, out);
    }

    final void incident(Report.Incident.Kind kind, String what, Outbox out) {
        out.report(new Report.Incident(kind, peer, tick, what));
    }

    final Message.PeerStatus status(Outbox out) {
        return counts.status(tick, reportedModel(), out.wireBytes());
    }

    double[] reportedModel() {
        return half.model();
    }

    /** Extends the edge's time-out while the neighbour is in a long step. */
    final void onHeartbeat(int from, Message.Heartbeat working, Outbox out) {
        E edge = edge(from);
        if (edge != null) {
            edge.timeout.onHeartbeat(working.nextHeartbeatNanos(), out.nanos());
        }
    }

    final void armRetry(Outbox out) {
        if (!retryArmed) {
            retryArmed = true;
            out.wakeAfter(plan.retryNanos(), new Timer(Timer.Cause.RETRY, tick));
        }
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        if (timer.cause() == Timer.Cause.RETRY) {
            retryArmed = false;
            if (broken == null) {
                retry(out);
            }
        } else if (steps.gradients.isAwaitedTimer(timer)) {
            step(out);
            proceed(out);
        } else {
            Message.Heartbeat working = steps.gradients.heartbeatFor(timer, out);
            for (int k = 0; working != null && k < edges.length; k++) {
                out.send(edges[k].neighbour, working);
            }
        }
    }

    /** Sends the peer's status to the coordinator. */
    abstract void report(Outbox out);

    /** Runs the step that is due, or resumes one that waited for a gradient. */
    abstract void step(Outbox out);

    /** Does the work that was deferred during a step, and any other work that is now possible. */
    abstract void proceed(Outbox out);

    /** Repeats the requests whose replies are overdue. */
    abstract void retry(Outbox out);
}
