package laconic.method.topology;

import java.util.stream.IntStream;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Randomness;

/**
 * Gossip mixing weights that are drawn at random for every tick; every node draws the same ones. Whether two nodes meet at a tick does not
 * depend on who else takes part. The weight of a missing edge stays with its two ends, so that every W is symmetric and doubly stochastic.
 */
abstract class DrawnMixing implements Mixing {

    private final int n;
    private final double probability;
    final Randomness randomness;

    /** @param probability the probability that two neighbours meet at a tick */
    DrawnMixing(int n, double probability, Randomness randomness) {
        this.n = n;
        this.probability = probability;
        this.randomness = randomness;
    }

    /** w_ij, i ≠ j, at the ticks at which the two meet; 0 if they never do. */
    abstract double weight(int i, int j);

    /** Whether two neighbours meet at a tick. */
    abstract boolean meet(long tick, int i, int j);

    /** The random choices of a tick. */
    final Draw draw(long tick) {
        return randomness.draw(Purpose.GRAPH, 0, tick);
    }

    @Override
    public final int n() {
        return n;
    }

    @Override
    public final double weight(long tick, int i, int j) {
        double weight = i == j ? 0 : weight(i, j);
        return weight > 0 && meet(tick, i, j) ? weight : 0;
    }

    @Override
    public final MixingMatrix at(long tick) {
        return MixingMatrix.of(n, (i, j) -> weight(tick, i, j));
    }

    @Override
    public final int period() {
        return ENDLESS;
    }

    @Override
    public final MixingMatrix mean() {
        return MixingMatrix.of(n, (i, j) -> probability * weight(i, j));
    }

    @Override
    public final int[] neighbours(int i) {
        return IntStream.range(0, n).filter(j -> j != i && weight(i, j) > 0).toArray();
    }

    @Override
    public final double neighboursPerTick(int i) {
        return probability * neighbours(i).length;
    }
}
