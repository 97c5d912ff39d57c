package laconic.experiment;

import com.typesafe.config.ConfigObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import laconic.compress.Senders;
import laconic.compress.Wire;
import laconic.compress.coding.Sha256;
import laconic.method.GossipMethod;
import laconic.method.ServerMethod;
import laconic.node.Durable;
import laconic.node.ModelRetention;
import laconic.node.Stop;
import laconic.node.evaluation.Cadence;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.slice.SliceLayout;
import laconic.process.Script;
import laconic.process.Scripts;

/** A parsed and validated experiment file; immutable. Data files are opened later, by {@link laconic.experiment.trial.Trial}. */
public final class Experiment {

    /** Limits the peers, because the mixing weights of n peers are an n × n matrix. */
    private static final int PEERS_MAX = 5000;

    /** The minimum mean number of sampled workers per round. An empty sample is drawn again. */
    private static final double SAMPLED_MIN = 0.01;

    private final Settings settings;
    private final Path directory;
    private final ParticipationConfig participation;
    private final NetworkConfig network;
    private final FaultsConfig faults;
    private final Stop stop;

    private Experiment(Settings settings, Path directory) {
        this.settings = settings;
        this.directory = directory;
        participation = ParticipationConfig.of(settings.get(ExperimentKeys.PARTICIPATION));
        WorkerRange.check(this);
        checkParts();
        ExperimentKeys.checkMode(settings.get(ExperimentKeys.MODE), gossips(), participation, workers());
        SliceRules.check(settings);
        if (gossipsInFragments()) {
            GossipMethods.checkFragments(this);
        }
        network = NetworkConfig.of(settings.get(ExperimentKeys.NETWORK));
        faults = FaultsSection.read(settings.get(ExperimentKeys.FAULTS), workers());
        stop = StopConfig.of(settings.get(ExperimentKeys.STOP), gossips());
        KeepConfig.check(settings.get(ExperimentKeys.KEEP), evaluateEvery());
    }

    /**
     * Reads an experiment file.
     *
     * @param overrides of the form {@code path=value}; each replaces the file's value at that path
     * @throws BadInputException with one sentence, for the first mistake
     */
    public static Experiment read(Path file, List<String> overrides) {
        if (!Files.isRegularFile(file)) {
            throw new BadInputException(file + " does not exist: an experiment file is needed");
        }
        if (!Files.isReadable(file)) {
            throw new BadInputException(file + " cannot be read: permission is denied");
        }
        Path directory = file.toAbsolutePath().getParent();
        String name = file.getFileName().toString().replaceFirst("\\.[^.]*$", "");
        return of(Hocon.read(file, overrides), directory, name);
    }

    /**
     * Reads an experiment from text.
     *
     * @param source the text's name in error messages
     * @param directory that data files are relative to
     * @throws BadInputException with one sentence, for the first mistake
     */
    public static Experiment parse(String text, String source, Path directory, List<String> overrides) {
        return of(Hocon.parse(text, source, overrides), directory, "experiment");
    }

    private static Experiment of(ConfigObject file, Path directory, String name) {
        Place place = Place.whole(file);
        ConfigObject root = Preset.fill(file, place);
        if (root.get("method") instanceof ConfigObject method) {
            ExperimentKeys.checkKind(method, place.inside("method", method.origin()));
        }
        ConfigObject written = WorkerRange.completed(root);
        ConfigObject completed = AutomaticRules.settingsOf(written, place)
                .map(automatic -> automatic.fill(written))
                .orElse(written);
        Settings settings = Settings.read(completed, place, ExperimentKeys.ALL, "an experiment");
        if (!settings.given(ExperimentKeys.NAME)) {
            settings = settings.with(ExperimentKeys.NAME, nameAfter(name), null);
        }
        settings = settings.with(ExperimentKeys.STOP, StopConfig.complete(settings.get(ExperimentKeys.STOP)), null);
        if (settings.get(ExperimentKeys.PROBLEM).name().equals(ProcessProblem.NAME)) {
            settings = ProcessProblem.withScriptDefaults(settings);
        }
        settings = SliceRules.withCountOfShares(settings);
        return new Experiment(ExperimentKeys.withoutStalenessBound(LocalConfig.withDefaultStep(settings)), directory);
    }

