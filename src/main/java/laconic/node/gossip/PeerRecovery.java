package laconic.node.gossip;

import laconic.coding.DecodeException;
import laconic.method.GossipMethod;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.replica.CatchUp;
import laconic.replica.Outlet;

/**
 * How a new process of a peer gets back what the peer showed: its neighbours' copies of x̂_i are its checkpoint. It asks all of
 * them for version and digest, then the one with the newest copy for the vector; if nobody holds one, it begins as the method
 * does.
 */
final class PeerRecovery {

    private final Edge[] edges;
    private final Outlet own;
    private final GossipMethod.PeerHalf half;
    private Edge asked;
    private int asking;
    private String contradiction;

    PeerRecovery(Edge[] edges, Outlet own, GossipMethod.PeerHalf half) {
        this.edges = edges;
        this.own = own;
        this.half = half;
    }

    /** Asks those that have not answered. */
    void ask(Outbox out) {
        if (asked != null && (asked.epoch != asking || asked.timeout.isOver(out.nanos()))) {
            asked = null;
        }
        for (Edge edge : edges) {
            if (!edge.suspended() && edge.recalled() == null) {
                out.send(edge.neighbour, new Message.Recall(edge.epoch, false));
            }
        }
    }

    /** An answer. */
    void take(Edge edge, Message.Recollection recollection) throws DecodeException {
        if (recollection.state().length > 0) {
            own.check(recollection.state());
        }
        edge.recalled(recollection);
    }

    /** What neighbours say that cannot be; null if nothing. */
    String contradiction() {
        return contradiction;
    }

    /** Takes the newest copy that a neighbour holds; true if it has one, or there is none. */
    boolean done(Outbox out) {
        Edge best = null;
        for (Edge edge : edges) {
            if (edge.suspended()) {
                continue;
            }
            if (edge.recalled() == null) {
                return false;
            }
            if (edge.recalled().version() > (best == null ? 0 : best.recalled().version())) {
                best = edge;
            }
        }
        if (best != null && best.recalled().state().length == 0) {
            if (best != asked) {
                asked = best;
                asking = best.epoch;
                best.timeout.ask(out.nanos());
                out.send(best.neighbour, new Message.Recall(best.epoch, true));
            }
            return false;
        }
        return best == null || restore(best.recalled());
    }

    private boolean restore(Message.Recollection best) {
        for (Edge edge : edges) {
            boolean held = !edge.suspended() && edge.recalled().version() == best.version();
            if (held && edge.recalled().digest() != best.digest()) {
                contradiction = "two neighbours hold different copies of this peer's vector";
                return false;
            }
            edge.begin(held, best.version());
        }
        own.take(new CatchUp.Snapshot(best.version(), best.state(), null));
        if (own.digest() != best.digest()) {
            contradiction = "a neighbour's copy of this peer's vector differs from its digest";
            return false;
        }
        half.restore(own.now());
        return true;
    }
}
