package laconic.node.gossip;

import laconic.math.SeededRandomness;
import laconic.math.StateVector;

/** A count sketch of a sample of a model. It is linear, and keeps lengths to within about a tenth, so it shows how far peers are apart. */
final class Sketch {

    /** A peer reports its sketch once in so many ticks. */
    static final int EVERY = 16;

    static final int BUCKETS = 128;
    private static final int SAMPLE = 1 << 16;

    private Sketch() {}

    static double[] of(StateVector model) {
        int stride = model.length() / SAMPLE | 1; // odd, so that the sample is not one column
        double scale = Math.sqrt(stride);
        double[] sketch = new double[BUCKETS];
        double[] entry = new double[1];
        for (long j = 0; j < model.length(); j += stride) {
            long hash = SeededRandomness.mix(j);
            model.read((int) j, 1, entry, 0);
            sketch[Math.floorMod(hash, BUCKETS)] += (hash < 0 ? -scale : scale) * entry[0];
        }
        return sketch;
    }
}