    private void checkParts() {
        LocalConfig.check(settings);
        AggregationConfig.check(settings, gossips(), fragments() != 0);
        ParticipationConfig.checkSenders(settings);
        boolean gossip = gossips();
        if (gossip && settings.given(ExperimentKeys.PARTICIPATION)) {
            throw settings.place(ExperimentKeys.PARTICIPATION)
                    .refuse("contradicts method.type = " + method().name() + ", which has no server to ask anybody");
        }
        for (Key<?> key : List.of(ExperimentKeys.TOPOLOGY, ExperimentKeys.MEMBERSHIP)) {
            if (!gossip && settings.given(key)) {
                throw settings.place(key)
                        .refuse("contradicts method.type = " + method().name()
                                + ", which has a server; it is for methods without one, such as choco-sgd");
            }
        }
        if (gossip && workers() > PEERS_MAX) {
            throw settings.place(ExperimentKeys.WORKERS)
                    .refuse("= " + workers() + " is not allowed without a server; it must be a whole number from 1 to "
                            + PEERS_MAX);
        }
        SampleKeys.check(problem().settings());
        boolean consensus = problem().name().equals(Problems.CONSENSUS);
        if (consensus && !gossip) {
            throw settings.place(ExperimentKeys.PROBLEM)
                    .refuse("type = consensus is for methods without a server; " + method().name() + " has one");
        }
        if (!consensus && method().name().equals("choco-gossip")) {
            throw settings.place(ExperimentKeys.METHOD)
                    .refuse("type = choco-gossip averages vectors: problem.type must be consensus, not "
                            + problem().name());
        }
        if (problem().name().equals(Problems.COUNTEREXAMPLE) && workers() != 3) {
            throw settings.place(ExperimentKeys.WORKERS)
                    .refuse("= " + workers() + " contradicts problem.type = counterexample, which has 3 workers");
        }
        if (participation.rule() == ParticipationConfig.Rule.WITH_REPLACEMENT
                && !Methods.is(method().entry(), ServerMethod.Repeating.class)) {
            throw settings.place(ExperimentKeys.PARTICIPATION)
                    .refuse("sampling = with-replacement is for method type pp-marina; " + method().name()
                            + " takes bernoulli or fixed");
        }
        if (participation.rule() == ParticipationConfig.Rule.BERNOULLI
                && participation.fraction() * workers() < SAMPLED_MIN) {
            throw settings.place(ExperimentKeys.PARTICIPATION)
                    .refuse("fraction = " + Decimal.exact(participation.fraction()) + " of " + workers()
                            + " workers is almost always nobody; take sampling = fixed, which asks one at least");
        }
        Settings stops = settings.get(ExperimentKeys.STOP);
        boolean gap = stops.get(StopConfig.GAP) != null;
        if (gap && (consensus || settings.get(ExperimentKeys.OPTIMUM).none())) {
            throw stops.place(StopConfig.GAP)
                    .refuse(
                            consensus
                                    ? "says nothing on problem.type = consensus, whose f is 0 everywhere"
                                    : "needs an optimum, but optimum = none" + StopConfig.LOSS_AS_GAP);
        }
    }

    public Experiment with(Settings changed) {
        return new Experiment(changed, directory);
    }

    public Settings settings() {
        return settings;
    }

    /** The experiment as a file with every key. Parsing it gives an equal experiment. */
    public String text() {
        return text(settings);
    }

    /** Like {@link #text}, but omits default stop criteria: the receiver derives them from the script. */
    public String textForScript() {
        return text(
                StopConfig.isGiven(settings.get(ExperimentKeys.STOP))
                        ? settings
                        : settings.without(ExperimentKeys.STOP));
    }

    private String text(Settings all) {
        Settings written = gossips()
                ? all.without(ExperimentKeys.PARTICIPATION)
                : all.without(ExperimentKeys.TOPOLOGY).without(ExperimentKeys.MEMBERSHIP);
        written = isAutomatic() ? written.without(ExperimentKeys.METHOD) : written;
        // The texts of stored runs lack the section beside slices.
        boolean left = slices() > 0 && !settings.given(ExperimentKeys.PARTICIPATION);
        return (left ? written.without(ExperimentKeys.PARTICIPATION) : written).text()
                + (isAutomatic() ? AutomaticRules.methodText(this) : "");
    }

    public String name() {
        return settings.get(ExperimentKeys.NAME);
    }

    public long seed() {
        return settings.get(ExperimentKeys.SEED);
    }

    /** The seed that generates the problem's data. */
    public long dataSeed() {
        return settings.getOr(ExperimentKeys.DATA_SEED, seed());
    }

    /** n: workers, or peers where there is no server. */
    public int workers() {
        return settings.get(ExperimentKeys.WORKERS).intValue();
    }

