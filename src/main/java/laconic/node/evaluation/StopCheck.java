package laconic.node.evaluation;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.node.BestRow;
import laconic.node.Column;
import laconic.node.Row;
import laconic.node.Stop;

/** Applies a run's stop criteria to its evaluations, and tracks the best ones for early stopping and for {@code keep.best}. */
final class StopCheck {

    private final Stop stop;
    private final Cadence cadence;
    private BestRow stopping;
    private BestRow retaining;
    private List<Row> earlierRows = List.of();

    StopCheck(Schedule schedule) {
        stop = schedule.stop();
        cadence = schedule.cadence();
        stopping = BestRow.by(stop.measure());
        retaining = BestRow.by(schedule.retention().best());
    }

    /** Takes the rows that earlier hubs of this run have reported. */
    void restore(List<Row> rows) {
        earlierRows = rows;
    }

    /** Counts the restored rows up to this round. Later ones are of rounds that were lost. */
    void continueAt(long rounds) {
        earlierRows.stream().filter(row -> row.round() <= rounds).forEach(this::count);
        earlierRows = List.of();
    }

    void count(Row row) {
        stopping = stoppingAfter(row);
        retaining = retaining.after(row);
    }

    private BestRow stoppingAfter(Row row) {
        return cadence.isOptional(row.round()) ? stopping : stopping.after(row);
    }

    /** The criterion that is met, or null. */
    String met(long rounds, double gap, Row counts, long nanos) {
        return met(rounds, gap, counts, nanos, stopping);
    }

    /** Whether a criterion would be met if this row were counted. */
    boolean wouldStop(Row row, long nanos) {
        return met(row.round(), row.gap(), row, nanos, stoppingAfter(row)) != null;
    }

    private String met(long rounds, double gap, Row counts, long nanos, BestRow best) {
        double known = cadence.isOptional(rounds) ? Double.NaN : gap;
        String met = stop.metCriterion(rounds, known, counts.upBits(), counts.downBits(), counts.gossipBits(), nanos);
        return met == null ? stop.metCriterion(best) : met;
    }

    /** Whether {@code keep.best} retains this row's model. The row may be counted already. */
    boolean isBest(Row row) {
        return retaining.after(row).isNewest();
    }

    /** A sentence if the experiment names a metric that evaluations lack; else null. */
    String missingMetric(Row row) {
        for (BestRow each : List.of(stopping, retaining)) {
            if (each.isMetricMissing()) {
                Stream<String> known = Stream.of(Column.LOSS, Column.ACCURACY)
                        .filter(column -> !Double.isNaN(row.get(column)))
                        .map(Column::key);
                return "the experiment names the column " + each.measure().column() + "; evaluations have "
                        + Stream.concat(known, row.further().keySet().stream()).collect(Collectors.joining(", "));
            }
        }
        return null;
    }
}
