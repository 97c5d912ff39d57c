package laconic.node.gossip;

import laconic.method.GossipMethod;
import laconic.node.AdaptiveTimeout;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.replica.Replica;

/** One peer's end of a gossip edge: holds the copy of the neighbour's vector, and the neighbour's reply during this peer's recovery. */
abstract class Edge {

    final int neighbour;
    /** The copy of the neighbour's vector. */
    final Replica theirs;

    final AdaptiveTimeout timeout;
    /** The epoch of both ends. In asynchronous gossip, the epoch in which the newer of their processes began. */
    int epoch;

    /** Whether the neighbour is lost: nobody waits for it. */
    boolean suspended;

    private Message.Gossip early;
    private Message.RecallReply recollection;

    Edge(GossipMethod method, Plan plan, int neighbour) {
        this.neighbour = neighbour;
        int address = method.stream().address(neighbour, plan.n());
        theirs = new Replica(method.copy(), address, plan.randomness());
        timeout = new AdaptiveTimeout(plan.retry());
    }

    /** Restarts sending this peer's vector. If {@code held}, the neighbour has this version already; otherwise it needs the whole state. */
    abstract void begin(boolean held, long version);

    /** Stores a message that arrived too early, in place of any stored before. */
    final void defer(Message.Gossip message) {
        early = message;
    }

    /** Removes and returns the stored message; null if there is none. */
    final Message.Gossip takeDeferred() {
        Message.Gossip message = early;
        early = null;
        return message;
    }

    /** Describes this end's copy to a neighbour that has lost its vector. */
    final Message.RecallReply recollection(boolean blank, boolean whole) {
        long version = blank ? 0 : theirs.version();
        return new Message.RecallReply(
                epoch, version, theirs.digest(), whole ? theirs.now().clone() : new double[0]);
    }

    /** The neighbour's description of its copy of this peer's vector; null until it replies. */
    final Message.RecallReply recalled() {
        return recollection;
    }

    final void recalled(Message.RecallReply what) {
        if (recollection == null || recollection.state().length == 0) {
            recollection = what;
        }
    }

    final void forgetRecalled() {
        recollection = null;
    }
}
