package laconic.experiment;

import com.typesafe.config.ConfigObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import laconic.compress.Compressor;
import laconic.compress.Wire;
import laconic.math.ModelLayer;
import laconic.math.StartVector;
import laconic.objective.Problem;
import laconic.objective.RemoteObjective;
import laconic.process.Modules;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.script.channel.ProcessException;
import laconic.script.channel.Watchdog;
import laconic.script.process.ModelDescription;
import laconic.script.process.ModelProcess;
import laconic.script.process.ModelProcesses;
import laconic.script.process.ScriptEvaluator;
import laconic.script.process.ScriptModel;
import laconic.script.process.ScriptSetup;
import laconic.script.process.StoredStart;
import laconic.script.vector.Precision;

/** Defines the problem type {@code process}, whose model comes from a user's script: declares its keys and starts the script. */
public final class ProcessProblem {

    public static final String NAME = "process";

    static final Key<String> SCRIPT = Key.required(
            "script",
            Kind.text("the name of a script, such as train.py", "\\S(.*\\S)?"),
            "script with laconic.sync, laconic.prepare, laconic.steps or laconic.serve; or the socket of "
                    + "a running one. On a cluster: in the members' process.scripts");
    static final Key<String> MODULE = Key.optional(
            "module",
            Kind.text("the name of a module, such as shop.train", Modules.NAME),
            "starts the script as python -m starts this module; -m sets both keys");
    static final Key<String> DIRECTORY = Key.optional(
            "directory",
            Kind.text("a folder", ".+"),
            "the module's working directory in a run on one machine, for laconic resume; set by the run");
    static final Key<List<String>> ARGUMENTS = Key.of(
            "arguments",
            Kind.listOf(Kind.text("a text", ".*")),
            List.of(),
            "arguments of the script (sys.argv); $RANK stands for the worker's number in a training loop");
    static final Key<Double> WEIGHT_DECAY =
            Key.of("weight-decay", Kind.atLeast(0), 0.0, "weight decay, added to every gradient");
    private static final Key<ScriptSetup.Split> SPLIT = Key.of(
            "split",
            Kind.choice(ScriptSetup.Split.class),
            ScriptSetup.Split.SHUFFLED,
            "how rows are distributed to workers; own: each worker's script has its own data");
    private static final Key<Long> PROCESSES = Key.optional(
            "processes",
            Kind.whole(1, 1 << 16),
            "processes that serve the model on a machine; by default one per worker, as far as processors "
                    + "and memory allow");
    private static final Key<Long> PROCESSES_PER_WORKER = Key.optional(
            "processes-per-worker",
            Kind.whole(1, 64),
            "processes of each worker's training loop, started as by torchrun; by default one");
    private static final Key<Long> EVALUATION_ROWS = Key.of(
            "look-rows",
            Kind.orWord("all", Kind.whole(1, Integer.MAX_VALUE)),
            1000L,
            "training samples, and test samples, per evaluation");
    static final Key<List<String>> LAYERS = Key.optional(
            "layers",
            Kind.listOf(Kind.text("a name and a size, such as \"fc.weight 10x64\"", "\\S+ [0-9]+x[0-9]+")),
            "the model's layers; set by the script");

    public static final Key<Boolean> LOOP =
            Key.optional("loop", Kind.flag(), "whether the script has a training loop; set by the script");

    static final Key<Boolean> FLOAT64 = Key.optional(
            "float64",
            Kind.flag(),
            "whether the loop exchanges its parameters as float64; set by the script and precision.wire");

    public static final Key<Boolean> OWN_DATA =
            Key.optional("own-data", Kind.flag(), "whether the loop has data=\"own\"; set by the script");

    static final Key<Double> LEARNING_RATE = Key.optional(
            "learning-rate",
            Kind.above(0),
            "the rate from which a preset has its step size; the closure's gradients follow its changes; set by the script");

