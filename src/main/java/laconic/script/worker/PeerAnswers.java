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
        return switch (request) {
            case LoopRequest.PeerModel _, LoopRequest.ToNeighbour<?> _ -> true;
            case LoopRequest.PeerReturn _, LoopRequest.PeerCopy _, LoopRequest.PeerAverage _ -> isOfHub;
            default -> false;
        };
    }

    static CompletableFuture<?> answer(LoopPeerNode peer, LoopRequest<?> request, Outbox out) {
        return switch (request) {
            case LoopRequest.PeerReturn it ->
                RemotePeers.future(peer.prepareReturn(it.order(), it.epoch(), it.tick(), it.source(), out));
            case LoopRequest.PeerCopy it -> RemotePeers.future(peer.copy(it.order(), it.neighbours()));
            case LoopRequest.PeerAverage it -> RemotePeers.future(peer.average(it.tree()));
            case LoopRequest.PartOfMean it -> RemotePeers.future(peer.meanPart(it.request()));
            case LoopRequest.Shown(long heldDigest) -> {
                long digest = peer.shown().digest();
                yield CompletableFuture.completedFuture(
                        digest == heldDigest
                                ? new LoopRequest.Bulk(digest, List.of())
                                : whole(digest, Ranges.of(List.of(peer.shown().state()))));
            }
            case LoopRequest.PeerModel _ -> {
                Ranges model = peer.liveModel();
                yield CompletableFuture.completedFuture(model == null ? null : whole(peer.tick(), model));
            }
            default -> throw new IllegalArgumentException("a peer does not expect " + request);
        };
    }

    private static LoopRequest.Bulk whole(long round, Ranges vector) {
        return RemoteCalls.model(round, vector, !vector.isPacked());
    }
}
