package laconic.node.gossip;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import laconic.method.topology.Mixing;

/** One attempt to admit returning peers between two ticks: they and their neighbours copy each other's x̂. */
final class Admission {

    private final BitSet returning;
    private final Order<Boolean> copies;

    /** @param copy orders a peer to copy from these neighbours */
    Admission(
            BitSet live,
            BitSet returning,
            Mixing mixing,
            BiFunction<Integer, List<Integer>, PeerReply<Boolean>> copy,
            Runnable onReply) {
        this.returning = returning;
        BitSet members = (BitSet) live.clone();
        members.or(returning);
        IntFunction<List<Integer>> lacked = peer -> Arrays.stream(mixing.neighbours(peer))
                .filter(other -> members.get(other) && (returning.get(peer) || returning.get(other)))
                .boxed()
                .toList();
        BitSet copiers = new BitSet();
        members.stream()
                .filter(peer -> !returning.isEmpty() && !lacked.apply(peer).isEmpty())
                .forEach(copiers::set);
        copies = new Order<>(copiers, peer -> copy.apply(peer, lacked.apply(peer)), onReply);
    }

    BitSet returning() {
        return returning;
    }

    /** @param ready the peers that are live, or have prepared their return */
    boolean hasFailed(BitSet ready) {
        return copies.hasFailed()
                || !copies.isWithin(ready)
                || !returning.stream().allMatch(ready::get);
    }

    boolean isComplete() {
        return copies.results() != null;
    }
}
