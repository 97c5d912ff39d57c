package laconic.experiment;

import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Stream;
import laconic.compress.Compressor;
import laconic.method.Artemis;
import laconic.method.ChocoSgd;
import laconic.method.DPsgd;

/** The configuration keys that methods share, such as step size and compressors. A method lists those that it reads, and its own. */
public final class MethodKeys {

    /** Where memories and estimates start. */
    public enum Init {
        /** At zero. */
        ZERO,
        /** At the first gradient, which is sent uncompressed in a round −1. */
        GRADIENT
    }

    enum DownInit {
        ZERO,
        MODEL
    }

    /** The step size γ, {@code theory} or a schedule; read by {@link Recipe#optimiser}, {@link Recipe#steps}, {@link Recipe#givenSteps}. */
    public static final Key<StepConfig> STEP =
            Key.of("step", StepConfig.kind(true), StepConfig.THEORY, "step size; theory: the method's own rule");
    /** Like {@link #STEP} without schedules; {@link Recipe#step} reads it. */
    public static final Key<StepConfig> CONSTANT_STEP =
            Key.of("step", StepConfig.kind(false), StepConfig.THEORY, "step size; theory: the method's own rule");

    /** The compressor from worker to server, C_up. */
    public static final Key<Part<Function<Settings, Compressor>>> UP =
            compressor("up", "compressor from worker to server");
    /** The compressor from server to worker, C_dwn. */
    public static final Key<Part<Function<Settings, Compressor>>> DOWN =
            compressor("down", "compressor from server to worker");
    /** The compressor from peer to peer. */
    public static final Key<Part<Function<Settings, Compressor>>> GOSSIP =
            compressor("gossip", "compressor between peers");

    /** Where memories start; {@link Recipe#gradientStart} reads it. */
    public static final Key<Init> INIT = Key.of(
            "init",
            Kind.choice(Init.class),
            Init.ZERO,
            "start of memories and estimates; gradient: from a dense round -1, whose bits count");

    /** α_up, how fast a worker's memory h_i follows its gradients. */
    public static final Key<OptionalDouble> UP_MEMORY_RATE =
            rate("up-memory-rate", "learning rate of the uplink memory");
    /** α_dwn, how fast the downlink memory H follows the model. */
    public static final Key<OptionalDouble> DOWN_MEMORY_RATE =
            rate("down-memory-rate", "learning rate of the downlink memory");

    static final Key<DownInit> DOWN_MEMORY_INIT =
            Key.of("down-memory-init", Kind.choice(DownInit.class), DownInit.ZERO, "start of the downlink memory");

    static final Key<OptionalDouble> SYNC_PROBABILITY = rate("sync-probability", "probability of a dense round");
    static final Key<OptionalDouble> ROUND_PROBABILITY = rate(
            "sync-probability",
            "probability of communication after a local step; 1/p is the mean number of local steps a round");
    static final Key<OptionalDouble> UP_SYNC_PROBABILITY = rate("up-sync-probability", "probability of a dense uplink");
    static final Key<OptionalDouble> BETA =
            rate("beta", "dore: learning rate of the model that workers hold; m3: weight of the new model");
    static final Key<OptionalDouble> ETA = rate("eta", "share of the residual that is fed back");
    static final Key<Double> RESIDUAL_DECAY =
            Key.of("residual-decay", Kind.share(), 1.0, "factor of the residual before a new gradient is added");
    static final Key<Long> START_BATCHES =
            Key.of("start-batches", Kind.whole(1, 1 << 20), 1L, "mini-batches per gradient of the dense round -1");
    static final Key<OptionalDouble> TAU = rate("tau", "momentum of the server's gradient estimate v");
    static final Key<OptionalDouble> SMOOTHNESS = Key.of(
            "smoothness",
            Kind.orTheory(Kind.above(0)),
            OptionalDouble.empty(),
            "smoothness constant L-bar; tune it over powers of two");
    static final Key<Double> INVERSE_SMOOTHNESS =
            Key.optional("step", Kind.above(0), "1/smoothness, as an alternative to that key");
    static final Key<OptionalDouble> STRONG_CONVEXITY = Key.of(
            "strong-convexity",
            Kind.orTheory(Kind.atLeast(0)),
            OptionalDouble.empty(),
            "strong convexity mu that the method assumes");
    static final Key<Long> DIRECTIONS =
            Key.of("directions", Kind.whole(1, 1 << 20), 10L, "number m of common random directions a round");
    static final Key<Long> GROUPS =
            Key.optional("groups", Kind.whole(1, 1 << 20), "number of downlink memories; by default one per worker");
    static final Key<Artemis.Correction> CORRECTION = Key.of(
            "correction",
            Kind.choice(Artemis.Correction.class),
            Artemis.Correction.PP2,
            "estimator under partial participation");

