package laconic.experiment;

import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.List;
import laconic.node.Column;
import laconic.node.Measure;
import laconic.objective.Problem;

/** Parses and checks the metric that judges a model: a column of {@code rounds.csv}, and whether higher or lower is better. */
public final class MeasureConfig {

    private MeasureConfig() {}

    static Kind<Measure> kind() {
        return Kind.of(
                Measure.ALLOWED,
                value -> value.valueType() == ConfigValueType.STRING ? Measure.parse((String) value.unwrapped()) : null,
                measure -> '"' + measure.text() + '"');
    }

    /**
     * Refuses a column that no evaluation has.
     *
     * @param section null if absent
     * @param gap whether the optimum is known
     */
    public static void check(Settings section, Key<Measure> key, Problem problem, boolean gap, boolean gossips) {
        Measure measure = section == null ? null : section.get(key);
        if (measure == null) {
            return;
        }
        List<String> columns = new ArrayList<>(List.of(Column.LOSS.key(), Column.GRAD_NORM_SQ.key()));
        if (gap) {
            columns.add(Column.GAP.key());
        }
        if (gossips) {
            columns.add(Column.CONSENSUS_DISTANCE.key());
        }
        problem.accuracy().ifPresent(test -> {
            if (!Double.isNaN(test.of(problem.start()))) {
                columns.add(Column.ACCURACY.key());
            }
            columns.addAll(test.further(problem.start()).keySet());
        });
        if (!columns.contains(measure.column())) {
            throw section.place(key)
                    .refuse("= " + measure.column() + ": evaluations of this experiment have "
                            + String.join(", ", columns));
        }
    }
}
