package laconic.node.gossip;

import laconic.coding.DecodeException;
import laconic.compress.NonFiniteException;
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
import laconic.replica.Outlet;
import laconic.replica.Replica;

/**
 * One process of a peer: its vectors, its steps, and what it tells the coordinator. What it waits for, and when it takes the flows of
 * its edges, is the matter of {@link PeerNode} and {@link AsynchronousPeerNode}.
 *
 * @param <E> its ends of its edges
 */
public abstract class Peer<E extends Edge> implements Node {

    final GossipMethod method;
    final Plan plan;
    final int peer;
    final long process;
    /** In the order of neighbours. */
    final E[] edges;

    final PeerSteps steps;
    final Outlet own;
    final GossipMethod.PeerHalf half;
    final PeerCounts counts = new PeerCounts();
    private final PeerRecovery recall;

    /** Whether it has no model yet, because an earlier process has lost it. */
    boolean blank;

    /** Own steps so far. */
    long tick;

    /** Why it cannot go on, or has left; null while it goes on. */
    Message.Broken broken;

    private boolean retryArmed;

    /** @param keepsAtLeast increments that it can repeat in any case */
    Peer(GossipMethod method, Plan plan, int peer, E[] edges, int keepsAtLeast, Gradients data, long process) {
        this.method = method;
        this.plan = plan;
        this.peer = peer;
        this.process = process;
        this.edges = edges;
        steps = new PeerSteps(method, plan, peer, keepsAtLeast, data);
        own = steps.own;
        half = steps.half;
        recall = new PeerRecovery(edges, own, half);
        blank = process != Epoch.FIRST;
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

    /** A new process says that it is there, until the coordinator answers. */
    final void join(Outbox out) {
        out.send(plan.hub(), new Message.Join(process));
        arm(out);
    }

    /** Asks its neighbours for its own vector. */
    final void recall(Outbox out) {
        recall.ask(out);
        arm(out);
    }

    /** Whether it has got its own vector back, or nobody holds one. */
    final boolean recalled(Outbox out) {
        blank = !recall.done(out);
        if (recall.contradiction() != null) {
            stop(Report.Outcome.FAILED, Report.Incident.Kind.DIGEST_MISMATCH, recall.contradiction(), out);
        }
        return !blank;
    }

    /** A neighbour asks for what it has lost, or answers this peer's own question. */
    final void recollect(E edge, Message.Gossip gossip, Outbox out) throws DecodeException {
        if (gossip instanceof Message.Recall question) {
            Message.Recollection answer = edge.recollection(blank, question.whole());
            counts.sent(answer.payloadBits(), question.whole());
            out.send(edge.neighbour, answer);
        } else if (blank) {
            recall.take(edge, (Message.Recollection) gossip);
        }
    }

    /** One end of an edge may have taken a last flow that the other has not. */
    final void abandon(E edge, double norm, Outbox out) {
        counts.abandoned();
        String what = "the last flow of the edge to peer " + edge.neighbour + ", of norm about " + norm
                + ", may have been taken at one end only";
        incident(Report.Incident.Kind.FLOW_ABANDONED, what, out);
    }

    /**
     * Takes a step, or the rest of one.
     *
     * @param show told when the increment is written
     * @return false where it waits for a gradient, or cannot go on
     */
    final boolean take(Runnable show, Outbox out) {
        try {
            return steps.take(tick, show, out);
        } catch (NonFiniteException e) {
            stop(Report.Outcome.DIVERGED, Report.Incident.Kind.DECLINED, e.getMessage(), out);
        } catch (DeclinedException e) {
            if (e.outcome() == Report.Outcome.STOPPED) {
                report(out);
                broken = new Message.Broken(e.outcome(), e.getMessage());
                out.send(plan.hub(), broken);
            } else {
                stop(
                        e.outcome(),
                        Report.Incident.Kind.DECLINED,
                        e.getMessage(),
                        out); // No other peer can stand in for it.
            }
        }
        return false;
    }

    /** Ends the run. */
    final void stop(Report.Outcome outcome, Report.Incident.Kind kind, String reason, Outbox out) {
        broken = new Message.Broken(outcome, "peer " + peer + ", step " + tick + ": " + reason);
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
        return counts.status(tick, half.model(), out.wireBytes());
    }

    /** A neighbour has a long step to take. */
    final void works(int from, Message.Working working, Outbox out) {
        E edge = edge(from);
        if (edge != null) {
            edge.timeout.works(working.againNanos(), out.nanos());
        }
    }

    /** Has itself woken up to see whether something is overdue. */
    final void arm(Outbox out) {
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
                askAgain(out);
            }
        } else if (steps.gradients.arrived(timer)) {
            step(out);
            goOn(out);
        } else {
            Message.Working working = steps.gradients.due(timer, out);
            for (int k = 0; working != null && k < edges.length; k++) {
                out.send(edges[k].neighbour, working);
            }
        }
    }

    /** Tells the coordinator where it stands. */
    abstract void report(Outbox out);

    /** Takes the step that is due, or the rest of one that waited for a gradient. */
    abstract void step(Outbox out);

    /** Does what had to wait for a step, and what can be done now. */
    abstract void goOn(Outbox out);

    /** Asks for what is overdue. */
    abstract void askAgain(Outbox out);
}
