package laconic.report.page;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.node.Column;
import laconic.report.directory.Run;

/** Decides which loss the curves of several runs show, names it, and says where the curves may mislead. */
public final class Losses {

    public static final String TRAINING = "training loss";
    public static final String VALIDATION = "validation loss";

    private static final int POINTS_MIN = 5;

    private Losses() {}

    /** Whether the trainers' own evaluations are the best curves: each run has these, and no other evaluation. */
    public static boolean areOfTrainers(List<Run> runs) {
        return runs.stream().allMatch(run -> !run.validations().isEmpty() && !run.hasEvaluatedLoss());
    }

    /** The name of the column {@code loss}. Only the papers' problems have an f(x). */
    public static String name(List<Run> runs) {
        if (runs.stream().noneMatch(Run::hasScript)) {
            return "f(x)";
        }
        return runs.stream().anyMatch(Run::hasEvaluatedLoss) ? "loss" : TRAINING;
    }

    /** Sentences on the curves of a column; none if they are sound. */
    public static List<String> remarks(List<Run> runs, String column) {
        List<String> all = new ArrayList<>();
        String few = withFewPoints(runs, runs, column);
        if (!few.isEmpty()) {
            all.add(few + " A run with a lower evaluate.every has more.");
        }
        List<String> labels = Comparison.labels(runs);
        List<String> training = IntStream.range(0, runs.size())
                .filter(i -> runs.get(i).hasValues(Column.LOSS) && !runs.get(i).hasEvaluatedLoss())
                .mapToObj(labels::get)
                .toList();
        if (column.equals(Column.LOSS.key())
                && !training.isEmpty()
                && !name(runs).equals(TRAINING)) {
            all.add("The loss of " + String.join("; ", training)
                    + " is the training loss, and that of the other runs is an evaluation.");
        }
        return all;
    }

    /** As {@link #remarks}, for the trainers' own evaluations. */
    public static List<String> remarksOfTrainers(List<Run> runs) {
        String few = withFewPoints(runs, runs.stream().map(Run::validated).toList(), Column.LOSS.key());
        return few.isEmpty()
                ? List.of()
                : List.of(few + " Let the trainer evaluate more often, or draw the training loss, batch-loss.");
    }

    /** A run with a point for each round is left out, because it cannot have more. */
    private static String withFewPoints(List<Run> runs, List<Run> curves, String column) {
        List<String> labels = Comparison.labels(runs);
        long[] points = curves.stream()
                .mapToLong(run -> Arrays.stream(run.column(column))
                        .filter(Double::isFinite)
                        .count())
                .toArray();
        String few = IntStream.range(0, runs.size())
                .filter(i -> points[i] < Math.min(POINTS_MIN, runs.get(i).last(Column.ROUND)))
                .mapToObj(i -> labels.get(i) + " has " + points[i])
                .collect(Collectors.joining("; "));
        return few.isEmpty() ? "" : "Too few points for a curve: " + few + ".";
    }
}
