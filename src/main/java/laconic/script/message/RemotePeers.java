package laconic.script.message;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.compress.coding.Chunks;
import laconic.node.gossip.MeanTree;
import laconic.node.gossip.PeerCalls;
import laconic.node.gossip.PeerReply;

/** Carries a gossip node's {@link PeerCalls}. */
public record RemotePeers(RemoteCalls calls, Supplier<Chunks.Spool> spools) implements PeerCalls {

    @Override
    public PeerReply<Model> model(int peer) {
        Chunks.Spool file = spools.get();
        return reply(calls.call(peer, new LoopRequest.PeerModel(), file::append)
                .thenApply(whole -> whole == null
                        ? null
                        : new Model(whole.round(), file.chunks().arrays())));
    }

    @Override
    public PeerReply<Long> shown(int peer, long heldDigest, Consumer<byte[]> sink) {
        return reply(calls.call(peer, new LoopRequest.Shown(heldDigest), sink)
                .thenApply(whole -> whole == null ? null : whole.round()));
    }

    @Override
    public PeerReply<byte[]> meanPart(int peer, MeanPart request) {
        return reply(calls.call(peer, new LoopRequest.PartOfMean(request)));
    }

    @Override
    public PeerReply<Long> prepareReturn(int peer, long order, int epoch, long tick, int source) {
        return reply(calls.call(peer, new LoopRequest.PeerReturn(order, epoch, tick, source)));
    }

    @Override
    public PeerReply<Boolean> copy(int peer, long order, List<Integer> neighbours) {
        return reply(calls.call(peer, new LoopRequest.PeerCopy(order, neighbours)));
    }

    @Override
    public PeerReply<Averaged> average(int peer, MeanTree tree) {
        return reply(calls.call(peer, new LoopRequest.PeerAverage(tree)));
    }

    public static <T> PeerReply<T> reply(CompletableFuture<T> call) {
        PeerReply<T> reply = new PeerReply<>();
        call.whenComplete((result, e) -> reply.complete(result));
        return reply;
    }

    public static <T> CompletableFuture<T> future(PeerReply<T> reply) {
        CompletableFuture<T> future = new CompletableFuture<>();
        reply.whenDone(() -> future.complete(reply.value()));
        return future;
    }
}
