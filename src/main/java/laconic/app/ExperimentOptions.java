package laconic.app;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.experiment.Experiment;
import laconic.process.Script;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that choose an experiment. */
final class ExperimentOptions {

    private static final String QUICK_START = "quickstart";

    /** The experiment of a script that comes without one. */
    private static final String OF_SCRIPT = "workers = 4, problem.type = process";

    private static final String AVERAGING = ", method.type = sgd, local.steps = 16";

    /** An override that says the method, or counts on rounds of a known length with one server. */
    private static final String OF_ROUNDS =
            "\\s*(method|local|participation|mode|slices|faults|stop|evaluate|keep)\\b.*";

    private static final String AUTOMATIC = "\\s*local\\b.*steps\\s*[=:]\\s*\"?auto.*";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE.conf",
            description =
                    "An experiment file, a built-in experiment (by default quickstart), or a Python script with laconic.sync or laconic.prepare.")
    private String file;

    @Option(
            names = "--set",
            paramLabel = "PATH=VALUE",
            description = "Overrides a value of the file, such as --set method.step=0.1; repeatable.")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--processes-per-worker",
            paramLabel = "N",
            description =
                    "Starts a script as torchrun would, such as once for each GPU. These processes are one worker.")
    private Integer processesPerWorker;

    /** The options of a command line that is not there any more. */
    static ExperimentOptions of(String file, List<String> overrides) {
        ExperimentOptions options = new ExperimentOptions();
        options.file = file;
        options.overrides = overrides;
        return options;
    }

    /** The file, wherever one stands, or the name of a built-in experiment; null for none. */
    String file() {
        return file == null || !Files.exists(Path.of(file))
                ? file
                : Path.of(file).toAbsolutePath().normalize().toString();
    }

    List<String> overrides() {
        List<String> all = new ArrayList<>(overrides);
        if (processesPerWorker != null) {
            all.add("problem.processes-per-worker=" + processesPerWorker);
        }
        return all;
    }

    /** Whether a file or a built-in experiment was named. */
    boolean named() {
        return file != null;
    }

    /** What was given, as the beginning of a command line that reads the same experiment. */
    String arguments() {
        StringBuilder arguments = new StringBuilder(file == null ? "" : file + " ");
        overrides().forEach(each -> arguments.append("--set '").append(each).append("' "));
        return arguments.toString();
    }

    /** The checked experiment, with further overrides that go last. */
    Experiment read(String... more) {
        return read(false, more);
    }

    /** @param links whether the workers are on several machines */
    private Experiment read(boolean links, String... more) {
        List<String> all = overrides();
        all.addAll(List.of(more));
        String name = file == null ? QUICK_START : file;
        Path path = Path.of(name);
        if (!Files.exists(path)) {
            var builtIn = Catalogue.builtIn(name);
            if (builtIn.isPresent()) {
                return builtIn.get().read(all);
            }
        }
        return isScript(name) && Files.exists(path)
                ? ofScript(path.toAbsolutePath(), all, links)
                : Experiment.read(path, all);
    }

    /** The override that gives a script these arguments. */
    static String scriptArguments(List<String> arguments) {
        return arguments.stream()
                .map(ConfigUtil::quoteString)
                .collect(Collectors.joining(",", "problem.arguments=[", "]"));
    }

    static boolean isScript(String file) {
        return file.endsWith(".py");
    }

    private static Experiment ofScript(Path script, List<String> overrides, boolean links) {
        boolean automatic = overrides.stream().anyMatch(each -> each.matches(AUTOMATIC))
                || links && overrides.stream().noneMatch(each -> each.matches(OF_ROUNDS)) && Script.seemsToSync(script);
        String name = script.getFileName().toString();
        List<String> all = new ArrayList<>(
                List.of("name=\"" + name.replaceFirst("\\.py$", "") + '"', "problem.script=\"" + name + '"'));
        all.addAll(overrides);
        return Experiment.parse(
                OF_SCRIPT + (automatic ? "" : AVERAGING), "the experiment for " + name, script.getParent(), all);
    }

    /**
     * The checked experiment for actors.
     *
     * @throws BadInputException also if only the simulator can do what it asks for
     */
    Experiment readForActors(String... more) {
        Experiment experiment = read(more);
        experiment.checkActors();
        return experiment;
    }

    /**
     * The checked experiment for a cluster.
     *
     * @throws BadInputException also if processes are to die there
     */
    Experiment readForCluster() {
        return checkedForCluster(read(true));
    }

    /** The same check for an experiment that has come over the network. */
    static Experiment checkedForCluster(Experiment experiment) {
        experiment.checkActors();
        if (!experiment.faults().crashes().isEmpty()) {
            throw new BadInputException(
                    "faults.crash is for laconic simulate and laconic run; on a cluster kill a member's"
                            + " process instead (cluster-config/lab), or --set faults.crash=[]");
        }
        return experiment;
    }
}
