package laconic.node.gossip;

import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import laconic.math.Ranges;
import laconic.node.evaluation.HubModel;
import laconic.node.gossip.PeerCalls.Averaged;

/**
 * The model of a {@link LoopCoordinatorNode}, which only the peers hold. During the run each peer's own model stands for it. At the end it
 * is the peers' mean.
 */
final class FinalMean implements HubModel {

    private static final int LAST_TICKS = 16;

    /** The peers that hold the mean. */
    final BitSet holders = new BitSet();

    /** Whether the run has come to its end, and needs the mean. */
    boolean isRequested;

    private long digest;

    /** Whether a peer that has left at a tick counts at the end. A peer that returns just too late outlasts the others by a few ticks. */
    static boolean endsWithRun(long tick, long lastTick) {
        return lastTick - tick <= LAST_TICKS;
    }

    /** Those of these peers whose models the mean has not counted. */
    static List<Integer> lacking(BitSet peers, SortedMap<Integer, Averaged> results) {
        return peers.stream()
                .filter(peer -> !results.containsKey(peer) || !results.get(peer).hasCounted())
                .boxed()
                .toList();
    }

    /** Returns how far the peers were apart. */
    Spread take(SortedMap<Integer, Averaged> results) {
        results.keySet().forEach(holders::set);
        Averaged first = results.get(results.firstKey());
        digest = first.digest();
        double distance = results.values().stream()
                .filter(Averaged::hasCounted)
                .mapToDouble(Averaged::distance)
                .average()
                .orElse(0);
        return new Spread(distance, first.moved());
    }

    @Override
    public Ranges ranges() {
        return Ranges.NONE;
    }

    @Override
    public long digest() {
        return digest;
    }

    @Override
    public boolean isCommon() {
        return !holders.isEmpty();
    }

    @Override
    public boolean isHeldBy(int node) {
        return !isCommon() || holders.get(node);
    }
}
