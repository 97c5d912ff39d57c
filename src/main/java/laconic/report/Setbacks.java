package laconic.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;

/**
 * The work that failures have cost a run, and the share of its rows that it has trained.
 *
 * @param suffered one sentence for each kind of loss
 * @param rowsTrained in [0, 1]; empty unless training loops were absent, or might have been
 */
public record Setbacks(List<String> suffered, OptionalDouble rowsTrained) {

    private static final int NAMED_MAX = 10;

    /** A loop's first steps may be missing from its measurements. */
    private static final int UNRECORDED_MAX = 20;

    /** @param missed for each training loop that was lost, the rounds without it */
    static Setbacks of(Collection<RunEvent.Trouble> events, Map<Integer, Long> missed, OptionalDouble rowsTrained) {
        List<String> suffered = new ArrayList<>();
        Stream<String> slices = only(events, RunEvent.SliceLost.class)
                .map(each -> "slice " + each.slice() + " in round " + each.round());
        add(suffered, "Slices were lost with their unsent updates", slices.toList());
        Stream<String> returns = only(events, RunEvent.WentBack.class)
                .filter(each -> each.after() != RunEvent.WentBack.After.ORDERLY_STOP)
                .map(each -> each.round() < 0 ? "to its start" : "to the checkpoint of round " + each.round())
                .distinct();
        add(suffered, "The run went back, and lost any later rounds", returns.toList());
        List<String> workers = new ArrayList<>();
        missed.forEach((worker, n) -> workers.add("worker " + worker + " for " + n + (n == 1 ? " round" : " rounds")));
        add(suffered, "Rows were not trained, because workers were absent", workers);
        return new Setbacks(suffered, rowsTrained);
    }

    /** With the sums of repeated and missed batches. They need no warning, because each event has given one. */
    Setbacks withBatches(Collection<RunEvent.Trouble> events) {
        List<String> sums = new ArrayList<>();
        add(sums, "Batches were trained twice, because workers were absent", batches(events, false));
        add(sums, "Batches may be missing, because workers were absent", batches(events, true));
        return and(sums);
    }

    /** With the steps that scripts have skipped when they started again. */
    Setbacks withSkips(List<RunEvent.Skipped> skips) {
        Stream<String> spans = skips.stream()
                .filter(each -> each.from() >= 0)
                .map(each -> "worker " + each.worker() + " from step " + each.from() + " to "
                        + (each.until() == RunEvent.Skipped.END ? "the end" : each.until()));
        List<String> sentences = new ArrayList<>();
        add(sentences, "Steps were skipped, because scripts started again", spans.toList());
        return and(sentences);
    }

    /** With the warnings of states that were damaged or missing, and that no other worker could give back. */
    Setbacks withLostStates(Collection<RunEvent.Trouble> events) {
        return and(only(events, RunEvent.LostState.class).map(RunEvent::text).toList());
    }

    /** With further sentences. */
    Setbacks and(List<String> more) {
        return new Setbacks(Stream.concat(suffered.stream(), more.stream()).toList(), rowsTrained);
    }

    private static <T> Stream<T> only(Collection<RunEvent.Trouble> events, Class<T> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast);
    }

    /** The batches that all dealers of a run have missed, or have dealt twice; empty for none. */
    private static List<String> batches(Collection<RunEvent.Trouble> events, boolean areMissed) {
        long count = only(events, RunEvent.Batches.class)
                .mapToLong(each -> each.areMissed() == areMissed ? each.more() : 0)
                .sum();
        return count == 0 ? List.of() : List.of(Long.toString(count));
    }

    private static void add(List<String> sentences, String what, List<String> cases) {
        if (!cases.isEmpty()) {
            sentences.add(cases.stream().limit(NAMED_MAX).collect(Collectors.joining(", ", what + ": ", ""))
                    + (cases.size() > NAMED_MAX ? " and " + (cases.size() - NAMED_MAX) + " more." : "."));
        }
    }

    /**
     * The workers' steps, as a share of those that all would have taken without an absence. Empty without measured steps. The steps of a
     * killed worker's last seconds are missing, so the share has two decimals. Also empty if the run's first steps are in another
     * directory, as after {@code --continue}.
     */
    static OptionalDouble rowsTrained(LoopProgress progress, int workers) {
        DoubleSummaryStatistics steps = progress.byWorker().values().stream()
                .mapToDouble(lines ->
                        lines.stream().mapToDouble(LoopProgress.Line::steps).sum())
                .summaryStatistics();
        double reached = progress.lines().stream()
                .mapToDouble(line -> line.get(Field.STEP))
                .filter(Double::isFinite)
                .reduce(steps.getMax(), Math::max);
        double unrecorded = progress.byWorker().values().stream()
                .mapToDouble(
                        lines -> lines.get(0).get(Field.STEP) - lines.get(0).steps())
                .filter(Double::isFinite)
                .min()
                .orElse(0);
        return steps.getMax() > 0 && unrecorded <= UNRECORDED_MAX
                ? OptionalDouble.of(Math.round(100 * steps.getSum() / (workers * reached)) / 100.0)
                : OptionalDouble.empty();
    }

    /** The sentence on the share of rows trained; null if the share is not stated. */
    public String rowsSentence() {
        return rowsTrained.isEmpty()
                ? null
                : String.format(
                        Locale.ROOT,
                        "about %.0f %% of the rows up to the last step were trained",
                        100 * rowsTrained.getAsDouble());
    }
}