    /** The workers that suffice to train. The others may come late, or never. */
    public int workersMin() {
        return settings.intOr(ExperimentKeys.WORKERS_MIN, workers());
    }

    /** Whether the mode is asynchronous: no round waits for a particular node. */
    public boolean asynchronous() {
        return ExperimentKeys.asynchronous(settings.get(ExperimentKeys.MODE));
    }

    /** Uplinks that close a round of the asynchronous mode; 0 in the synchronous one, and where there is no server. */
    public int buffer() {
        return asynchronous() && !gossips() ? ExperimentKeys.buffer(settings.get(ExperimentKeys.MODE)) : 0;
    }

    /** Steps that a peer of the asynchronous mode may be ahead of an edge's last exchange. */
    public int lagMax() {
        return ExperimentKeys.lagMax(settings.get(ExperimentKeys.MODE));
    }

    /** The policy for a graph that lost peers have disconnected. */
    public CoordinatorNode.Divided divided() {
        return settings.get(ExperimentKeys.MEMBERSHIP).get(ExperimentKeys.DIVIDED);
    }

    /** Whether the method runs without a server. */
    public boolean gossips() {
        return Methods.is(method().entry(), GossipMethod.class);
    }

    /** Whether training loops gossip in fragments, as with {@code --gossip}. */
    public boolean gossipsInFragments() {
        return gossips() && fragments() != 0;
    }

    /** The number of servers that share the coordinates; 0 for a single server, or none. */
    public int slices() {
        return settings.intOr(ExperimentKeys.SLICES, 0);
    }

    /** The widths and workers of the slices. A single server counts as one slice. */
    public SliceLayout sliceLayout() {
        List<Long> shares = settings.get(ExperimentKeys.SLICE_SHARES);
        SliceLayout whole =
                shares == null ? SliceLayout.equal(Math.max(1, slices()), workers()) : SliceLayout.of(shares);
        return whole.inParts(Math.max(1, settings.intOr(ExperimentKeys.SLICE_PARTS, 1)));
    }

    /** Coordinates that are compressed at a time; 0 for all. */
    public int range() {
        return settings.intOr(ExperimentKeys.RANGE, 0);
    }

    /** Whether the model is rounded to float32 after each increment. All other state is float64. */
    public boolean roundsModel() {
        return settings.get(ExperimentKeys.PRECISION).get(ExperimentKeys.MODEL) == Wire.FLOAT32;
    }

    /** The rounds in which every coordinate is sent once; 0 without fragments, and negative if the run chooses. */
    public int fragments() {
        return settings.intOr(ExperimentKeys.FRAGMENTS, 0);
    }

    /** The script's file on this machine; null if there is none. */
    public Path script() {
        return hasScript()
                ? directory
                        .resolve(problem().settings().get(ProcessProblem.SCRIPT))
                        .normalize()
                : null;
    }

    /** The name under which the script runs, as with {@code python -m}; null for a plain script, or none. */
    public String module() {
        return hasScript() ? problem().settings().get(ProcessProblem.MODULE) : null;
    }

    /** The script with its arguments, as a machine with these scripts finds it. */
    public Script scriptIn(Scripts scripts) {
        return ProcessProblem.script(problem().settings(), scripts);
    }

    /** A module that has moved also leaves its earlier working directory. */
    public Experiment withScript(Path file) {
        Settings moved = problem()
                .settings()
                .with(ProcessProblem.SCRIPT, file.toString(), null)
                .with(ProcessProblem.DIRECTORY, null, null);
        return with(settings.with(ExperimentKeys.PROBLEM, problem().with(moved), null));
    }

    public Optional<Preset> preset() {
        return Optional.ofNullable(settings.get(Preset.KEY));
    }

    public String methodName() {
        return method().name();
    }

    public String problemName() {
        return problem().name();
    }

    public Part<Problems.Builder> problem() {
        return settings.get(ExperimentKeys.PROBLEM);
    }

    public Part<MethodMaker> method() {
        return settings.get(ExperimentKeys.METHOD);
    }

    public Part<Topologies.Builder> topology() {
        return settings.get(ExperimentKeys.TOPOLOGY);
    }

    /** Local steps that replace each gradient; 0 for plain gradients, or if the method takes the steps itself. */
    public int localSteps() {
        Settings local = settings.get(ExperimentKeys.LOCAL);
        return local == null || LocalConfig.corrects(method().entry())
                ? 0
                : Math.max(1, local.get(LocalConfig.STEPS).intValue());
    }

