package laconic.research.batch;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import laconic.experiment.BadInputException;
import laconic.node.Column;
import laconic.node.Measure;

/** The metric by which a sweep ranks runs: a column of {@code rounds.csv} or a derived quantity. {@code highest}: higher is better. */
public record RankingMetric(String name, String column, boolean highest) {

    public static final RankingMetric BITS = new RankingMetric("bits", "total_bits", false);
    public static final RankingMetric ROUNDS = new RankingMetric("rounds", Column.ROUND.key(), false);
    public static final RankingMetric SECONDS = new RankingMetric("seconds", Column.TIME_S.key(), false);
    public static final RankingMetric GAP = of(new Measure(Column.GAP.key(), false));
    public static final RankingMetric LOSS = of(new Measure(Column.LOSS.key(), false));
    public static final RankingMetric ACCURACY = of(new Measure(Column.ACCURACY.key(), true));
    public static final RankingMetric CONSENSUS =
            new RankingMetric("consensus", Column.CONSENSUS_DISTANCE.key(), false);

    /** The standard columns of a sweep's table, in order. */
    public static final List<RankingMetric> USUAL = List.of(ROUNDS, LOSS, GAP, ACCURACY, CONSENSUS, BITS, SECONDS);

    private static final Set<String> FURTHER_COSTS =
            Set.of("up_bits", "down_bits", "gossip_bits", "theory_bits", "bits_per_worker");

    public static RankingMetric of(Measure measure) {
        return new RankingMetric(measure.column(), measure.column(), measure.highest());
    }

    /**
     * Parses the value of {@code --by}.
     *
     * @throws BadInputException if the metric is unknown, or its better direction is not given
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

    /** Whether this metric is a cost, such as bits or time. Costs are comparable only between runs that reached the same gap. */
    public boolean isCost() {
        return List.of(BITS, ROUNDS, SECONDS).contains(this) || FURTHER_COSTS.contains(column);
    }

    /** Whether this metric depends on the optimum, and so is comparable only for the same objective. */
    public boolean needsOneFunction() {
        return isCost() || equals(GAP);
    }

    @Override
    public String toString() {
        return name;
    }
}
