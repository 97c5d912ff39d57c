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
public record By(String name, String column, boolean highest) {

    public static final By BITS = new By("bits", "total_bits", false);
    public static final By ROUNDS = new By("rounds", Column.ROUND.key(), false);
    public static final By SECONDS = new By("seconds", Column.TIME_S.key(), false);
    public static final By GAP = of(new Measure(Column.GAP.key(), false));
    public static final By LOSS = of(new Measure(Column.LOSS.key(), false));
    public static final By ACCURACY = of(new Measure(Column.ACCURACY.key(), true));
    public static final By CONSENSUS = new By("consensus", Column.CONSENSUS_DISTANCE.key(), false);

    /** Those that every sweep's table may have, in its order. */
    public static final List<By> USUAL = List.of(ROUNDS, LOSS, GAP, ACCURACY, CONSENSUS, BITS, SECONDS);

    private static final Set<String> FURTHER_COSTS =
            Set.of("up_bits", "down_bits", "gossip_bits", "theory_bits", "bits_per_worker");

    public static By of(Measure measure) {
        return new By(measure.column(), measure.column(), measure.highest());
    }

    /**
     * As {@code --by} takes it.
     *
     * @throws BadInputException if it names nothing, or does not say which values are better
     */
    public static By parse(String text) {
        String word = text.toLowerCase(Locale.ROOT).replace('-', '_');
        if (FURTHER_COSTS.contains(word)) {
            return new By(word, word, false);
        }
        return USUAL.stream()
                .filter(each -> each.name.equals(word) || each.column.equals(word))
                .findFirst()
                .or(() -> Optional.ofNullable(Measure.parse(text)).map(By::of))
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
