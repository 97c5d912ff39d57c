package laconic.loop.message;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import laconic.coding.Chunks;
import laconic.node.gossip.PeerCalls;
import laconic.node.gossip.PeerReply;

/** Carries a gossip node's {@link PeerCalls}. */
public record RemotePeers(RemoteCalls calls, Supplier<Chunks.Spool> spools) implements PeerCalls {

    @Override
    public PeerReply<Model> model(int peer) {
        Chunks.Spool file = spools.get();
        return reply(calls.call(peer, new LoopRequest.PeerModel(), file::append)
                .thenApply(whole -> whole == null ? null : model(whole.round(), file.chunks())));
    }

    private static Model model(long tick, Chunks numbers) {
        return new Model(tick, sum -> add(numbers, sum));
    }

    private static void add(Chunks numbers, double[] sum) {
        boolean isFloat64 = numbers.length() == (long) Double.BYTES * sum.length;
        int j = 0;
        for (byte[] piece : numbers.arrays()) {
            ByteBuffer bytes = ByteBuffer.wrap(piece).order(ByteOrder.LITTLE_ENDIAN);
            while (bytes.hasRemaining()) {
                sum[j++] += isFloat64 ? bytes.getDouble() : bytes.getFloat();
            }
        }
    }

    @Override
    public PeerReply<Long> prepareReturn(int peer, int epoch, long tick, int source) {
        return reply(calls.call(peer, new LoopRequest.PeerReturn(epoch, tick, source)));
    }

    private static <T> PeerReply<T> reply(CompletableFuture<T> call) {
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