    static final Entry<Problems.Builder> ENTRY = new Entry<>(
            NAME,
            "a model of one's own",
            "a Python script's PyTorch module, or function over arrays",
            "docs/reference/pytorch.md",
            List.of(
                    SCRIPT,
                    MODULE,
                    DIRECTORY,
                    ARGUMENTS,
                    SPLIT,
                    SampleKeys.DIRICHLET_ALPHA,
                    SampleKeys.WEIGHTS,
                    PROCESSES,
                    PROCESSES_PER_WORKER,
                    WEIGHT_DECAY,
                    EVALUATION_ROWS,
                    LAYERS,
                    LOOP,
                    FLOAT64,
                    OWN_DATA,
                    LEARNING_RATE,
                    SampleKeys.DATA_DIGEST),
            "script = train.py",
            ProcessProblem::make);

    /** A healthy training loop may upload a model, or wait for its data. */
    private static final Duration LOOP_TIMEOUT = Duration.ofMinutes(30);

    private ProcessProblem() {}

    private static ScriptModel model(ModelProcesses processes, Problems.Given given, Settings s) {
        ModelDescription model = processes.begun().join();
        processes.setAutomatic(given.rounds().automatic(model.unstacked(), model.ownData()));
        int rows = s.intOr(EVALUATION_ROWS, Integer.MAX_VALUE);
        return new ScriptModel(
                processes,
                new ScriptEvaluator(
                        processes, rows, given.peers() && !given.rounds().gossips()),
                given.rounds(),
                s.get(WEIGHT_DECAY),
                learningRate(s),
                !given.scripts().closed());
    }

    private static OptionalDouble learningRate(Settings problem) {
        Double rate = problem.get(LEARNING_RATE);
        return rate == null ? OptionalDouble.empty() : OptionalDouble.of(rate);
    }

    /** A script's problem for an experiment that has changed with the script's first answer. */
    public static Problems.Made following(Problems.Made made, Experiment changed) {
        Settings settings =
                made.settings().with(LEARNING_RATE, changed.problem().settings().get(LEARNING_RATE), null);
        ScriptModel script = made.script().with(LocalConfig.rounds(changed), learningRate(settings));
        return new Problems.Made(made.problem(), settings, script, made.rows());
    }

