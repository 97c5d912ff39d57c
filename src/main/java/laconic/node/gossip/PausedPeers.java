package laconic.node.gossip;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.math.Vectors;

/** The peers that have completed the granted tick, with the sketches of their models. */
final class PausedPeers {

    private final BitSet paused = new BitSet();
    private final Map<Integer, double[]> sketches = new TreeMap<>();

    /** Before the first tick all n peers count as paused. */
    PausedPeers(int n) {
        paused.set(0, n);
    }

    void add(int peer, double[] sketch) {
        sketches.put(peer, sketch);
        paused.set(peer);
    }

    boolean has(int peer) {
        return paused.get(peer);
    }

    void clear() {
        paused.clear();
        sketches.clear();
    }

    /** How far the sketches are apart. */
    Spread spread() {
        List<Consumer<double[]>> all = sketches.values().stream()
                .<Consumer<double[]>>map(each -> sum -> Vectors.add(each, sum))
                .toList();
        return Spread.of(all, new double[Sketch.BUCKETS]);
    }
}
