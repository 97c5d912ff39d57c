package laconic.batch;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.report.page.SeedMean;

/**
 * The runs of a sweep that differ in their seed alone.
 *
 * @param values of the other keys that vary
 * @param runs at least one
 */
public record Combination(Map<String, String> values, List<RunOutcome> runs) {

    static final String SEED = "seed";

    /** The combinations of some runs, in the order of their first ones. */
    public static List<Combination> of(List<RunOutcome> runs) {
        Map<Map<String, String>, List<RunOutcome>> grouped = runs.stream()
                .collect(Collectors.groupingBy(run -> without(run.values()), LinkedHashMap::new, Collectors.toList()));
        return grouped.entrySet().stream()
                .map(each -> new Combination(each.getKey(), each.getValue()))
                .toList();
    }

    private static Map<String, String> without(Map<String, String> values) {
        Map<String, String> rest = new LinkedHashMap<>(values);
        rest.remove(SEED);
        return rest;
    }

    /** The mean over the seeds; NaN where it is not known of all. */
    public double of(RankingMetric by) {
        return SeedMean.of(
                        by.column(),
                        runs.stream().mapToDouble(run -> run.of(by)).toArray())
                .value();
    }

    /** Whether any seed diverged. */
    public boolean diverged() {
        return runs.stream().anyMatch(RunOutcome::diverged);
    }

    /** Whether every seed came to the gap at which it was to stop. */
    public boolean met() {
        return runs.stream().allMatch(RunOutcome::met);
    }

    /** The better one first; by a cost, what did not come to the gap goes after all that did, by its gap. */
    public static Comparator<Combination> by(RankingMetric by) {
        Comparator<Combination> diverged = Comparator.comparing(Combination::diverged);
        return by.cost()
                ? diverged.thenComparing(each -> !each.met())
                        .thenComparingDouble(each -> each.of(each.met() ? by : RankingMetric.GAP))
                : diverged.thenComparingDouble(each -> by.highest() ? -each.of(by) : each.of(by));
    }

    /** Whether it can be called best: it has an end, and the number that counts. */
    public boolean ranks(RankingMetric by) {
        return !diverged() && !Double.isNaN(of(by)) && (!by.cost() || met());
    }
}
