package laconic.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.actor.client.ClusterSubmission;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.Job;
import laconic.job.training.ClusterRun;
import laconic.job.training.LocalTraining;
import laconic.job.training.ResumeOverrides;
import laconic.job.training.RunFolder;
import laconic.job.training.ShowOptions;
import laconic.job.training.Training;
import laconic.process.Modules;
import laconic.report.directory.RunDirectory;
import laconic.report.terminal.ProgressLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic resume}: continues an interrupted run from its checkpoint, in this JVM or on a cluster. */
@Command(
        name = "resume",
        description =
                "Continues an interrupted run with the same result, or trains a finished one longer. A training loop's state= must name all that the loop changes.")
final class ResumeCommand extends Subcommand {

    /** A moved script is searched in the run directory, its parent {@code runs}, and the parent of that. */
    private static final int FOLDERS_SOUGHT = 3;

    @Parameters(index = "0", paramLabel = "DIR", description = "The run directory.")
    private Path directory;

    @Option(
            names = "--set",
            paramLabel = "PATH=VALUE",
            description =
                    "Changes a key of stop or keep, or method.step for later rounds, also after the end; repeatable.")
    private List<String> changes = new ArrayList<>();

    @Option(
            names = "--script",
            paramLabel = "FILE",
            description = "The script, unless it is in the run directory or the two folders above.")
    private Path script;

    @Option(
            names = "--cluster",
            paramLabel = "HOST:PORT",
            description = "For a run on a cluster: any member, if the one it was submitted to is gone.")
    private String cluster;

    @Mixin
    private ClientOptions client;

    @Mixin
    private ShowOptions options;

    @Override
    public Integer call() throws Exception {
        RunFolder folder = RunFolder.interrupted(directory, !changes.isEmpty());
        if (folder.isOfJoin()) {
            throw new BadInputException(directory + " is of a run of laconic join: " + Job.CONTINUATION);
        }
        if (!changes.isEmpty()) {
            if (ClusterRun.isIn(folder)) {
                throw new BadInputException("--set " + changes.get(0)
                        + ": the run is on a cluster, whose members have agreed on its experiment, and keeps to it");
            }
            ResumeOverrides longer = ResumeOverrides.of(folder, changes);
            return resumeHere(longer.experiment(), folder, longer::begin);
        }
        Experiment experiment = Experiment.read(folder.file(RunDirectory.EXPERIMENT), List.of());
        if (!ClusterRun.isIn(folder)) {
            if (cluster != null) {
                throw new BadInputException("--cluster: the run of " + directory + " was not on a cluster");
            }
            return resumeHere(experiment, folder, folder::reopen);
        }
        ClusterRun run = ClusterRun.of(folder);
        return new Training(experiment, folder, console(options))
                .resumeOnCluster(newest -> ClusterSubmission.resume(
                        cluster == null ? run.cluster() : cluster,
                        client.client(),
                        run.session(),
                        newest,
                        ProgressLine.notices(options.quiet(), err())));
    }

    private int resumeHere(Experiment stored, RunFolder folder, LocalTraining.Preparation preparation)
            throws Exception {
        Experiment experiment = withMovedScript(stored);
        LocalTraining training = new LocalTraining(experiment, folder, console(options));
        return LocalCode.run(
                experiment, training::hasResult, code -> training.withCode(code).resume(preparation));
    }

    /** Finds a moved script. Starting it later verifies that its model and initial parameters are the run's. */
    private Experiment withMovedScript(Experiment experiment) {
        Path recorded = experiment.script();
        if (recorded == null && script != null) {
            throw new BadInputException("--script: the run of " + directory + " has no script");
        }
        if (recorded == null || script == null && Files.exists(recorded)) {
            return experiment;
        }
        Path name = Optional.ofNullable(experiment.module())
                .flatMap(module -> Modules.pathOf(module, recorded))
                .orElse(recorded.getFileName());
        Path found = script != null
                ? script.toAbsolutePath().normalize()
                : Stream.iterate(directory.toAbsolutePath().normalize(), Objects::nonNull, Path::getParent)
                        .limit(FOLDERS_SOUGHT)
                        .map(each -> each.resolve(name))
                        .filter(Files::isRegularFile)
                        .findFirst()
                        .orElseThrow(() -> new BadInputException("the run's script " + recorded
                                + " is not there any more; --script FILE says where it is now"));
        ProgressLine.notices(options.quiet(), err())
                .accept("the run's script was " + recorded + ", and is now " + found);
        return experiment.withScript(found);
    }
}
