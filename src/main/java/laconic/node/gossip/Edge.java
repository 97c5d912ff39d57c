package laconic.node.gossip;

import laconic.method.GossipMethod;
import laconic.node.AdaptiveTimeout;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.replica.Replica;

/** One end of an edge of a gossip graph: what it holds of the neighbour's vector, and what the neighbour says of its own. */
abstract class Edge {

    final int neighbour;
    /** The copy of the neighbour's vector. */
    final Replica theirs;

    final AdaptiveTimeout timeout;
    /** The epoch that both ends are in, or in which the later of their processes began. */
    int epoch;

    /** Whether the neighbour is lost: nobody waits for it. */
    boolean suspended;

    private Message.Gossip early;
    private Message.Recollection recollection;

    Edge(GossipMethod method, Plan plan, int neighbour) {
        this.neighbour = neighbour;
        int address = method.stream().address(neighbour, plan.n());
        theirs = new Replica(method.copy(), address, plan.randomness());
        timeout = new AdaptiveTimeout(plan.retry());
    }

    final boolean suspended() {
        return suspended;
    }

    /** This end's own vector begins anew; the neighbour holds this version of it already, or needs the whole state. */
    abstract void begin(boolean held, long version);

    /** Keeps what came too early. */
    final void keep(Message.Gossip message) {
        early = message;
    }

    /** What was kept, once; null for nothing. */
    final Message.Gossip kept() {
        Message.Gossip message = early;
        early = null;
        return message;
    }

    /** What this end remembers of the neighbour's vector, for a neighbour that has lost it. */
    final Message.Recollection recollection(boolean blank, boolean whole) {
        long version = blank ? 0 : theirs.version();
        return new Message.Recollection(
                epoch, version, theirs.digest(), whole ? theirs.now().clone() : new double[0]);
    }

    /** What the neighbour remembers; null where it has not said. */
    final Message.Recollection recalled() {
        return recollection;
    }

    final void recalled(Message.Recollection what) {
        if (recollection == null || recollection.state().length == 0) {
            recollection = what;
        }
    }

    /** What the neighbour remembered is of no use any more. */
    final void forgetRecalled() {
        recollection = null;
    }
}
