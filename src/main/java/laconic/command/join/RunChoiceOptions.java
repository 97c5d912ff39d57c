package laconic.command.join;

import java.nio.file.Path;
import laconic.experiment.BadInputException;
import laconic.job.Job;
import laconic.job.resume.RunChoice;
import laconic.job.training.RunFolder;
import laconic.store.WorkerFolders;
import picocli.CommandLine.Option;

/** The options of {@code laconic join} that say which run the command means, and where its results go. An absent one is null. */
final class RunChoiceOptions {

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "On the first machine: the run directory: new, empty, or of this command's unfinished run; by default runs/NAME-TIMESTAMP. On the others: the folder for their copy of the model.")
    Path out;

    @Option(
            names = "--new",
            description = "On the first machine: begins a new run even if this command has an unfinished one.")
    boolean anew;

    @Option(
            names = "--continue",
            description =
                    "With --invite: this machine becomes the first, and continues a run from its checkpoint. That trains a finished run longer,"
                            + " or replaces a lost first machine. In the second case a run at its own pace waits for one machine less."
                            + " With data=\"own\" the run also takes a site with more rows, and with more --members a new site."
                            + " With a new invitation, give it to all machines: the first leader continues the run, with standbys.")
    boolean continues;

    @Option(
            names = "--from",
            paramLabel = "RUN",
            description =
                    "With --continue: the run, as laconic kept names it. The script may then have other arguments.")
    private String from;

    /** Refuses options that contradict each other. */
    void check(JoinPlace place) {
        if (continues && (place.invite == null && !place.hasInvitation() || anew)) {
            throw new BadInputException(
                    anew
                            ? "--continue contradicts --new; give one of them"
                            : "--continue needs --invite HOST:PORT, the address of this machine, or an invitation");
        }
        if (continues && place.trainsNothing) {
            throw new BadInputException(
                    "--continue contradicts --no-training: only a machine that trains has a checkpoint");
        }
        if (anew && place.hasInvitation()) {
            throw new BadInputException(
                    "--new is not for an invitation, because each restart would begin anew; " + Job.ANOTHER_RUN);
        }
        if (from != null && !continues) {
            throw new BadInputException("--from " + from + " needs --continue");
        }
    }

    RunChoice choice(WorkerFolders state) {
        return new RunChoice(state, RunFolder.RUNS, out, anew, continues, from);
    }

    /** The run directory, or the folder in which it will lie. */
    Path results() {
        return out == null ? RunFolder.RUNS : out;
    }
}
