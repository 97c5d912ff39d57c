package laconic.research.batch;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.report.page.SeedMean;

/** The runs of a sweep that differ only in their seed; at least one. {@code values} are those of the other varied keys. */
public record Combination(Map<String, String> values, List<RunOutcome> runs) {

    static final String SEED = "seed";

    /** Groups runs into combinations, in order of first appearance. */
    public static List<Combination> of(List<RunOutcome> runs) {
        Map<Map<String, String>, List<RunOutcome>> grouped = runs.stream()
                .collect(Collectors.groupingBy(
                        run -> without(run.values(), SEED), LinkedHashMap::new, Collectors.toList()));
        return grouped.entrySet().stream()
                .map(each -> new Combination(each.getKey(), each.getValue()))
                .toList();
    }

    static Map<String, String> without(Map<String, String> values, String key) {
        Map<String, String> rest = new LinkedHashMap<>(values);
        rest.remove(key);
        return rest;
    }

    /** The mean over the seeds; NaN if any value is unknown. */
    public double of(RankingMetric by) {
        return SeedMean.of(
                        by.column(),
                        runs.stream().mapToDouble(run -> run.of(by)).toArray())
                .value();
    }

    public boolean diverged() {
        return runs.stream().anyMatch(RunOutcome::diverged);
    }

    /** Whether every seed reached {@code stop.gap}. */
    public boolean reachedGap() {
        return runs.stream().allMatch(RunOutcome::reachedGap);
    }

    /** Orders the best first. By a cost metric, combinations that missed the target gap come last, ordered by gap. */
    public static Comparator<Combination> by(RankingMetric by) {
        Comparator<Combination> diverged = Comparator.comparing(Combination::diverged);
        return by.isCost()
                ? diverged.thenComparing(each -> !each.reachedGap())
                        .thenComparingDouble(each -> each.of(each.reachedGap() ? by : RankingMetric.GAP))
                : diverged.thenComparingDouble(each -> by.highest() ? -each.of(by) : each.of(by));
    }

    /** Whether it may be the best: it did not diverge, has a value of the metric, and for a cost metric reached the target gap. */
    public boolean isRankable(RankingMetric by) {
        return !diverged() && !Double.isNaN(of(by)) && (!by.isCost() || reachedGap());
    }
}
