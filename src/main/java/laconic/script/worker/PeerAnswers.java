package laconic.script.worker;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import laconic.math.Ranges;
import laconic.node.Outbox;
import laconic.node.gossip.LoopPeerNode;
import laconic.script.message.LoopRequest;
import laconic.script.message.RemoteCalls;
import laconic.script.message.RemotePeers;

/** Passes the requests that {@link RemotePeers} makes on to a gossiping peer. */
final class PeerAnswers {

    private PeerAnswers() {}

    static boolean isForPeer(LoopRequest<?> request, boolean isOfHub) {
        return request instanceof LoopRequest.PeerModel
                || request instanceof LoopRequest.ToNeighbour
                || isOfHub
                        && (request instanceof LoopRequest.PeerReturn
                                || request instanceof LoopRequest.PeerCopy
                                || request instanceof LoopRequest.PeerAverage);
    }

    static CompletableFuture<?> answer(LoopPeerNode peer, LoopRequest<?> request, Outbox out) {
        if (request instanceof LoopRequest.PeerReturn it) {
            return RemotePeers.future(peer.prepareReturn(it.order(), it.epoch(), it.tick(), it.source(), out));
        } else if (request instanceof LoopRequest.PeerCopy it) {
            return RemotePeers.future(peer.copy(it.order(), it.neighbours()));
        } else if (request instanceof LoopRequest.PeerAverage it) {
            return RemotePeers.future(peer.average(it.tree()));
        } else if (request instanceof LoopRequest.PartOfMean it) {
            return RemotePeers.future(peer.meanPart(it.request()));
        } else if (request instanceof LoopRequest.Shown it) {
            long digest = peer.shown().digest();
            return CompletableFuture.completedFuture(
                    digest == it.heldDigest()
                            ? new LoopRequest.Bulk(digest, List.of())
                            : whole(digest, Ranges.of(List.of(peer.shown().state()))));
        }
        Ranges model = peer.liveModel();
        return CompletableFuture.completedFuture(model == null ? null : whole(peer.tick(), model));
    }

    private static LoopRequest.Bulk whole(long round, Ranges vector) {
        return RemoteCalls.model(round, vector, !vector.isPacked());
    }
}