    private static Problems.Made make(Settings s, Problems.Given given) {
        if (given.scripts() == null) {
            if (s.get(LAYERS) == null) {
                throw s.place(SCRIPT)
                        .refuse("= " + s.get(SCRIPT) + " is not run here, and layers do not say its model");
            }
            return new Problems.Made(problem(layers(s.get(LAYERS)), given), s);
        }
        int group = s.intOr(PROCESSES_PER_WORKER, 1);
        long known = s.get(LAYERS) == null ? 0 : ModelLayer.size(layers(s.get(LAYERS)));
        Script script = script(s, given.scripts()).inGroupsOf(group).inRun(given.evaluateEvery(), known);
        Path source = script.pinned(script.file());
        if (!Files.exists(source) || Files.isDirectory(source)) {
            throw s.place(SCRIPT).refuse("= " + s.get(SCRIPT) + ": there is no file " + script.file());
        }
        if (!Files.isRegularFile(source) && !script.arguments().isEmpty()) {
            throw s.place(ARGUMENTS).refuse("are for a script; " + script.file() + " is a process that has begun");
        }
        ModelProcesses processes = started(script, s, given, known);
        try {
            ModelDescription model = processes.begun().join();
            String name =
                    given.scripts().closed() ? s.get(SCRIPT) : script.file().toString();
            // In a cluster run begun by a release without this key, the hub cannot talk to loops.
            boolean earlier = given.scripts().closed() && s.get(LAYERS) != null && s.get(LOOP) == null;
            boolean loop = model.loop() && !earlier;
            boolean float64 = model.precision() == Precision.FLOAT64;
            if (!float64 && Boolean.TRUE.equals(s.get(FLOAT64))) {
                throw s.place(FLOAT64)
                        .refuse("= true needs precision.wire = float64, and a training loop with a float64 parameter");
            }
            String digest = model.digestWith(model.start());
            String configured = s.get(SampleKeys.DATA_DIGEST);
            // Releases up to f44fc60b have stored each matrix of a stack as one row.
            List<ModelLayer> layers =
                    !loop || texts(model.layers()).equals(s.get(LAYERS)) ? model.layers() : model.unstacked();
            checkLayers(s, texts(layers));
            checkOwnData(s, model.ownData());
            if (loop
                    && configured != null
                    && !configured.equals(digest)
                    && !given.scripts().workers().isEmpty()) {
                processes.requireStart(configured);
                digest = configured;
            }
            boolean keepsDirectory = script.module() != null && !given.scripts().closed();
            Settings found = s.with(SCRIPT, name, null)
                    .with(DIRECTORY, keepsDirectory ? script.directory().toString() : null, null)
                    .with(LOOP, loop ? true : null, null)
                    .with(FLOAT64, float64 ? true : null, null)
                    .with(OWN_DATA, model.ownData() ? true : null, null)
                    .with(LAYERS, texts(layers), null)
                    .with(SampleKeys.DATA_DIGEST, digest, about(model));
            check(SampleKeys.DATA_DIGEST, s, found);
            if (group > 1 && !(model.loop() && Files.isRegularFile(source))) {
                throw s.place(PROCESSES_PER_WORKER)
                        .refuse("is for a script with laconic.sync or laconic.prepare that Laconic starts");
            }
            if (model.loop() && s.given(SampleKeys.WEIGHTS)) {
                throw s.place(SampleKeys.WEIGHTS)
                        .refuse(
                                "is for models that are served; a training loop does not say how many rows it goes through");
            }
            int[] rows = model.rows().stream().mapToInt(Integer::intValue).toArray();
            Problem problem = SampleProblems.weighed(s, problem(layers, given), rows);
            return new Problems.Made(problem, found, model(processes, given, s), null);
        } catch (CompletionException e) {
            processes.close();
            throw new BadInputException("the script cannot be used: " + sentence(e.getCause()), e);
        } catch (BadInputException e) {
            processes.close();
            throw e;
        }
    }

    /** @throws BadInputException if the script's file is not that of the module */
    static Script script(Settings s, Scripts scripts) {
        Script script = scripts.script(s.get(SCRIPT), s.get(MODULE), s.get(ARGUMENTS));
        if (script.module() == null) {
            return script;
        }
        if (Files.exists(script.file())
                && Modules.pathOf(script.module(), script.file()).isEmpty()) {
            throw s.place(MODULE)
                    .refuse("= " + script.module() + " is not the module of " + script.file()
                            + "; the file's path must end in " + script.module().replace('.', '/') + ".py");
        }
        Path earlier = scripts.closed() || s.get(DIRECTORY) == null
                ? null
                : scripts.directory().resolve(s.get(DIRECTORY));
        return earlier != null && Files.isDirectory(earlier) ? script.in(earlier) : script;
    }

