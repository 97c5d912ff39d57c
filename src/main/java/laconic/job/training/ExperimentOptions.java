package laconic.job.training;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.experiment.Experiment;
import laconic.experiment.Preset;
import laconic.node.ScriptQuestion;
import laconic.process.Modules;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command-line options that select an experiment file and override its keys. */
public final class ExperimentOptions {

    /** Begins the override that {@code -m} stands for, beside the module's file. */
    public static final String MODULE = "problem.module=";

    private static final String QUICK_START = "quickstart";

    /** The default experiment for a script that is given without one. */
    private static final String OF_SCRIPT = "name = %s, workers = 4, problem { type = process, script = %s }";

    private static final String AVERAGING = ", method.type = sgd, local.steps = 16";

    /** Matches the keys of the method, but for the one that the automatic settings accept. */
    private static final String METHOD = "method(?!\\.aggregation\\b)";

    /**
     * Matches an override that sets the method, or assumes one server and rounds of known length. {@code slice-shares} does neither. The
     * automatic settings have thousands of short rounds, so {@code stop.rounds} would end the training at once.
     */
    private static final String OF_ROUNDS =
            "\\s*(" + METHOD + "|preset|local|participation|mode|slices|fragments|stop\\b.*rounds)\\b.*";

    /** Matches the further overrides that turned the automatic settings off up to release c86f3c81. */
    private static final String FORMERLY_OF_ROUNDS = "\\s*(stop|evaluate|keep)\\b.*";

    private static final String PRESET = "\\s*preset\\s*=.*";

    /** Matches those of them that the automatic settings refuse. */
    private static final String CONTRADICTING =
            "\\s*(" + METHOD + "|local|mode|participation\\b.*(fraction|deadline))\\b.*";

    private static final String CHOOSES_METHOD = "\\s*method(\\.type)?\\s*=.*";

    /** Matches an override that fixes one of the automatic settings, and leaves the others automatic. */
    private static final String FIXES_CHOICE = "\\s*(method|slices?|fragments|precision)\\b.*";

