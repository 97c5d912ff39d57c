package laconic.batch;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import laconic.experiment.BadInputException;
import laconic.node.Column;
import laconic.node.Measure;

/**
 * What runs are compared by: a column of {@code rounds.csv}, or a quantity of the pages.
 *
 * @param name for people and files
 * @param highest whether higher values are better
 */
public record RankingMetric(String name, String column, boolean highest) {

    public static final RankingMetric BITS = new RankingMetric("bits", "total_bits", false);
    public static final RankingMetric ROUNDS = new RankingMetric("rounds", Column.ROUND.key(), false);
    public static final RankingMetric SECONDS = new RankingMetric("seconds", Column.TIME_S.key(), false);
    public static final RankingMetric GAP = of(new Measure(Column.GAP.key(), false));
    public static final RankingMetric LOSS = of(new Measure(Column.LOSS.key(), false));
    public static final RankingMetric ACCURACY = of(new Measure(Column.ACCURACY.key(), true));
    public static final RankingMetric CONSENSUS =
            new RankingMetric("consensus", Column.CONSENSUS_DISTANCE.key(), false);

    /** Those that every sweep's table may have, in its order. */
    public static final List<RankingMetric> USUAL = List.of(ROUNDS, LOSS, GAP, ACCURACY, CONSENSUS, BITS, SECONDS);

    private static final Set<String> FURTHER_COSTS =
            Set.of("up_bits", "down_bits", "gossip_bits", "theory_bits", "bits_per_worker");

    public static RankingMetric of(Measure measure) {
        return new RankingMetric(measure.column(), measure.column(), measure.highest());
    }

    /**
     * As {@code --by} takes it.
     *
     * @throws BadInputException if it names nothing, or does not say which values are better
     */
    public static RankingMetric parse(String text) {
        String word = text.toLowerCase(Locale.ROOT).replace('-', '_');
        if (FURTHER_COSTS.contains(word)) {
            return new RankingMetric(word, word, false);
        }
        return USUAL.stream()
                .filter(each -> each.name.equals(word) || each.column.equals(word))
                .findFirst()
                .or(() -> Optional.ofNullable(Measure.parse(text)).map(RankingMetric::of))
                .orElseThrow(() -> new BadInputException(
                        "--by " + text + " is not allowed; it must be bits, up_bits, down_bits, rounds, seconds, or "
                                + Measure.ALLOWED));
    }

    /** Whether it is what a result costs. That says something only of runs that came to the same gap. */
    public boolean cost() {
        return List.of(BITS, ROUNDS, SECONDS).contains(this) || FURTHER_COSTS.contains(column);
    }

    /** Whether it is measured against the optimum of the run's own function. */
    public boolean needsOneFunction() {
        return cost() || equals(GAP);
    }

    @Override
    public String toString() {
        return name;
    }
}