    /** Steps between a node's uplink and the merge of the answer; negative for as many as the answer takes. */
    public int localDelay() {
        return LocalConfig.delay(settings.get(ExperimentKeys.LOCAL));
    }

    /** Whether the run chooses its local steps and compression itself. */
    public boolean isAutomatic() {
        return LocalConfig.isAutomatic(settings);
    }

    /** Whether the run chooses its local steps itself: with the automatic settings, or with a preset's compressors. */
    public boolean choosesSteps() {
        return LocalConfig.choosesSteps(settings);
    }

    /** The directory that data files are relative to. */
    public Path directory() {
        return directory;
    }

    /** The size of the model in the {@code experiment.conf} of a script's run. */
    public static long parametersOfScript(String text) {
        return ProcessProblem.parameters(Hocon.parse(text, "experiment.conf", List.of()));
    }

    /** Whether the script must be started to learn the model's layers. */
    public boolean needsScript() {
        return hasScript() && problem().settings().get(ProcessProblem.LAYERS) == null;
    }

    /** Whether the model is a script's. */
    public boolean hasScript() {
        return problem().name().equals(ProcessProblem.NAME);
    }

    /** Whether the script has a training loop. Known once the script has started. */
    public boolean hasLoop() {
        return hasScript() && Boolean.TRUE.equals(problem().settings().get(ProcessProblem.LOOP));
    }

    /** Whether the script's training loop has {@code data="own"}. Known once the script has started, also on a machine without it. */
    public boolean hasOwnData() {
        return hasScript() && Boolean.TRUE.equals(problem().settings().get(ProcessProblem.OWN_DATA));
    }

    /** Whether each worker's script brings its own rows, by {@code problem.split = own}. */
    public boolean hasOwnSplit() {
        return hasScript() && ProcessProblem.hasOwnSplit(problem().settings());
    }

    /** Whether the script's training loop exchanges its parameters as float64. */
    public boolean hasFloat64Loop() {
        return hasScript() && Boolean.TRUE.equals(problem().settings().get(ProcessProblem.FLOAT64));
    }

    /** The scripts that may run on this machine: those beside the experiment file. */
    public Scripts scripts() {
        return Scripts.beside(directory);
    }

    public boolean hasTestSet() {
        return problem().settings().getOr(SampleKeys.TEST, null) != null;
    }

    public ParticipationConfig participation() {
        return participation;
    }

    public Senders senders() {
        Double share = settings.get(ExperimentKeys.PARTICIPATION).get(ParticipationConfig.SENDERS);
        return share == null ? Senders.ALL : Senders.of(share, workers());
    }

    public NetworkConfig network() {
        return network;
    }

    public FaultsConfig faults() {
        return faults;
    }

    public Wire wire() {
        return settings.get(ExperimentKeys.PRECISION).get(ExperimentKeys.WIRE);
    }

    public Cadence cadence() {
        return EvaluateConfig.of(settings);
    }

    /** Rounds between regular evaluations. */
    public long evaluateEvery() {
        return cadence().every();
    }

    public Stop stop() {
        return stop;
    }

    /** Which models are retained besides the last one. */
    public ModelRetention keep() {
        return KeepConfig.of(settings.get(ExperimentKeys.KEEP));
    }

    /** Throws {@link BadInputException} for settings that only the simulator supports. */
    public void checkActors() {
        if (faults().serverCrashes() > 0) {
            throw settings.place(ExperimentKeys.FAULTS)
                    .refuse("crash: node = server is for laconic simulate: no interceptor can bring a server back");
        }
    }

    /** When the hub persists its state. {@code usual} applies if the experiment sets no mode. */
    public Durable.Policy durability(Durable.Mode usual) {
        return ExperimentKeys.durability(settings.get(ExperimentKeys.DURABILITY), usual);
    }

    public OptimumConfig optimum() {
        return settings.get(ExperimentKeys.OPTIMUM);
    }

    /** The values of an experiment's text by path; empty if the text cannot be parsed. */
    public static Map<String, String> values(String text) {
        return Hocon.values(text);
    }

    /** A short hash that identifies an experiment's text; the same on every machine. */
    public static String hash(String text) {
        return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)), 0, 8);
    }

    /** The experiment's name for a file that may be called anything. */
    public static String nameAfter(String file) {
        String allowed = file.replaceAll("[^A-Za-z0-9._-]", "-")
                .replaceFirst("^[._-]+", "")
                .replaceFirst("^(.{100}).*", "$1");
        return allowed.isEmpty() ? "experiment" : allowed;
    }
}