    /** Which replicas of its neighbours' models a peer stores. */
    enum Replicas {
        PER_NEIGHBOUR,
        THREE_VECTORS
    }

    /** γ of CHOCO, the step size of averaging. */
    public static final Key<OptionalDouble> CONSENSUS_STEP = rate("consensus-step", "step size of averaging");

    static final Key<ChocoSgd.Order> ORDER = Key.of(
            "order",
            Kind.choice(ChocoSgd.Order.class),
            ChocoSgd.Order.MIX_FIRST,
            "first action of a tick; mix-first overlaps communication with the next gradient");
    static final Key<DPsgd.Order> PSGD_ORDER = Key.of(
            "order",
            Kind.choice(DPsgd.Order.class),
            DPsgd.Order.ADAPT_THEN_COMBINE,
            "order of gradient step and averaging");
    /** μ in [0, 1), of the server's momentum or a peer's. */
    public static final Key<Double> MOMENTUM =
            Key.of("momentum", Kind.probability(), 0.0, "heavy-ball momentum, as in torch.optim.SGD");

    static final Key<Double> MOMENTUM_RATE =
            Key.of("momentum-rate", Kind.share(), 0.1, "weight of the newest gradient in the momentum");
    /** Whether momentum has Nesterov's form; {@link Recipe#nesterov} reads it. */
    public static final Key<Boolean> NESTEROV = Key.of("nesterov", Kind.flag(), false, "Nesterov momentum");

    static final Key<Double> SECOND_MOMENTUM = Key.of(
            "second-momentum",
            Kind.probability(),
            0.0,
            "second beta of torch.optim.Adam; momentum is the first; 0: no Adam");
    static final Key<Replicas> REPLICAS = Key.of(
            "replicas",
            Kind.choice(Replicas.class),
            Replicas.PER_NEIGHBOUR,
            "a copy of each neighbour's vector, or their weighted sum, which saves memory but cannot be repaired");
    /** λ ≥ 0: λx is added to a peer's gradient. */
    public static final Key<Double> WEIGHT_DECAY =
            Key.of("weight-decay", Kind.atLeast(0), 0.0, "weight decay, added to the gradient");

    private MethodKeys() {}

    /** Whether a method has step sizes. 2direction has none: its key {@code step} is 1/smoothness. */
    public static boolean takesSteps(Entry<MethodMaker> method) {
        return method.keys().stream().anyMatch(key -> key.kind() == STEP.kind() || key.kind() == CONSTANT_STEP.kind());
    }

    /** The given keys, and those of the server's optimiser, for {@link Recipe#optimiser}: momentum, nesterov, second-momentum. */
    public static List<Key<?>> optimising(Key<?>... keys) {
        return Stream.concat(Stream.of(keys), Stream.of(MOMENTUM, NESTEROV, SECOND_MOMENTUM))
                .toList();
    }

    public static double momentum(Settings method) {
        return method.getOr(MOMENTUM, 0.0);
    }

    private static Key<OptionalDouble> rate(String name, String meaning) {
        return Key.of(name, Kind.orTheory(Kind.share()), OptionalDouble.empty(), meaning);
    }

    private static Key<Part<Function<Settings, Compressor>>> compressor(String name, String meaning) {
        return Key.of(
                name,
                Part.kind(Compressors::entries, part -> CompressorKeys.make(part, List.of())),
                Part.plain(Compressors.ENTRIES.get(0)),
                meaning);
    }
}
