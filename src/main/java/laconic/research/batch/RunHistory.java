package laconic.research.batch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.Row;
import laconic.simulator.PlainLoop;

/**
 * Runs an experiment, by default in a plain loop, and holds its evaluated rounds and outcome in memory.
 *
 * @param experiment including all computed values
 * @param optimum f*, NaN where it is not known
 * @param rows the evaluated rounds, at least one
 */
public record RunHistory(Experiment experiment, double optimum, List<Row> rows, Report.Finished finished) {

    public static RunHistory of(Trial trial) {
        return of(trial, RunHistory::loop);
    }

    /** Runs a trial to its end in a plain loop on the calling thread. */
    public static void loop(Trial trial, Consumer<Report> reports) {
        List<Node> nodes = IntStream.rangeClosed(0, trial.n())
                .mapToObj(i -> trial.start(i, 0, false))
                .toList();
        new PlainLoop(nodes, reports).run();
    }

    /** Runs a trial on {@code host}, which must run it to the end and pass on the nodes' reports. */
    public static RunHistory of(Trial trial, BiConsumer<Trial, Consumer<Report>> host) {
        List<Row> rows = new ArrayList<>();
        List<Report.Finished> ends = new ArrayList<>();
        host.accept(trial, report -> {
            if (report instanceof Report.Evaluated evaluated) {
                rows.add(evaluated.row());
            } else if (report instanceof Report.Finished finished) {
                ends.add(finished);
            }
        });
        if (rows.isEmpty() || ends.isEmpty()) {
            throw new IllegalStateException(trial.experiment().name() + " ended without a report");
        }
        return new RunHistory(trial.experiment(), trial.optimum(), List.copyOf(rows), ends.get(0));
    }

    public Row last() {
        return rows.getLast();
    }

    public boolean diverged() {
        return finished.outcome() == Report.Outcome.DIVERGED;
    }
}
