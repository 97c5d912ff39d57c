package laconic.app;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.cluster.client.ClusterSubmission;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic resume}: goes on with a run that was interrupted, of this JVM or on a cluster. */
@Command(
        name = "resume",
        description = "Continues an interrupted run from its last saved state. The result is the same as without the "
                + "interruption; for a training loop, if state= names all that it changes.",
        mixinStandardHelpOptions = true)
final class ResumeCommand extends Subcommand {

    @Parameters(index = "0", paramLabel = "DIR", description = "The run directory.")
    private Path directory;

    @Option(
            names = "--set",
            paramLabel = "PATH=VALUE",
            description = "Changes when the run ends, such as --set stop.rounds=2000, also for a run that has ended. "
                    + "Accepts the keys of stop and keep, and method.step for later rounds; repeatable.")
    private List<String> changes = new ArrayList<>();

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
        if (!changes.isEmpty()) {
            if (ClusterRun.isIn(folder)) {
                throw new BadInputException("--set " + changes.get(0)
                        + ": the run is on a cluster, whose members have agreed on its experiment, and keeps to it");
            }
            Prolongation longer = Prolongation.of(folder, changes);
            return new Training(longer.experiment(), folder, options, this).resume(longer::begin);
        }
        Experiment experiment = Experiment.read(folder.file("experiment.conf"), List.of());
        Training training = new Training(experiment, folder, options, this);
        if (!ClusterRun.isIn(folder)) {
            if (cluster != null) {
                throw new BadInputException("--cluster: the run of " + directory + " was not on a cluster");
            }
            return training.resume(() -> {});
        }
        ClusterRun run = ClusterRun.of(folder);
        return training.resumeOnCluster(newest -> ClusterSubmission.resume(
                cluster == null ? run.cluster() : cluster,
                client.client(),
                run.session(),
                newest,
                Progress.notices(options.quiet(), err())));
    }
}
