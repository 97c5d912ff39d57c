package laconic.app;

import java.util.function.Consumer;
import laconic.node.Report;
import laconic.trial.Trial;

/** What runs the nodes of a trial. */
@FunctionalInterface
interface TrialHost {

    /**
     * Runs until the hub reports the end, or nothing is left to happen.
     *
     * @param reports told everything that nodes report, one report at a time
     * @throws Exception why the run could not be finished
     */
    void run(Trial trial, Consumer<Report> reports) throws Exception;
}
