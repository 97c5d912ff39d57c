package laconic.method;

import java.util.HashMap;
import java.util.Map;

/** The scratch arrays of all ranges of one node. */
final class SharedScratch implements ServerMethod.Scratch {

    private final Map<String, double[]> arrays = new HashMap<>();

    @Override
    public double[] scratch(String purpose, int length) {
        return arrays.computeIfAbsent(purpose + " " + length, absent -> new double[length]);
    }
}