    /** @param dimension of a run that has begun, else 0 */
    private static ModelProcesses started(Script script, Settings s, Problems.Given given, long dimension) {
        // A run with layers but without the key has begun in float32, perhaps with an earlier release.
        boolean float64 = s.get(FLOAT64) == null ? s.get(LAYERS) == null : s.get(FLOAT64);
        // A loop with a closure needs no local steps.
        boolean mayLoop = given.hasPreset() ? !script.seemsToServe() : script.seemsToLoop();
        ScriptSetup setup = new ScriptSetup(
                given.seed(),
                given.workers(),
                s.get(SPLIT),
                s.get(SampleKeys.DIRICHLET_ALPHA),
                given.rounds().steps() != 0 || mayLoop,
                given.range(),
                float64 && given.wire() == Wire.FLOAT64);
        Duration timeout = timeout(System.getenv(Watchdog.VARIABLE), setup.steps());
        String gpus = System.getenv(Script.GPUS);
        if (gpus != null && !gpus.matches("[1-9][0-9]?")) {
            throw new BadInputException(Script.GPUS + " = " + gpus + " is not allowed; it takes a number from 1 to 99");
        }
        String digest = s.get(SampleKeys.DATA_DIGEST);
        Precision precision = Boolean.TRUE.equals(s.get(FLOAT64)) ? Precision.FLOAT64 : Precision.FLOAT32;
        StoredStart start = new StoredStart(
                given.scripts().startFolder(),
                setup.range(),
                digest == null || dimension == 0 ? null : new StoredStart.Expected(digest, dimension, precision));
        try {
            return new ModelProcesses(
                    script,
                    setup,
                    s.intOr(PROCESSES, 0),
                    timeout,
                    given.scripts().workers(),
                    start);
        } catch (IOException e) {
            throw s.place(SCRIPT).refuse("= " + s.get(SCRIPT) + " cannot be run: " + e);
        }
    }

    /** @param typed the value of the environment variable; null for none */
    static Duration timeout(String typed, boolean takesSteps) {
        if (typed == null || typed.isBlank()) {
            return takesSteps ? LOOP_TIMEOUT : ModelProcess.TIMEOUT;
        }
        if (!typed.matches("[1-9][0-9]{0,5}[smh]")) {
            throw new BadInputException(
                    Watchdog.VARIABLE + " = " + typed + " is not allowed; it takes a time such as 90s, 30m or 2h");
        }
        return Duration.parse("PT" + typed);
    }

    /** The error message with the script's last output. */
    private static String sentence(Throwable e) {
        return e instanceof ProcessException why ? why.withOutput() : e.getMessage();
    }

    /** @param root of an experiment whose run has begun */
    static long parameters(ConfigObject root) {
        List<String> texts = root.toConfig().getStringList(ExperimentKeys.PROBLEM.name() + "." + LAYERS.name());
        return ModelLayer.size(layers(texts));
    }

    private static List<String> texts(List<ModelLayer> layers) {
        return layers.stream()
                .map(layer -> layer.name() + " " + layer.rows() + "x" + layer.cols())
                .toList();
    }

    private static List<ModelLayer> layers(List<String> texts) {
        List<ModelLayer> layers = new ArrayList<>();
        long offset = 0;
        for (String text : texts) {
            int end = text.lastIndexOf(' ');
            String[] sizes = text.substring(end + 1).split("x");
            ModelLayer layer =
                    new ModelLayer(text.substring(0, end), offset, Long.parseLong(sizes[0]), Long.parseLong(sizes[1]));
            layers.add(layer);
            offset += layer.size();
        }
        return layers;
    }

    private static String about(ModelDescription model) {
        return model.loop()
                ? model.software() + ", with a training loop of the script's own"
                : model.software() + ", "
                        + model.rows().stream().mapToInt(Integer::intValue).sum() + " samples to train on and "
                        + model.test() + " to test";
    }

    /** Names the first layer that differs from the run's. */
    private static void checkLayers(Settings configured, List<String> found) {
        List<String> known = configured.get(LAYERS);
        int first = known == null ? -1 : Arrays.mismatch(known.toArray(), found.toArray());
        if (first >= 0) {
            throw configured
                    .place(LAYERS)
                    .refuse("has " + (first < known.size() ? known.get(first) : "nothing more")
                            + ", but the script here has "
                            + (first < found.size() ? found.get(first) : "nothing more")
                            + ": this is another model, which needs a new run");
        }
    }

    /** A run with layers but without the key has begun without own data. */
    private static void checkOwnData(Settings configured, boolean found) {
        boolean isKnown = configured.get(OWN_DATA) != null || configured.get(LAYERS) != null;
        if (isKnown && found != Boolean.TRUE.equals(configured.get(OWN_DATA))) {
            throw configured
                    .place(OWN_DATA)
                    .refuse("is " + !found + " in this run, but the script here " + (found ? "has" : "lacks")
                            + " data=\"own\": change the script, or begin a new run");
        }
    }

