package laconic.node.gossip;

import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** The coordinator's requests to absent peers to prepare their return, and the ticks of the models that these peers then hold. */
final class Returns {

    /** By absent peer, the result of {@link PeerCalls#prepareReturn}. */
    private final Map<Integer, PeerReply<Long>> replies = new TreeMap<>();

    /** Whether the requests were made while a peer was live. */
    private boolean haveSource;

    /**
     * Asks each reachable absent peer that has no valid request.
     *
     * @param call takes that peer and the source of its model
     */
    void request(BitSet reachable, BitSet live, BiFunction<Integer, Integer, PeerReply<Long>> call, Runnable onReply) {
        replies.keySet().removeIf(peer -> !reachable.get(peer) || haveSource == live.isEmpty());
        haveSource = !live.isEmpty();
        int source = haveSource ? live.nextSetBit(0) : PeerCalls.NO_SOURCE;
        reachable.stream()
                .filter(peer -> !live.get(peer) && !replies.containsKey(peer))
                .forEach(peer -> {
                    replies.put(peer, call.apply(peer, source));
                    replies.get(peer).whenDone(onReply);
                });
    }

    /** The peers that are ready, with a model of this tick or a later one. */
    BitSet preparedFrom(long tick) {
        BitSet prepared = new BitSet();
        replies.forEach((peer, held) -> prepared.set(peer, held.value() != null && held.value() >= tick));
        return prepared;
    }

    /** All peers that were asked must be ready. */
    long newestTick() {
        return replies.values().stream().mapToLong(PeerReply::value).max().orElseThrow();
    }

    void forget(int peer) {
        replies.remove(peer);
    }

    void forgetFailed() {
        replies.values().removeIf(held -> held.isDone() && held.value() == null);
    }
}
