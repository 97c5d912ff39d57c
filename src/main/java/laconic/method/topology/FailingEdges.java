package laconic.method.topology;

import java.util.BitSet;
import laconic.math.Randomness;

/**
 * A gossip topology with random link failures: at each tick every edge is present independently with probability p. E W = (1 − p) I + p W
 * of the whole graph.
 */
public final class FailingEdges extends DrawnMixing {

    private final MixingMatrix whole;
    private final double activation;

    /** @param activation p, in (0, 1] */
    public FailingEdges(MixingMatrix whole, double activation, Randomness randomness) {
        super(whole.n(), activation, randomness);
        this.whole = whole;
        this.activation = activation;
    }

    @Override
    double weight(int i, int j) {
        return whole.weight(i, j);
    }

    @Override
    boolean meet(long tick, int i, int j) {
        int pair = Math.min(i, j) * n() + Math.max(i, j);
        return draw(tick).uniform(pair) < activation;
    }

    @Override
    public FailingEdges among(BitSet nodes) {
        return new FailingEdges(whole.among(nodes), activation, randomness);
    }
}
