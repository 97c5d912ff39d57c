package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.List;
import laconic.compress.Wire;
import laconic.method.GossipMethod;
import laconic.node.Durable;
import laconic.node.gossip.CoordinatorNode.Divided;
import laconic.node.server.Participation;
import laconic.script.choice.LocalStepPlan;
import laconic.script.process.ScriptSetup;

/** Declares the experiment file's top-level keys and sections, with their defaults. */
public final class ExperimentKeys {

    enum Mode {
        SYNCHRONOUS,
        ASYNCHRONOUS
    }

    enum Durability {
        RELAXED,
        STRICT
    }

    static final Key<String> NAME = Key.of(
            "name",
            Kind.text("a name of letters, digits and . _ - (at most 100)", "[A-Za-z0-9][A-Za-z0-9._-]{0,99}"),
            "experiment",
            "name of the experiment; by default the file's name");
    static final Key<Long> SEED =
            Key.of("seed", Kind.whole(Long.MIN_VALUE, Long.MAX_VALUE), 1L, "seed of all random choices");
    public static final Key<Long> DATA_SEED = Key.optional(
            "data-seed",
            Kind.whole(Long.MIN_VALUE, Long.MAX_VALUE),
            "seed of the problem alone: generated data, held-out samples, split, start");
    public static final Key<Long> WORKERS =
            Key.required("workers", Kind.whole(1, 1_000_000), "number of workers, or of peers without a server");
    static final Key<Long> WORKERS_MIN = Key.optional(
            "workers-min",
            Kind.whole(1, 1_000_000),
            "workers that suffice to train; the others may come late, or never. join --members MIN..MAX sets it");
    public static final Key<Part<Problems.Builder>> PROBLEM =
            Key.required("problem", Part.kind(Problems::entries, part -> {}), "the function to minimise");
    public static final Key<Part<MethodMaker>> METHOD = Key.required(
            "method",
            Part.kind(Methods::entries, part -> {}),
            "the training method; a training loop without it and without local.steps gets the automatic settings");
    public static final Key<Settings> LOCAL =
            Key.optional("local", Settings.kind(LocalConfig.KEYS, "local"), "local steps in place of each gradient");
    public static final Key<Settings> PARTICIPATION = Settings.section(
            "participation", ParticipationConfig.KEYS, "which workers a round asks; methods with a server only");
    static final Key<Part<Topologies.Builder>> TOPOLOGY = Key.of(
            "topology",
            Part.kind(Topologies.ENTRIES),
            Part.plain(Topologies.ENTRIES.get(0)),
            "graph of the peers; methods without a server only");
    public static final Key<Divided> DIVIDED = Key.of(
            "divided",
            Kind.choice(Divided.class),
            Divided.STOP_MINORITY,
            "when failures split the graph: stop-minority pauses all parts but the largest; continue trains all");
    public static final Key<Settings> MEMBERSHIP =
            Settings.section("membership", List.of(DIVIDED), "lost and returning peers; methods without a server only");
    public static final Key<Long> SLICES = Key.optional(
            "slices",
            Kind.whole(1, SliceRules.SLICES_MAX),
            "servers that share the coordinates, each beside a worker; best one per member. 1 needs slice-shares");
    public static final Key<List<Long>> SLICE_SHARES = Key.optional(
            "slice-shares",
            Kind.listOf(Kind.whole(0, Long.MAX_VALUE)),
            "one number for each worker, to which the width of its slice is proportional; 0: the worker serves no slice");
    public static final Key<Long> SLICE_PARTS = Key.optional(
            "slice-parts",
            LocalConfig.orAuto(Kind.whole(1, SliceRules.PARTS_MAX)),
            "parts of each slice, which travel and are answered one after the other, so that uplink and downlink overlap; by default 1,"
                    + " and auto with a token");
    public static final Key<Long> RANGE = Key.optional(
            "range",
            Kind.whole(1, Integer.MAX_VALUE),
            "coordinates that are compressed at a time, to save memory; by default " + ScriptSetup.RANGE
                    + " for a script's model of more than ten million parameters, else all. At most "
                    + ScriptSetup.RANGES_MAX
                    + " ranges, so the default grows above 4.3 billion");
    static final Key<Long> FRAGMENTS = Key.optional(
            "fragments",
            LocalConfig.orWord(
                    "changing", LocalStepPlan.CHANGING, LocalConfig.orAuto(Kind.whole(1, Integer.MAX_VALUE))),
            "parts of the model, of which each round of double-squeeze, or of a script's choco-sgd, carries the next; auto with the automatic settings. changing, for the search for faults: the seed draws the number and both compressors anew every few rounds");
    static final Key<Settings> NETWORK =
            Settings.section("network", NetworkConfig.KEYS, "the simulated network; other hosts use the real one");
    public static final Key<Settings> FAULTS =
            Settings.section("faults", FaultsSection.KEYS, "faults that simulate, run and submit inject");

