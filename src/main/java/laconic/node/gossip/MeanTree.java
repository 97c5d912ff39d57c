package laconic.node.gossip;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.method.topology.Mixing;

/**
 * The tree along which the peers compute their mean, in one attempt.
 *
 * @param order the number of the coordinator's order
 * @param tick at which the peers have paused
 * @param parents by peer; {@link #NOBODY} for the root, and for a peer that takes no part
 * @param counted the peers whose models count. The others only get the mean
 * @param isLast whether the run ends with this mean
 */
public record MeanTree(long order, long tick, List<Integer> parents, List<Integer> counted, boolean isLast) {

    static final int NOBODY = -1;

    /** The tree is shallow, and has the graph's edges unless lost peers have divided the graph. */
    static MeanTree of(long order, long tick, Mixing mixing, int n, BitSet members, BitSet counted) {
        Integer[] parents = new Integer[n];
        Arrays.fill(parents, NOBODY);
        // A child costs its parent's link about as much time as a further level does.
        int[] costs = new int[n];
        List<Integer> attached = new ArrayList<>(List.of(members.nextSetBit(0)));
        BitSet left = (BitSet) members.clone();
        left.clear(attached.get(0));
        while (!left.isEmpty()) {
            int parent = attached.get(0);
            int child = left.nextSetBit(0);
            int least = Integer.MAX_VALUE;
            for (int each : attached) {
                for (int neighbour : mixing.neighbours(each)) {
                    if (left.get(neighbour) && costs[each] < least) {
                        least = costs[each];
                        parent = each;
                        child = neighbour;
                    }
                }
            }
            parents[child] = parent;
            costs[child] = ++costs[parent];
            attached.add(child);
            left.clear(child);
        }
        return new MeanTree(
                order, tick, List.of(parents), counted.stream().boxed().toList(), false);
    }

    MeanTree asLast() {
        return new MeanTree(order, tick, parents, counted, true);
    }

    List<Integer> children(int peer) {
        return IntStream.range(0, parents.size())
                .filter(each -> parents.get(each) == peer)
                .boxed()
                .toList();
    }
}
