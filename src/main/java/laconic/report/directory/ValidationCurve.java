package laconic.report.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import laconic.node.Column;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.Validation;

/** Gives a trainer's own evaluations, which know only their step, a round, a time and bits. These are interpolated between the run's rows. */
public final class ValidationCurve {

    private static final List<Column> GROWING = List.of(
            Column.TIME_S, Column.UP_BITS, Column.DOWN_BITS, Column.GOSSIP_BITS, Column.THEORY_BITS, Column.WIRE_BYTES);

    private ValidationCurve() {}

    /** The run of this directory, with its trainer's evaluations. */
    public static Run addTo(Run run, Path directory) throws IOException {
        List<Validation> all = new ValidationCsv(directory).all();
        return all.isEmpty() ? run : run.withValidations(rows(all, RunDirectory.progress(directory), run.rounds()));
    }

    static List<Row> rows(List<Validation> validations, LoopProgress progress, List<Row> rows) {
        NavigableMap<Double, Double> rounds = new TreeMap<>();
        double lastStep = validations.getLast().step();
        for (LoopProgress.Line line : progress.lines()) {
            double step = line.get(LoopProgress.Field.STEP);
            double round = line.get(LoopProgress.Field.ROUND);
            lastStep = step > lastStep ? step : lastStep;
            if (step > 0 && round >= 0) {
                rounds.putIfAbsent(step, round);
            }
        }
        rounds.put(lastStep, rows.getLast().get(Column.ROUND));
        rounds.put(0.0, 0.0);
        return validations.stream()
                .map(each -> rowAt(at(rounds, each.step()), rows)
                        .set(Column.LOSS, each.loss())
                        .set(Column.ACCURACY, each.accuracy()))
                .toList();
    }

    private static Row rowAt(double round, List<Row> rows) {
        Row row = new Row().set(Column.ROUND, round);
        GROWING.forEach(column -> row.set(column, at(byRound(rows, each -> each.get(column)), round)));
        return row;
    }

    private static NavigableMap<Double, Double> byRound(List<Row> rows, ToDoubleFunction<Row> value) {
        NavigableMap<Double, Double> points = new TreeMap<>();
        rows.forEach(row -> points.put(row.get(Column.ROUND), value.applyAsDouble(row)));
        return points;
    }

    /** Outside the points, the nearest one's value. */
    private static double at(NavigableMap<Double, Double> points, double x) {
        Map.Entry<Double, Double> low = points.floorEntry(x);
        Map.Entry<Double, Double> high = points.ceilingEntry(x);
        if (low == null || high == null || low.equals(high)) {
            return (low == null ? high : low).getValue();
        }
        return low.getValue()
                + (high.getValue() - low.getValue()) * (x - low.getKey()) / (high.getKey() - low.getKey());
    }
}
