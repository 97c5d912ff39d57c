package laconic.node.event;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/** Rounds shares to whole percentages that add up to their rounded sum. Three equal shares give 34, 33 and 33. */
public final class Percentages {

    private Percentages() {}

    /** The largest remainders are rounded up. Of equal ones the first name is, so the result does not depend on the order. */
    public static Map<String, Long> of(Map<String, Double> shares) {
        Map<String, Long> whole = new LinkedHashMap<>();
        shares.forEach((name, share) -> whole.put(name, (long) (100 * share)));
        long sum = Math.round(100 * shares.values().stream().reduce(0.0, Double::sum));
        shares.keySet().stream()
                .sorted(Comparator.<String>comparingDouble(name -> whole.get(name) - 100 * shares.get(name))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(Math.max(0, sum - whole.values().stream().reduce(0L, Long::sum)))
                .toList()
                .forEach(name -> whole.merge(name, 1L, Long::sum));
        return whole;
    }
}
