package laconic.method.topology;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A gossip topology over time: which peers average their models at each tick, and with what weights. It is one {@link MixingMatrix}, a
 * repeating sequence of them, or one drawn for every tick. Two nodes are neighbours when they may meet at some tick; the increments written
 * in between are delivered when they meet.
 */
public interface Mixing {

    /** The period of a mixing that is drawn anew at every tick. */
    int ENDLESS = Integer.MAX_VALUE;

    int n();

    /** W of tick t ≥ 0. */
    MixingMatrix at(long tick);

    /** w_ij of a tick, i ≠ j. */
    default double weight(long tick, int i, int j) {
        return at(tick).weight(i, j);
    }

    /** T ≥ 1 with W of tick t + T = W of tick t; {@link #ENDLESS} where there is none. */
    int period();

    /** The mean of W over a period, or its expectation. */
    default MixingMatrix mean() {
        return MixingMatrix.mean(this);
    }

    /** The same rule's mixing of these nodes and the edges between them; the other nodes are isolated. */
    Mixing among(BitSet nodes);

    /** The parts into which the edges between these nodes connect them, in the order of their first nodes. */
    default List<BitSet> parts(BitSet nodes) {
        List<BitSet> parts = new ArrayList<>();
        BitSet left = (BitSet) nodes.clone();
        for (int first = left.nextSetBit(0); first >= 0; first = left.nextSetBit(first)) {
            BitSet part = new BitSet();
            ArrayDeque<Integer> reached = new ArrayDeque<>(List.of(first));
            left.clear(first);
            while (!reached.isEmpty()) {
                int i = reached.remove();
                part.set(i);
                for (int j : neighbours(i)) {
                    if (left.get(j)) {
                        left.clear(j);
                        reached.add(j);
                    }
                }
            }
            parts.add(part);
        }
        return parts;
    }

    /** How many nodes node i meets at a tick, on average. */
    default double neighboursPerTick(int i) {
        double met = 0;
        for (int tick = 0; tick < period(); tick++) {
            met += (double) at(tick).neighbours(i).length / period();
        }
        return met;
    }

    /** The nodes that node i may meet at some tick, ascending. */
    default int[] neighbours(int i) {
        return IntStream.range(0, period())
                .flatMap(tick -> IntStream.of(at(tick).neighbours(i)))
                .distinct()
                .sorted()
                .toArray();
    }

    /** The pairs of nodes that ever meet, each with the lower number first, in ascending order. */
    default Stream<int[]> edges() {
        return IntStream.range(0, n())
                .boxed()
                .flatMap(i -> IntStream.of(neighbours(i)).filter(j -> i < j).mapToObj(j -> new int[] {i, j}));
    }
}
