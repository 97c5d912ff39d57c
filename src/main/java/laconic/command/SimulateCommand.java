package laconic.command;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import laconic.command.option.MethodOption;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.Training;
import laconic.process.ExitCodes;
import laconic.report.terminal.ProgressLine;
import laconic.research.batch.RunReplay;
import laconic.research.batch.SeedRange;
import laconic.research.batch.SeedSweep;
import laconic.simulator.Simulation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic simulate}: runs an experiment in virtual time, with a simulated network and faults. */
@Command(
        name = "simulate",
        description = "Simulates an experiment with its network and faults, in virtual time. The same seed gives the "
                + "same run.")
final class SimulateCommand extends Subcommand {

    @Mixin
    private ExperimentOptions experiment;

    @Mixin
    private MethodOption method;

    @Mixin
    private OutputOptions output;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description = "Runs the seeds A to B and reports every violated invariant; writes no run directory.")
    private String seeds;

    @Option(
            names = "--all-methods",
            description = "With --seeds: runs every method with the experiment's network and faults.")
    private boolean allMethods;

    @Option(
            names = "--swarm",
            description = "With --seeds: draws sizes, network, participation and faults from each seed, instead of the "
                    + "file's. The default without a file.")
    private boolean swarm;

    @Option(
            names = "--replay",
            paramLabel = "DIR",
            description =
                    "Recomputes a run from its recorded participation, and compares digests. Not for asynchronous runs or gossip that lost peers.")
    private Path replay;

    @Override
    public Integer call() throws Exception {
        PrintWriter out = out();
        experiment = method.applyTo(experiment);
        if (replay != null) {
            RunReplay recorded =
                    new RunReplay(replay, experiment.overrides(), ProgressLine.notices(output.quiet(), err()));
            return recorded.replay(out) ? ExitCodes.DONE : ExitCodes.FAILED;
        }
        if (seeds != null) {
            SeedSweep sweep = new SeedSweep(
                    more -> experiment.read(more.toArray(String[]::new)),
                    experiment.arguments(),
                    SeedRange.parse(seeds),
                    allMethods,
                    swarm || !experiment.named(),
                    output.quiet(),
                    output.json(),
                    out);
            return sweep.run() ? ExitCodes.DONE : ExitCodes.FAILED;
        }
        if (allMethods || swarm) {
            throw new BadInputException((swarm ? "--swarm" : "--all-methods") + " needs --seeds A..B");
        }
        experiment.chooseRuleByPace(List.of());
        Experiment checked = experiment.read();
        Simulation.checkClock(checked);
        Training training = new Training(checked, output.folder(checked.name()), console(output));
        return LocalCode.run(
                checked,
                training::hasResult,
                code -> training.withCode(code).run(trial -> {
                    if (checked.faults().odds().loss() > 0) {
                        ProgressLine.notices(output.quiet() || output.json(), err())
                                .accept(
                                        "faults.loss loses messages for good, and the protocol repeats them late. On a network that"
                                                + " sends lost packets again itself, as TCP does, take network.loss.");
                    }
                    return Simulation.of(trial)::run;
                }));
    }
}
