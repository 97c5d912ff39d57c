package laconic.batch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import laconic.node.Column;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;

/**
 * What a run of a sweep came to.
 *
 * @param values of the keys that vary
 * @param directory of the run
 * @param run without its rows but the last
 * @param worse whether its loss has more than doubled since the start
 */
public record RunOutcome(Map<String, String> values, Path directory, Run run, boolean worse) {

    /** Reads a run that has ended. */
    static RunOutcome read(Map<String, String> values, Path directory) throws IOException {
        Run run = RunDirectory.read(directory);
        double first = run.column(Column.LOSS)[0];
        return new RunOutcome(values, directory, run.ended(), run.last(Column.LOSS) - first > Math.abs(first));
    }

    /** Whether it left the finite numbers, or was on its way there. */
    public boolean diverged() {
        return worse || "diverged".equals(run.summary().get("outcome"));
    }

    /** Whether it came to the gap at which it was to stop. */
    boolean met() {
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
