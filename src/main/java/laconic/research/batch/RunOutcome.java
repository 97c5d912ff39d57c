package laconic.research.batch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import laconic.node.Column;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;

/**
 * The result of one finished run of a sweep.
 *
 * @param values of the keys that vary
 * @param run with only its last row
 * @param worse whether its loss has more than doubled since the start
 */
public record RunOutcome(Map<String, String> values, Path directory, Run run, boolean worse) {

    static RunOutcome read(Map<String, String> values, Path directory) throws IOException {
        Run run = RunDirectory.read(directory);
        double first = run.column(Column.LOSS)[0];
        return new RunOutcome(values, directory, run.ended(), run.last(Column.LOSS) - first > Math.abs(first));
    }

    /** Whether values became infinite or NaN, or the loss more than doubled. */
    public boolean diverged() {
        return worse || "diverged".equals(run.summary().get("outcome"));
    }

    /** Whether the run reached {@code stop.gap}. */
    boolean reachedGap() {
        return "gap".equals(run.summary().get("stop_reason"));
    }

    /** At the last evaluation; for the metric of {@code keep.best}, at the best model. */
    public double of(RankingMetric by) {
        return run.summary().get("best_model") instanceof Map<?, ?> best
                        && by.column().equals(best.get("metric"))
                        && best.get("value") instanceof Number value
                ? value.doubleValue()
                : run.last(by.column());
    }

    public String digest() {
        return String.valueOf(run.summary().get("digest"));
    }
}
