package laconic.research.batch;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.experiment.Decimal;

/**
 * Finds one configuration's best values of the tuned keys among the combinations tried so far.
 *
 * @param tried combinations of this configuration, at least one
 * @param keys that are tuned
 */
public record Tuning(List<Combination> tried, List<String> keys, RankingMetric by) {

    private static final MathContext DIGITS = new MathContext(12);

    /** A key whose best value is the largest or smallest tried, and the next value to try. */
    public record Edge(String key, String value, boolean largest, Map<String, String> next) {}

    /** The best combination; if all diverged, the one with the smallest values. */
    public Combination best() {
        boolean none = tried.stream().allMatch(Combination::diverged);
        Comparator<Combination> smallest = Comparator.comparingDouble(
                each -> keys.stream().mapToDouble(key -> number(each, key)).sum());
        return tried.stream().min(none ? smallest : Combination.by(by)).orElseThrow();
    }

    /** The keys whose best value is the largest or the smallest of at least two numbers. */
    public List<Edge> edges() {
        Combination best = best();
        List<Edge> edges = new ArrayList<>();
        for (String key : keys) {
            double[] values =
                    along(key).stream().mapToDouble(each -> number(each, key)).toArray();
            int last = values.length - 1;
            double own = number(best, key);
            if (last < 1 || Double.isNaN(values[last]) || own != values[0] && own != values[last]) {
                continue;
            }
            boolean largest = own == values[last];
            double inner = largest ? values[last - 1] : values[1];
            double next = values[0] > 0 ? own * own / inner : 2 * own - inner;
            Map<String, String> beyond = new LinkedHashMap<>(best.values());
            beyond.put(key, Decimal.text(new BigDecimal(next).round(DIGITS)));
            edges.add(new Edge(key, best.values().get(key), largest, beyond));
        }
        return edges;
    }

    /** The combinations that differ from the best only in {@code key}, sorted by its value. */
    public List<Combination> along(String key) {
        Map<String, String> elsewhere = Combination.without(best().values(), key);
        return tried.stream()
                .filter(each -> Combination.without(each.values(), key).equals(elsewhere))
                .sorted(Comparator.comparingDouble(each -> number(each, key)))
                .toList();
    }

    /** A key's numeric value; NaN if it is no number. */
    public static double number(Combination each, String key) {
        try {
            return Double.parseDouble(each.values().get(key));
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }
}
