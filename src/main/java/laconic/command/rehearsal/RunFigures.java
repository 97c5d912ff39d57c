package laconic.command.rehearsal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import laconic.experiment.Experiment;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;

/**
 * What a finished run of a training loop has measured. An unknown value is NaN.
 *
 * @param steps of one worker, on average
 * @param stepSeconds without waits
 * @param syncSteps the steps of a worker in which every parameter has travelled once
 * @param bytes of all machines' updates and copies of the model, without the headers of TCP and TLS
 */
record RunFigures(
        int machines,
        long parameters,
        double seconds,
        double steps,
        double stepSeconds,
        double trainShare,
        double syncSteps,
        double bytes) {

    /** Empty if the script has no training loop, or has reported no step. */
    static Optional<RunFigures> read(Path directory, int machines) throws IOException {
        LoopProgress workers = RunDirectory.progress(directory).merged();
        if (!(workers.max(Field.STEP) > 0)) {
            return Optional.empty();
        }
        Run run = RunDirectory.read(directory);
        double allSteps = workers.isDealt() ? workers.max(Field.STEP) : workers.sum(Field.STEP);
        double otherBytes = run.number("other_bytes");
        return Optional.of(new RunFigures(
                machines,
                Experiment.parametersOfScript(run.experiment()),
                run.number("time_s"),
                allSteps / run.number("workers"),
                workers.mean(Field.STEP_S),
                workers.mean(Field.TRAIN_SHARE),
                workers.turn(),
                run.last(Run.TOTAL_BITS) / Byte.SIZE + (Double.isNaN(otherBytes) ? 0 : otherBytes)));
    }

    double syncSeconds() {
        return syncSteps * stepSeconds / trainShare;
    }
}
