package laconic.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.command.option.FaultsOption;
import laconic.command.option.GossipOption;
import laconic.command.option.MethodOption;
import laconic.command.option.MetricsOption;
import laconic.command.option.ParticipationOption;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.LocalTraining;
import laconic.network.socket.HostPort;
import laconic.report.terminal.ProgressLine;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic run}: runs an experiment with all nodes in this JVM. */
@Command(name = "run", description = "Trains with all workers on this machine.")
final class RunCommand extends Subcommand {

    private static final String EXAMPLE = "laconic_example.py";

    @Mixin
    private ExperimentOptions experiment;

    @Mixin
    private MethodOption method;

    @Mixin
    private ParticipationOption participation;

    @Mixin
    private GossipOption gossip;

    @Mixin
    private FaultsOption faults;

    @Mixin
    private MetricsOption metrics;

    @Mixin
    private OutputOptions output;

    @Option(
            names = "--example",
            description = "Writes the small PyTorch script " + EXAMPLE
                    + " into this folder, unless it is there, and trains it.")
    private boolean example;

    @Parameters(
            index = "1..*",
            paramLabel = "ARGUMENT",
            description =
                    "Arguments of the script: all words after it, unless all of them are options of this command. "
                            + "After an experiment file they follow --.")
    private List<String> arguments = new ArrayList<>();

    /** Passes all arguments after a script to the script, as {@code join} does, unless all of them are this command's options. */
    static void findScriptArguments(CommandLine line, String... words) {
        if (words.length > 0
                && words[0].equals("run")
                && Arrays.stream(words).anyMatch(ExperimentOptions::mayNameScript)) {
            RunCommand probe = new RunCommand();
            boolean theirs;
            try {
                new CommandLine(probe).parseArgs(Arrays.copyOfRange(words, 1, words.length));
                theirs = !probe.arguments.isEmpty();
            } catch (CommandLine.ParameterException e) {
                theirs = true;
            }
            line.getSubcommands().get("run").setStopAtPositional(theirs);
        }
    }

    @Override
    public Integer call() throws Exception {
        if (example) {
            takeExample();
        }
        experiment = participation.applyTo(gossip.applyTo(method.applyTo(experiment)));
        experiment = faults.addTo(experiment, () -> experiment.read().workers());
        experiment.chooseRuleByPace(List.of());
        String[] ofScript = arguments.isEmpty()
                ? new String[0]
                : new String[] {
                    ExperimentOptions.scriptArguments(
                            arguments.subList(arguments.get(0).equals("--") ? 1 : 0, arguments.size()))
                };
        Experiment ifServed = faults.isGiven() ? experiment.ifServed(ofScript) : null;
        if (faults.isGiven()) { // As under join. With fixed settings nobody would take over a lost worker's batches.
            experiment.chooseAutomatic();
        }
        if (!arguments.isEmpty() && !experiment.readForActors().hasScript()) {
            throw new BadInputException(
                    "'" + arguments.get(0) + "' is one argument too many: this experiment has no script to take it");
        }
        Experiment checked = experiment.readForActors(ofScript);
        HostPort address = metrics.freeAddress();
        try (LocalMetrics served = address == null ? null : new LocalMetrics(address)) {
            LocalTraining training = new LocalTraining(checked, output.folder(checked.name()), console(output));
            if (served != null) {
                ProgressLine.notices(output.quiet(), err()).accept(MetricsOption.sentence(address));
                training.watchWith(served::follow);
            }
            training.useIfServed(ifServed);
            return LocalCode.run(
                    checked,
                    training::hasResult,
                    code -> training.withCode(code).run());
        }
    }

    private void takeExample() {
        if (experiment.named()) {
            throw new BadInputException(
                    "--example and " + experiment.typed() + " are both given; only one of them is allowed");
        }
        try (InputStream script = RunCommand.class.getResourceAsStream("/example/" + EXAMPLE)) {
            if (!Files.exists(Path.of(EXAMPLE))) {
                Files.copy(script, Path.of(EXAMPLE));
            }
        } catch (IOException e) {
            throw new BadInputException("--example needs a folder that can be written to: " + e, e);
        }
        experiment = ExperimentOptions.of(EXAMPLE, experiment.overrides());
    }
}
