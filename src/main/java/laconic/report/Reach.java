package laconic.report;

import java.util.Map;
import java.util.OptionalDouble;
import laconic.node.Column;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;

/** How far a run has got. Training loops have few rows, so a run that ends early is far beyond its last row. */
record Reach(long round, double seconds) {

    /** @param modelRound as {@link Recorder#modelRound} */
    static Reach of(Row last, long modelRound, LoopProgress progress) {
        LoopProgress newest = progress.merged();
        // A cast makes 0 of NaN.
        long round = modelRound > last.round() ? modelRound : (long) newest.max(Field.ROUND);
        double seconds = progress.lines().isEmpty() ? 0 : progress.max(Field.TIME_S);
        return new Reach(Math.max(last.round(), round), Math.max(last.nanos() / 1e9, seconds));
    }

    /** Corrects the fields that {@code summary.json} has from the last row. The figures of round 0 are those of the untrained model. */
    void correct(Map<String, Object> summary, Row last) {
        if (round <= last.round()) {
            return;
        }
        if (last.round() == 0) {
            Column.ALL.forEach(column -> summary.put(column.key(), null));
            last.further().keySet().forEach(name -> summary.put(name, null));
        }
        summary.put(Column.ROUND.key(), round);
        summary.put(Column.TIME_S.key(), OptionalDouble.of(seconds));
        summary.put("rounds_per_second", seconds > 0 ? OptionalDouble.of(round / seconds) : null);
        summary.put("last_row_round", last.round());
    }
}
