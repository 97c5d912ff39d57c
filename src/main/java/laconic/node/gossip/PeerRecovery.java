package laconic.node.gossip;

import laconic.compress.coding.DecodeException;
import laconic.method.GossipMethod;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.replica.CatchUp;
import laconic.replica.Outlet;

/**
 * Recovers a restarted gossip peer's vector x̂_i from its neighbours' copies. It asks all neighbours for version and digest, then fetches
 * the newest copy. If no neighbour has a copy, the peer begins from the method's initial state.
 */
final class PeerRecovery {

    private final Edge[] edges;
    private final Outlet own;
    private final GossipMethod.PeerHalf half;
    private Edge asked;
    private int askedEpoch;
    private String contradiction;
    private boolean hasRestored;

    PeerRecovery(Edge[] edges, Outlet own, GossipMethod.PeerHalf half) {
        this.edges = edges;
        this.own = own;
        this.half = half;
    }

    /** Asks the neighbours that have not replied. */
    void ask(Outbox out) {
        if (asked != null && (asked.epoch != askedEpoch || asked.timeout.isExpired(out.nanos()))) {
            asked = null;
        }
        for (Edge edge : edges) {
            if (!edge.suspended && edge.recalled() == null) {
                out.send(edge.neighbour, new Message.Recall(edge.epoch, false));
            }
        }
    }

    void onReply(Edge edge, Message.RecallReply recollection) throws DecodeException {
        if (recollection.state().length > 0) {
            own.check(recollection.state());
        }
        edge.recalled(recollection);
    }

    /** Describes an inconsistency in the neighbours' replies; null if there is none. */
    String contradiction() {
        return contradiction;
    }

    /** Requests or restores the newest copy. Returns true once it is restored, or if no neighbour has a copy. */
    boolean tryFinish(Outbox out) {
        Edge best = null;
        for (Edge edge : edges) {
            if (edge.suspended) {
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
                askedEpoch = best.epoch;
                best.timeout.onRequest(out.nanos());
                out.send(best.neighbour, new Message.Recall(best.epoch, true));
            }
            return false;
        }
        return best == null || restore(best.recalled());
    }

    private boolean restore(Message.RecallReply best) {
        for (Edge edge : edges) {
            boolean held = !edge.suspended && edge.recalled().version() == best.version();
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
        hasRestored = true;
        return true;
    }

    /** Whether the vector has come from a neighbour. */
    boolean hasRestored() {
        return hasRestored;
    }

    /** Takes a vector that no neighbour holds. */
    void restoreWithoutCopies(CatchUp.Snapshot stored) {
        for (Edge edge : edges) {
            edge.begin(false, stored.version());
        }
        own.take(stored);
        half.restore(stored.state());
    }
}