    private static void check(Key<?> key, Settings configured, Settings found) {
        if (configured.get(key) != null && !configured.get(key).equals(found.get(key))) {
            throw configured
                    .place(key)
                    .refuse("= " + configured.textOf(key.name()) + ", but the script here has "
                            + found.textOf(key.name())
                            + ": this is another model, another start or other data; seed what draws them, and take equal"
                            + " versions of the libraries");
        }
    }

    /** The trained vector is x − x⁰, so it starts at zero. */
    private static Problem problem(List<ModelLayer> layers, Problems.Given given) {
        RemoteObjective local = new RemoteObjective(layers);
        return Problem.from(
                NAME, Collections.nCopies(given.workers(), local), new StartVector(ModelLayer.size(layers)));
    }

    /** Applies the defaults for a script's model to keys that the file omits. */
    static Settings withScriptDefaults(Settings experiment) {
        Settings evaluate = experiment.get(ExperimentKeys.EVALUATE);
        if (!evaluate.given(ExperimentKeys.EVERY)) {
            evaluate = evaluate.with(ExperimentKeys.EVERY, LocalConfig.AUTO, null);
        }
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        Settings how = method.settings();
        if (how.has(MethodKeys.WEIGHT_DECAY) && how.get(MethodKeys.WEIGHT_DECAY) > 0) {
            throw how.place(MethodKeys.WEIGHT_DECAY)
                    .refuse(
                            "contradicts problem.type = process: what the method has is the way from the model's start, not"
                                    + " the model; give it to problem.weight-decay");
        }
        boolean local = experiment.get(ExperimentKeys.LOCAL) != null;
        Settings problem = experiment.get(ExperimentKeys.PROBLEM).settings();
        SampleKeys.checkAlpha(problem, SPLIT, problem.get(SPLIT) == ScriptSetup.Split.DIRICHLET);
        if (local && problem.get(WEIGHT_DECAY) > 0) {
            throw problem.place(WEIGHT_DECAY).refuse("contradicts local: give it to the script's own optimizer");
        }
        if (!local
                && experiment.get(Preset.KEY) == null
                && MethodKeys.takesSteps(method.entry())
                && how.get(MethodKeys.STEP).theory()) {
            throw how.place(MethodKeys.STEP)
                    .refuse((how.given(MethodKeys.STEP) ? "= theory" : "is missing")
                            + ": theory knows no step for a script's model; give a number, such as 0.1");
        }
        for (Key<Part<Function<Settings, Compressor>>> key :
                List.of(MethodKeys.UP, MethodKeys.DOWN, MethodKeys.GOSSIP)) {
            how = how.getOr(key, null) != null ? how.with(key, CompressorKeys.byLayers(how.get(key)), null) : how;
        }
        return experiment
                .with(ExperimentKeys.EVALUATE, evaluate, null)
                .with(ExperimentKeys.METHOD, method.with(how), null);
    }

    /**
     * Writes {@link ExperimentKeys#SEND_MODEL} into a script's experiment. The key has no effect, but stored runs are found by their text.
     * A cluster's run with layers but without the key is older than the key, and keeps its text.
     */
    public static Experiment evaluating(Experiment experiment, Scripts scripts) {
        Settings evaluate = experiment.settings().get(ExperimentKeys.EVALUATE);
        boolean earlier = !experiment.needsScript() && experiment.range() == 0 && (scripts == null || scripts.closed());
        return !experiment.hasScript() || earlier || evaluate.get(ExperimentKeys.SEND_MODEL) != null
                ? experiment
                : experiment.with(experiment
                        .settings()
                        .with(ExperimentKeys.EVALUATE, evaluate.with(ExperimentKeys.SEND_MODEL, false, null), null));
    }

    static boolean hasOwnSplit(Settings problem) {
        return problem.get(SPLIT) == ScriptSetup.Split.OWN;
    }
}
