package laconic.node.gossip;

import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** One order of the coordinator to several peers, with their replies. */
final class Order<T> {

    private final SortedMap<Integer, PeerReply<T>> replies = new TreeMap<>();

    /** @param onReply runs after each reply */
    Order(BitSet peers, IntFunction<PeerReply<T>> call, Runnable onReply) {
        peers.stream().forEach(peer -> replies.put(peer, call.apply(peer)));
        replies.values().forEach(each -> each.whenDone(onReply));
    }

    /** Whether all its peers are among these. */
    boolean isWithin(BitSet peers) {
        return replies.keySet().stream().allMatch(peers::get);
    }

    /** The peers that have replied so. */
    BitSet whoReplied(T value) {
        BitSet peers = new BitSet();
        replies.forEach((peer, reply) -> peers.set(peer, value.equals(reply.value())));
        return peers;
    }

    boolean hasFailed() {
        return replies.values().stream().anyMatch(each -> each.isDone() && each.value() == null);
    }

    /** By peer; null until all peers have succeeded. */
    SortedMap<Integer, T> results() {
        SortedMap<Integer, T> results = new TreeMap<>();
        replies.forEach((peer, reply) -> results.put(peer, reply.value()));
        return results.containsValue(null) ? null : results;
    }
}