    private static final Key<Mode> MODE_TYPE = Key.of(
            "type", Kind.choice(Mode.class), Mode.SYNCHRONOUS, "asynchronous: rounds do not wait for slow nodes");
    private static final int LAG_MAX = 32;
    private static final Key<Long> BUFFER = Key.optional(
            "buffer", Kind.whole(1, 1_000_000), "asynchronous, with a server: uplinks that close a round; default 1");
    private static final Key<Long> STALENESS_MAX = Key.optional(
            "staleness-max",
            Kind.whole(1, 1_000_000_000),
            "asynchronous gossip: most steps of a peer since an edge's last exchange; default 32");
    public static final Key<Settings> MODE =
            Settings.section("mode", List.of(MODE_TYPE, BUFFER, STALENESS_MAX), "when a round closes");

    static final Key<Wire> WIRE = Key.of("wire", Kind.choice(Wire.class), Wire.FLOAT32, "type of values in messages");
    static final Key<Wire> MODEL = Key.optional(
            "model",
            Kind.choice(Wire.class),
            "with fragments: float32 rounds the model after each increment, so that a returning worker gets it in 4 bytes a parameter;"
                    + " default float64, and float32 with the automatic settings");
    static final Key<Settings> PRECISION = Settings.section("precision", List.of(WIRE, MODEL), "precision of numbers");

    static final Key<Long> EVERY = Key.of(
            "every",
            LocalConfig.orAuto(Kind.whole(1, Long.MAX_VALUE)),
            1L,
            "rounds between evaluations; for a script by default auto, which gives a curve of up to 100 points");
    public static final Key<Boolean> SEND_MODEL =
            Key.optional("send-model", Kind.flag(), "has no effect; the files of earlier runs have it");
    public static final Key<Settings> EVALUATE =
            Settings.section("evaluate", List.of(EVERY, SEND_MODEL), "when loss and gap are computed");

    private static final Key<Durability> DURABILITY_MODE = Key.optional(
            "mode",
            Kind.choice(Durability.class),
            "strict saves each round before sending its result; relaxed takes snapshots; default strict on a cluster, else relaxed");
    static final Key<Long> DURABILITY_EVERY = Key.of(
            "every",
            Kind.whole(1, Long.MAX_VALUE),
            100L,
            "relaxed: rounds between snapshots; with slices, between the workers' checkpoints");
    static final Key<Settings> DURABILITY =
            Settings.section("durability", List.of(DURABILITY_MODE, DURABILITY_EVERY), "checkpoints");

    public static final Key<Settings> STOP =
            Settings.section("stop", StopConfig.KEYS, "the first criterion that is met ends the run");
    public static final Key<Settings> KEEP = Key.optional(
            "keep", Settings.kind(KeepConfig.KEYS, "keep"), "models and state to keep besides the last model");
    public static final Key<OptimumConfig> OPTIMUM = Key.of(
            "optimum",
            OptimumConfig.kind(),
            OptimumConfig.AUTO,
            "minimum of the loss; auto: computed for convex problems");

