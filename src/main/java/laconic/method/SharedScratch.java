package laconic.method;

import java.util.HashMap;
import java.util.Map;

/** A pool of temporary arrays that all coordinate ranges of one node share, to save memory. */
public final class SharedScratch implements ServerMethod.Scratch {

    private final Map<String, double[]> arrays = new HashMap<>();

    @Override
    public double[] scratch(String purpose, int length) {
        return arrays.computeIfAbsent(purpose + " " + length, absent -> new double[length]);
    }
}
