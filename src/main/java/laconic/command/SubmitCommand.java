package laconic.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import laconic.actor.client.ClusterSubmission;
import laconic.command.option.MethodOption;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.Training;
import laconic.process.ExitCodes;
import laconic.report.terminal.ProgressLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic submit}: sends an experiment to a cluster, shows its progress, and writes the run directory locally. */
@Command(name = "submit", description = "Runs an experiment on a running cluster and writes the run directory here.")
final class SubmitCommand extends Subcommand {

    @Mixin
    private ExperimentOptions experiment;

    @Mixin
    private MethodOption method;

    @Mixin
    private OutputOptions output;

    @Option(names = "--cluster", required = true, paramLabel = "HOST:PORT", description = "Any member of the cluster.")
    private String cluster;

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Free members to wait for and use; by default all free ones, at least one.")
    private Integer members;

    @Option(names = "--detach", description = "Prints the run's number and exits; laconic runs can follow it.")
    private boolean detach;

    @Option(names = "--tied", description = "Cancels the run if this command ends.")
    private boolean tied;

    @Mixin
    private ClientOptions client;

    /** The member that is to host worker 0, as host:port; empty for any. */
    private String first = "";

    @Override
    public Integer call() throws Exception {
        if (members != null && members < 1) {
            throw new BadInputException("--members " + members + " is not allowed; it must be at least 1");
        }
        if (detach && tied) {
            throw new BadInputException("--detach and --tied are both given; only one of them is allowed");
        }
        if (detach && output.namesFolder()) {
            throw new BadInputException(
                    "--detach and --out are both given, but --detach writes nothing here; laconic runs"
                            + " takes --out when it follows the run");
        }
        experiment = method.applyTo(experiment);
        Experiment checked = ExperimentOptions.refusingCrashes(experiment.readForCluster());
        if (checked.module() != null) {
            throw new BadInputException("-m " + checked.module()
                    + " is not allowed here, because a cluster's members start only the files in their process.scripts;"
                    + " submit a script that imports the module, or use laconic join");
        }
        Consumer<String> notices = ProgressLine.notices(output.quiet(), err());
        if (checked.needsScript()) {
            notices.accept("asking a member for the script's model; one must join within a minute");
            ClusterSubmission.Resolved resolved = ClusterSubmission.resolve(
                    cluster, client.client(), experiment.question(checked, null).text(), first, notices);
            checked = Experiment.parse(resolved.text(), "the member's answer", Path.of(""), List.of());
            first = resolved.member();
            experiment.whyNotAutomatic(checked).ifPresent(notices);
        }
        if (detach) {
            return detached(checked, notices);
        }
        return new Training(checked, output.folder(checked.name()), console(output))
                .onCluster(cluster, trial -> submit(trial, notices));
    }

    private ClusterSubmission submit(Trial trial, Consumer<String> notices) throws Exception {
        if (members != null && members > trial.n()) {
            notices.accept("at most " + trial.n() + " of the members get a worker or peer");
        }
        return ClusterSubmission.submit(
                cluster,
                client.client(),
                members == null ? 0 : members,
                trial.experiment().text(),
                tied,
                trial.experiment().hasScript() ? first : "",
                notices);
    }

    private int detached(Experiment checked, Consumer<String> notices) throws Exception {
        try (ClusterSubmission run = submit(Trial.of(checked, null, null), notices)) {
            if (!run.isPersistent()) {
                throw new BadInputException("--detach: this server keeps no runs, so that they end with their client;"
                        + " its file needs state = DIR");
            }
            String number = HexFormat.of().toHexDigits(run.session());
            PrintWriter out = out();
            out.println(number);
            out.flush();
            notices.accept(
                    "laconic runs " + number + " --cluster " + cluster + " follows it and writes its directory here");
            return ExitCodes.DONE;
        }
    }
}