    private static final String AUTOMATIC = "\\s*local\\b.*steps\\s*[=:]\\s*\"?auto.*";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE.conf",
            description =
                    "An experiment file, a built-in experiment (by default quickstart), or a Python script with laconic.sync or laconic.prepare.")
    private String file;

    @Option(
            names = ModuleOption.NAME,
            paramLabel = "MODULE",
            preprocessor = ModuleOption.class,
            description = ModuleOption.DESCRIPTION)
    private String module;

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

    /** Restores the options of an earlier command line. */
    public static ExperimentOptions of(String file, List<String> overrides) {
        ExperimentOptions options = new ExperimentOptions();
        options.file = file;
        options.overrides = overrides;
        return options;
    }

    /** With the overrides that an option stands for. The user's own come later, and so prevail. */
    public ExperimentOptions after(List<String> implied) {
        List<String> all = new ArrayList<>(implied);
        all.addAll(overrides());
        return of(file, all);
    }

    /** The file's absolute path, or the name of a built-in experiment; null for none. */
    public String file() {
        return file == null || !Files.exists(Path.of(file))
                ? file
                : Path.of(file).toAbsolutePath().normalize().toString();
    }

    public List<String> overrides() {
        List<String> all = new ArrayList<>(overrides);
        if (module != null) {
            all.add(MODULE + module);
        }
        if (processesPerWorker != null) {
            all.add("problem.processes-per-worker=" + processesPerWorker);
        }
        return all;
    }

    /** The file as the user has named it; null for none. */
    public String typed() {
        return file;
    }

    public boolean named() {
        return file != null;
    }

    public boolean namesScript() {
        return named() && isScript(file);
    }

    /** The name after {@code -m}, also if the command has the file and the override that this option stands for. */
    public Optional<String> module() {
        return overrides().stream()
                .filter(each -> namesScript() && each.startsWith(MODULE))
                .reduce((earlier, later) -> later)
                .map(each -> each.substring(MODULE.length()))
                .filter(name -> name.matches(Modules.NAME) && !name.equals("null"));
    }

    /** The preset that an override names, as that of {@code --method} does. */
    public Optional<Preset> preset() {
        return overrides.stream()
                .filter(each -> each.matches(PRESET))
                .reduce((earlier, later) -> later)
                .flatMap(each -> Preset.named(each.replaceFirst(".*=", "").strip()));
    }

    /** Whether an override asks for the automatic settings, as that of {@code --method auto} does. */
    public boolean asksForAutomatic() {
        return overrides.stream().anyMatch(each -> each.matches(AUTOMATIC));
    }

    /** Whether an earlier release gave this command fixed settings for one of its overrides. */
    public boolean hadFixedSettings() {
        return !keys(FORMERLY_OF_ROUNDS).isEmpty();
    }

    /** The command-line arguments that select the same experiment. */
    public String arguments() {
        StringBuilder arguments = new StringBuilder(file == null ? "" : file + " ");
        overrides().forEach(each -> arguments.append("--set '").append(each).append("' "));
        return arguments.toString();
    }

    /**
     * For a new run on this machine: gives a script with {@code pace="own"} the split rule, unless the user sets the method.
     *
     * @param varied the further overrides of a sweep
     */
    public void chooseRuleByPace(List<String> varied) {
        if (namesScript()
                && Stream.concat(overrides.stream(), varied.stream())
                        .noneMatch(each -> each.matches("\\s*(method|preset|topology)\\b.*"))) {
            overrides.add("method.aggregation=auto");
        }
    }

    /** For a run on this machine: gives a script the automatic settings, unless an override decides on its rounds. */
    public void chooseAutomatic() {
        if (leavesSettingsOpen()) {
            overrides.add("local.steps=auto");
        }
    }

    /** Reads and checks the experiment. The overrides in {@code more} are applied last. */
    public Experiment read(String... more) {
        return read(false, more);
    }

    /** @param automatic whether a script gets the automatic settings although no override asks for them */
    private Experiment read(boolean automatic, String... more) {
        List<String> all = overrides();
        all.addAll(List.of(more));
        String name = file == null ? QUICK_START : file;
        Path path = Path.of(name);
        if (!Files.exists(path)) {
            var builtIn = Catalogue.builtIn(name);
            if (builtIn.isPresent()) {
                return builtIn.get().read(all);
            }
            if (isScript(name)) {
                throw new BadInputException(name + " does not exist: a Python script is needed");
            }
        }
        return isScript(name) ? ofScript(path.toAbsolutePath(), all, automatic) : Experiment.read(path, all);
    }

    /** Whether the command names a script, and no override decides on its rounds. On a cluster the script's first answer then decides. */
    private boolean leavesSettingsOpen() {
        return namesScript() && overrides.stream().noneMatch(each -> each.matches(OF_ROUNDS));
    }

    /** What replaces {@link #readForCluster} if the script turns out to have no training loop; null if nothing does. */
    public Experiment ifServed(String... more) {
        try {
            return leavesSettingsOpen() && readForCluster().isAutomatic() ? readForActors(more) : null;
        } catch (BadInputException e) { // An override needs the automatic settings, and so a training loop.
            return null;
        }
    }

    /**
     * For a run on several machines: why a training loop has no automatic settings, unless the user names a method.
     *
     * @param answered the experiment with the script's first answer
     */
    public Optional<String> whyNotAutomatic(Experiment answered) {
        return answered.hasLoop() && !answered.isAutomatic() && namesScript() && preset().isEmpty()
                ? whyNotAutomatic()
                : Optional.empty();
    }

    /** For a run on several machines, before the script has started: how the overrides change the automatic choice. */
    public Optional<String> changeOfChoice() {
        if (!namesScript() || preset().isPresent()) {
            return Optional.empty();
        }
        boolean isAutomatic = readForCluster().isAutomatic();
        String keys = keys(isAutomatic ? FIXES_CHOICE : CHOOSES_METHOD);
        if (keys.isEmpty()) {
            return isAutomatic ? Optional.empty() : whyNotAutomatic();
        }
        return Optional.of("--set " + keys + " replaces " + (isAutomatic ? "a part of " : "") + "the automatic choice");
    }

    private Optional<String> whyNotAutomatic() {
        if (leavesSettingsOpen()) {
            try {
                read(true);
                return Optional.empty(); // The run has one worker, or an earlier release has begun it.
            } catch (BadInputException e) {
                return Optional.of("the automatic settings are off, so nothing is compressed: " + e.getMessage());
            }
        }
        if (!keys(CHOOSES_METHOD + "|" + AUTOMATIC).isEmpty()) {
            return Optional.empty();
        }
        String keys = keys(OF_ROUNDS);
        String contradicting = keys(CONTRADICTING);
        return Optional.of(
                "--set " + keys + " turns the automatic settings off, so nothing is compressed. To get them back, "
                        + (contradicting.isEmpty() ? "" : "leave out " + contradicting + " and ")
                        + "add --set local.steps=auto");
    }

    /** The keys of the overrides that match; empty for none. */
    private String keys(String pattern) {
        return overrides.stream()
                .filter(each -> each.matches(pattern))
                .map(each -> each.replaceFirst("=.*", "").strip())
                .collect(Collectors.joining(", "));
    }

    public static String scriptArguments(List<String> arguments) {
        return arguments.stream()
                .map(ConfigUtil::quoteString)
                .collect(Collectors.joining(",", "problem.arguments=[", "]"));
    }

    public static boolean isScript(String file) {
        return file.endsWith(".py");
    }

    /** Whether a word of a command line is a script, or the option for a module. */
    public static boolean mayNameScript(String word) {
        return isScript(word) || word.startsWith(ModuleOption.NAME);
    }

    private Experiment ofScript(Path script, List<String> overrides, boolean unasked) {
        boolean hasMethod =
                unasked || overrides.stream().anyMatch(each -> each.matches(AUTOMATIC) || each.matches(PRESET));
        String name = script.getFileName().toString();
        String title = module().filter(any -> name.equals(Modules.MAIN)).orElse(name.replaceFirst("\\.py$", ""));
        String text =
                OF_SCRIPT.formatted(ConfigUtil.quoteString(Experiment.nameAfter(title)), ConfigUtil.quoteString(name));
        return Experiment.parse(
                text + (hasMethod ? "" : AVERAGING), "the experiment for " + name, script.getParent(), overrides);
    }

    /** @throws BadInputException also if the experiment needs the simulator */
    public Experiment readForActors(String... more) {
        Experiment experiment = read(more);
        experiment.checkActors();
        return experiment;
    }

    /**
     * The experiment on several machines. A script is taken to have a training loop; {@link #ifServed} is for the other case.
     *
     * @throws BadInputException also if the experiment needs the simulator
     */
    public Experiment readForCluster() {
        try {
            Experiment experiment = read(leavesSettingsOpen());
            experiment.checkActors();
            return experiment;
        } catch (BadInputException e) { // What only the automatic settings refuse may suit a served model.
            return readForActors();
        }
    }

    /** For a cluster without a token, whose server cannot crash a member. */
    public static Experiment refusingCrashes(Experiment experiment) {
        if (!experiment.faults().crashes().isEmpty()) {
            throw new BadInputException(
                    "faults.crash is for laconic simulate and laconic run, and for laconic join with a token; on another cluster kill a member's"
                            + " process instead, or --set faults.crash=[]");
        }
        return experiment;
    }

    /** @param worker whose script starts; null for the first */
    public ScriptQuestion question(Experiment checked, Integer worker) {
        Experiment served = ifServed();
        return new ScriptQuestion(
                null, worker, checked.textForScript(), served == null ? null : served.textForScript());
    }
}