    static final List<Key<?>> ALL = List.of(
            NAME,
            SEED,
            DATA_SEED,
            WORKERS,
            WORKERS_MIN,
            PROBLEM,
            Preset.KEY,
            METHOD,
            LOCAL,
            PARTICIPATION,
            MODE,
            SLICES,
            SLICE_SHARES,
            SLICE_PARTS,
            RANGE,
            FRAGMENTS,
            TOPOLOGY,
            MEMBERSHIP,
            NETWORK,
            FAULTS,
            PRECISION,
            EVALUATE,
            DURABILITY,
            STOP,
            KEEP,
            OPTIMUM);

    private ExperimentKeys() {}

    /** Removes a staleness bound that always holds, and records that in a note on {@link #MODE}. */
    static Settings withoutStalenessBound(Settings experiment) {
        Settings mode = experiment.get(MODE);
        boolean met = asynchronous(mode)
                && mode.get(STALENESS_MAX) != null
                && !Methods.is(experiment.get(METHOD).entry(), GossipMethod.class);
        return met
                ? experiment.with(
                        MODE,
                        mode.with(STALENESS_MAX, null, null),
                        "staleness-max has no effect: with a server a worker has a single exchange under way")
                : experiment;
    }

    static void checkMode(Settings mode, boolean gossip, ParticipationConfig participation, int workers) {
        if (mode.get(MODE_TYPE) == Mode.SYNCHRONOUS) {
            for (Key<Long> key : List.of(BUFFER, STALENESS_MAX)) {
                if (mode.get(key) != null) {
                    throw mode.place(key).refuse("is for mode type asynchronous");
                }
            }
            return;
        }
        if (gossip) {
            if (mode.get(BUFFER) != null) {
                throw mode.place(BUFFER)
                        .refuse("is for methods with a server; an edge's exchange waits for its two ends");
            }
            return;
        }
        if (buffer(mode) > workers) {
            throw mode.place(BUFFER).refuse("= " + buffer(mode) + " is more than workers = " + workers);
        }
        boolean waits = participation.deadline().equals(Participation.Deadline.NONE);
        if (participation.fraction() < 1 || !waits) {
            throw mode.place(MODE_TYPE)
                    .refuse("= asynchronous asks every worker at its own pace: participation must have fraction = 1 and"
                            + " deadline = none");
        }
    }

    static boolean asynchronous(Settings mode) {
        return mode.get(MODE_TYPE) == Mode.ASYNCHRONOUS;
    }

    static int buffer(Settings mode) {
        return mode.get(BUFFER) == null ? 1 : mode.get(BUFFER).intValue();
    }

    static int lagMax(Settings mode) {
        return mode.get(STALENESS_MAX) == null
                ? LAG_MAX
                : mode.get(STALENESS_MAX).intValue();
    }

    static Durable.Policy durability(Settings durability, Durable.Mode usual) {
        Durability configured = durability.get(DURABILITY_MODE);
        Durable.Mode mode = configured == null ? usual : Durable.Mode.valueOf(configured.name());
        return new Durable.Policy(mode, durability.get(DURABILITY_EVERY));
    }

    /** Refuses gossip keys in a server method's section, and the reverse. */
    static void checkKind(ConfigObject method, Place place) {
        ConfigValue type = method.get("type");
        Entry<MethodMaker> entry = Methods.entries().stream()
                .filter(each -> type != null && each.name().equalsIgnoreCase(String.valueOf(type.unwrapped())))
                .findFirst()
                .orElse(null);
        if (entry == null) {
            return;
        }
        boolean gossip = Methods.is(entry, GossipMethod.class);
        for (String key : gossip ? List.of("up", "down") : List.of("gossip", "consensus-step")) {
            if (method.containsKey(key) && method.get(key).valueType() != ConfigValueType.NULL) {
                Place at = place.inside(key, method.get(key).origin());
                String why = gossip
                        ? "no server; its compressor is the key gossip"
                        : "a server; it is a key of choco-sgd and its kin";
                throw at.refuse("contradicts method.type = " + entry.name() + ", which has " + why);
            }
        }
    }
}
