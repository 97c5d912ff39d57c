package laconic.command.rehearsal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import laconic.command.option.FaultsOption;
import laconic.command.option.GossipOption;
import laconic.command.option.MethodOption;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.LinkRate;
import laconic.experiment.Topologies;
import laconic.job.MemberRange;
import laconic.job.pin.PinnedCode;
import laconic.job.pin.WrittenFiles;
import laconic.job.setup.JoinTraining;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.ModuleOption;
import laconic.job.training.RunFolder;
import laconic.process.ExitCodes;
import laconic.process.Script;
import laconic.script.process.doctor.PythonChecks;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic try}: turns its options into one {@code laconic join} for each machine, and reports on the finished run. */
@Command(
        name = "try",
        description =
                "Rehearses a run on several machines within this computer. Without a script it is a demonstration.")
public final class TryCommand extends Subcommand {

    private static final int MACHINES_MIN = 2;
    private static final int MACHINES_MAX = 16;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SCRIPT",
            description = "A Python script with laconic.sync or laconic.prepare, or an experiment file that names one.")
    private String script;

    @Parameters(index = "1..*", paramLabel = "ARGUMENT", description = "Arguments of the script.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = ModuleOption.NAME,
            paramLabel = "MODULE",
            preprocessor = ModuleOption.class,
            description = ModuleOption.DESCRIPTION)
    private String module;

    @Option(names = "--machines", paramLabel = "N", description = "The number of machines, from 2 to 16; by default 3.")
    private int machines = 3;

    @Option(
            names = "--link",
            paramLabel = "RATE",
            description =
                    "Each machine's bandwidth in each direction, such as 20Mbit. By default a script has no limit, and the"
                            + " demonstration has 2Mbit.")
    private String typedLink;

    @Option(
            names = "--listen",
            description =
                    "Opens a port on every machine, and not only on the first. The machines then divide the server's work, or gossip directly.")
    private boolean opensPorts;

    @Mixin
    private FaultsOption faults;

    @Mixin
    private GossipOption gossip;

    @Mixin
    private MethodOption method;

    @Option(
            names = "--set",
            paramLabel = "PATH=VALUE",
            description = "Overrides a value of the experiment, such as --set evaluate.every=100; repeatable.")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "The run directory, new or empty; by default runs/NAME-TIMESTAMP.")
    private Path out;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (machines < MACHINES_MIN || machines > MACHINES_MAX) {
            throw new BadInputException("--machines " + machines + " is not allowed; it takes a number from "
                    + MACHINES_MIN + " to " + MACHINES_MAX);
        }
        LinkRate link = link();
        boolean hasFaults = faults.isGiven() || overrides.stream().anyMatch(each -> each.matches("\\s*faults\\b.*"));
        try (Rehearsal rehearsal = new Rehearsal(new Screen(out(), err(), hasFaults), opensPorts)) {
            return script == null ? demonstrate(rehearsal, link) : rehearse(rehearsal, link);
        }
    }

    LinkRate link() {
        if (typedLink != null) {
            return LinkRate.parse(typedLink);
        }
        return script == null ? Demonstration.LINK : LinkRate.UNLIMITED;
    }

    private int rehearse(Rehearsal rehearsal, LinkRate link) throws IOException, InterruptedException {
        JoinTraining training = ofScript();
        RunFolder folder = begin(training, script, link);
        out().println("The machines share this computer's cores, so steps are slower than on separate machines.");
        int exitCode = rehearsal.run(training, folder, () -> {});
        if (exitCode == ExitCodes.DONE) {
            RunFigures.read(folder.path(), machines)
                    .ifPresent(figures -> LinkReport.lines(figures, link).forEach(out()::println));
        }
        return exitCode;
    }

    private int demonstrate(Rehearsal rehearsal, LinkRate link) throws IOException, InterruptedException {
        Demonstration demonstration = new Demonstration(rehearsal, machines, link);
        JoinTraining training = training(demonstration.experiment(overrides), demonstration.arguments());
        return demonstration.run(training, begin(training, "the demonstration", link));
    }

    JoinTraining ofScript() {
        List<String> all = new ArrayList<>(overrides);
        if (module != null) {
            all.add(ExperimentOptions.MODULE + module);
        }
        return training(ExperimentOptions.of(script, all), arguments);
    }

    /** What every machine is asked to train. Overrides stand for all options. */
    private JoinTraining training(ExperimentOptions typed, List<String> scriptArguments) {
        ExperimentOptions chosen = gossip.applyTo(method.applyTo(typed));
        JoinTraining sound = new JoinTraining(chosen, scriptArguments, false, new MemberRange(machines, machines));
        JoinTraining faulty = sound.with(faults.addTo(chosen, () -> sound.read().workers()));
        Experiment experiment = faulty.read();
        if (!experiment.hasScript()) {
            throw new BadInputException(
                    script + " has no script; laconic try needs one, and laconic run trains a built-in problem");
        }
        Topologies.check(experiment);
        List<String> all = faulty.experiment().overrides();
        all.addAll(link().overrides(experiment));
        return faulty.with(ExperimentOptions.of(typed.typed(), all));
    }

    /** Makes the last checks and the run directory, and says what begins. */
    private RunFolder begin(JoinTraining training, String title, LinkRate link) throws IOException {
        Experiment experiment = training.read();
        PythonChecks.refusal(experiment.scripts()).ifPresent(sentence -> {
            throw new BadInputException(sentence);
        });
        Script checked = experiment.scriptIn(experiment.scripts());
        Optional<String> lack;
        try (PinnedCode code = PinnedCode.of(checked, WrittenFiles.NONE)) {
            lack = PythonChecks.missingImports(checked.with(code.variables()));
        }
        if (lack.isPresent()) {
            throw new BadInputException(title + lack.get().substring(lack.get().lastIndexOf(" needs ")));
        }
        RunFolder folder = out == null ? RunFolder.named(experiment.name(), Clock.systemUTC()) : RunFolder.at(out);
        out().println("Starting " + machines + " machines on this computer, " + LinkReport.described(link) + ".");
        return folder;
    }
}
