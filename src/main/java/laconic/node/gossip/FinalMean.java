package laconic.node.gossip;

import java.util.BitSet;
import java.util.SortedMap;
import laconic.math.Ranges;
import laconic.node.evaluation.HubModel;
import laconic.node.gossip.PeerCalls.Averaged;

/**
 * The model of a {@link LoopCoordinatorNode}, which only the peers hold. During the run each peer's own model stands for it. At the end it
 * is the peers' mean.
 */
final class FinalMean implements HubModel {

    /** The peers that hold the mean. */
    final BitSet holders = new BitSet();

    /** Whether the run has come to its end, and needs the mean. */
    boolean isRequested;

    private long digest;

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
