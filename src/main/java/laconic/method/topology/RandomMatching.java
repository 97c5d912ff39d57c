package laconic.method.topology;

import java.util.BitSet;
import java.util.stream.IntStream;
import laconic.math.Randomness;

/**
 * Randomized gossip in pairs: every tick has a new, uniformly drawn perfect matching, and each node averages with its partner. Where n is
 * odd, one node is alone. W = (I + P)/2 with the matching's permutation P, so that W² = W, and E W has the weight 1/(2(n − 1)) on every
 * pair, 1/(2n) for odd n. After Boyd et al. 2006, where one pair meets at a time.
 */
public final class RandomMatching extends DrawnMixing {

    /** The number of ticks whose matchings are cached. That suffices, because nodes are at nearly the same tick. */
    private static final int RECENT = 64;

    private record Matching(long tick, int[] partners) {}

    private final BitSet nodes;
    /** A matching is never changed: nodes on several threads may find it here or draw it again. */
    private final Matching[] recent = new Matching[RECENT];

    public RandomMatching(int n, Randomness randomness) {
        this(n, IntStream.range(0, n).collect(BitSet::new, BitSet::set, BitSet::or), randomness);
    }

    private RandomMatching(int n, BitSet nodes, Randomness randomness) {
        super(n, 1.0 / (n % 2 == 0 ? n - 1 : n), randomness);
        this.nodes = nodes;
    }

    @Override
    double weight(int i, int j) {
        return nodes.get(i) && nodes.get(j) ? 0.5 : 0;
    }

    @Override
    boolean meet(long tick, int i, int j) {
        return partners(tick)[i] == j;
    }

    private int[] partners(long tick) {
        int place = (int) (tick % RECENT);
        Matching known = recent[place];
        if (known == null || known.tick != tick) {
            known = new Matching(tick, pair(tick));
            recent[place] = known;
        }
        return known.partners;
    }

    private int[] pair(long tick) {
        int[] order = draw(tick).permutation(n());
        int[] partners = new int[order.length];
        for (int k = 0; k < order.length; k++) {
            int other = k ^ 1;
            partners[order[k]] = order[other < order.length ? other : k];
        }
        return partners;
    }

    /** The matching among these nodes. A node whose partner is not among them is alone at that tick. */
    @Override
    public RandomMatching among(BitSet some) {
        BitSet left = (BitSet) nodes.clone();
        left.and(some);
        return new RandomMatching(n(), left, randomness);
    }
}
