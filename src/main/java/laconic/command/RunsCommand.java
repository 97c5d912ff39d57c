package laconic.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import laconic.actor.client.ClusterRuns;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Run;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.training.Training;
import laconic.network.ClusterException;
import laconic.process.ExitCodes;
import laconic.report.JsonLine;
import laconic.report.Units;
import laconic.report.terminal.ProgressLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic runs}: lists the runs on a cluster, or follows or cancels one of them. */
@Command(
        name = "runs",
        description = {
            "Lists the runs of a cluster. With RUN, follows that run from its start and writes its run "
                    + "directory here, or cancels it."
        })
final class RunsCommand extends Subcommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "RUN",
            description = "The run's name, or the start of its number.")
    private String run;

    @Option(names = "--cluster", required = true, paramLabel = "HOST:PORT", description = "Any member of the cluster.")
    private String cluster;

    @Option(
            names = "--cancel",
            description =
                    "Cancels the run. Its rows can still be fetched, and a script's model if its round ends within a minute.")
    private boolean cancel;

    @Option(
            names = "--continue",
            description =
                    "Continues a training loop that has ended from its last checkpoint, with a longer or corrected script.")
    private boolean isLonger;

    @Mixin
    private ClientOptions client;

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() throws Exception {
        if (isLonger && (run == null || cancel)) {
            throw new BadInputException(
                    cancel
                            ? "--continue contradicts --cancel; give one of them"
                            : "--continue needs the run that is to go on");
        }
        Consumer<String> notices = ProgressLine.notices(output.quiet(), err());
        List<Run> runs = ClusterRuns.list(cluster, client.client(), notices);
        if (run == null) {
            if (cancel) {
                throw new BadInputException("--cancel needs the run that is to end");
            }
            print(runs);
            return ExitCodes.DONE;
        }
        Run chosen = chosen(runs);
        if (isLonger && chosen.active()) {
            throw new BadInputException("run " + chosen.number() + " has not ended; leave out --continue to follow it");
        }
        return cancel ? cancelled(chosen) : followed(chosen.session(), notices);
    }

    private Run chosen(List<Run> runs) {
        List<Run> meant = runs.stream()
                .filter(each -> each.number().startsWith(run) || each.name().equals(run))
                .toList();
        List<Run> active = meant.stream().filter(Run::active).toList();
        if (cancel && active.size() == 1) {
            return active.get(0);
        }
        if (meant.size() != 1) {
            throw new BadInputException(
                    (meant.isEmpty() ? "there is no run " + run : run + " may be " + meant.size() + " runs") + " at "
                            + cluster + "; laconic runs --cluster " + cluster + " lists them");
        }
        return meant.get(0);
    }

    private void print(List<Run> runs) {
        PrintWriter out = out();
        if (output.json()) {
            for (Run each : runs) {
                out.println(JsonLine.of(each.fields()));
            }
        } else if (runs.isEmpty()) {
            out.println("no runs");
        } else {
            line(out, "run", "name", "submitted", "state");
            for (Run each : runs) {
                line(out, each.number(), each.name(), Units.seconds(each.seconds()) + " ago", each.state());
            }
        }
    }

    private static void line(PrintWriter out, String... cells) {
        out.println(String.format(Locale.ROOT, "%-16s  %-20s  %-15s  %s", (Object[]) cells));
    }

    private int cancelled(Run chosen) throws ClusterException, InterruptedException {
        if (chosen.active()) {
            ClusterRuns.cancel(cluster, client.client(), chosen.session());
        }
        out().println(chosen.number() + (chosen.active() ? " is cancelled" : " had ended before, " + chosen.state()));
        return ExitCodes.DONE;
    }

    private int followed(long session, Consumer<String> notices) throws Exception {
        try (ClusterSubmission submission = ClusterSubmission.resume(
                cluster, client.client(), session, isLonger ? Control.Resume.LONGER : -1, notices)) {
            Experiment experiment =
                    Experiment.parse(submission.experiment(), "the server's answer", Path.of(""), List.of());
            return new Training(experiment, output.folder(experiment.name()), console(output))
                    .onCluster(cluster, trial -> submission);
        }
    }
}
