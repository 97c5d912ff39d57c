package laconic.job.training;

import java.util.function.Consumer;
import laconic.experiment.trial.Trial;
import laconic.node.Report;

/** Runs an assembled experiment's nodes, for example on actors, in the simulator or on a cluster. */
@FunctionalInterface
public interface TrialHost {

    /**
     * Runs until the hub reports the end, or nothing is left to happen.
     *
     * @param reports receives all reports of the nodes, one at a time
     * @throws Exception why the run could not be finished
     */
    void run(Trial trial, Consumer<Report> reports) throws Exception;
}
