package laconic.research.bench;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.Wire;
import laconic.compress.coding.Chunks;
import laconic.experiment.Experiment;
import laconic.experiment.SliceRules;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.SeededRandomness;
import laconic.method.Aggregation;
import laconic.method.DoubleSqueeze;
import laconic.method.Optimiser;
import laconic.method.Oracle;
import laconic.method.ServerMethod;
import laconic.method.split.SplitRule;
import laconic.node.Durable;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.ModelRetention;
import laconic.node.Node;
import laconic.node.Plan;
import laconic.node.RetryBounds;
import laconic.node.Stop;
import laconic.node.WorkerDisk;
import laconic.node.evaluation.Cadence;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import laconic.node.slice.SliceLayout;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedHubNode;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.script.choice.Calibration;
import laconic.script.choice.ServerRule;
import laconic.script.choice.UplinkFactors;
import laconic.script.hub.LoopHub;
import laconic.script.worker.LoopNode;

/**
 * The run of {@link MachinesBench}: real nodes with signs and the split rule, and a {@link LightLoop} for each script. The hub chooses
 * settings as usual, but the workers keep theirs. So a turn is the same work for any number of machines.
 */
final class MachinesJob {

    static final int FRAGMENTS = 2;
    static final int MEASURED_TURNS = 5;

    private static final int TURNS_AFTER_LOSS = 4;
    private static final int COLUMNS = 768;

    /** A server gets so many uplinks before the measurement. So Java has compiled about as much for 16 machines as for 64. */
    private static final int WARM_UP_UPLINKS = 1024;

    private static final int WARM_UP_ROUNDS_MAX = 64;

    /** Each update is another part of the same random numbers. */
    private static final int UPDATES = 4099;

    private static final RetryBounds RETRIES = new RetryBounds(2_000_000_000L, 60_000_000_000L, 600_000_000_000L);

    final int machines;
    final int dimension;
    final boolean allListen;
    final SliceLayout layout;

    private final long roundNanos;
    private final Plan plan;
    private final SliceSetup setup;
    private final Oracle.Gradient noise;

    /** @param roundSeconds the shortest time of a measured round */
    MachinesJob(int machines, boolean allListen, int parameters, double roundSeconds) {
        this.machines = machines;
        this.allListen = allListen;
        dimension = ((Math.max(COLUMNS * machines, parameters) - 1) / COLUMNS + 1) * COLUMNS;
        roundNanos = (long) (1e9 * roundSeconds);
        String text = """
                workers = %s, slice-shares = %s, slice-parts = auto, participation { lost = leave, quorum = 0.5 }
                problem { type = quadratic, dimension = 64 }, method.type = double-squeeze, stop.rounds = 1""";
        List<Integer> shares = IntStream.range(0, machines)
                .mapToObj(k -> allListen || k == 0 ? 1 : 0)
                .toList();
        Experiment experiment = Experiment.parse(text.formatted(machines, shares), "bench", Path.of(""), List.of());
        layout = SliceRules.withParts(experiment, dimension).sliceLayout();
        plan = new Plan(machines, new SeededRandomness(1, machines), Wire.FLOAT32, RETRIES, Plan.Lost.LEAVE);
        noise = Oracle.Gradient.of(Sample.GAUSSIAN.of(dimension + UPDATES));
        long[] bounds = layout.bounds(dimension);
        List<ServerMethod> methods = IntStream.range(0, layout.count())
                .mapToObj(slice -> method(bounds, new ModelSpan(bounds[slice], bounds[slice + 1])))
                .toList();
        long never = Stop.DEFAULT_ROUND_LIMIT;
        setup = new SliceSetup(
                new Slices(methods, layout, bounds, machines),
                plan,
                slice -> plan,
                experiment.participation().of(machines, plan.randomness()),
                Cadence.every(never),
                never,
                never,
                false,
                true,
                1);
    }

    private ServerMethod method(long[] bounds, ModelSpan span) {
        Compressor signs = new Fragments(bounds, round -> FRAGMENTS).compressor(span, round -> new BlockSigns(1, true));
        SplitRule rule = new SplitRule(List.of(new ModelLayer("w", 0, dimension / COLUMNS, COLUMNS)), span);
        return new DoubleSqueeze(
                        machines, new double[(int) span.length()], new Optimiser.Sgd(t -> 1, 0, false), signs, signs)
                .with(DoubleSqueeze.Residual.IN_LOOP)
                .with(Aggregation.split(rule))
                .inFloat32()
                .withPackedResidual();
    }

    long firstMeasuredRound() {
        return Math.min(WARM_UP_ROUNDS_MAX, WARM_UP_UPLINKS / machines);
    }

    /** The measurement ends when this round begins. An eighth of the machines is then killed. */
    long roundOfLoss() {
        return firstMeasuredRound() + FRAGMENTS * MEASURED_TURNS;
    }

    long lastRound() {
        return roundOfLoss() + FRAGMENTS * TURNS_AFTER_LOSS;
    }

    int survivors() {
        return machines - Math.max(1, machines / 8);
    }

    long roundNanos(long round) {
        return round < firstMeasuredRound() ? 0 : roundNanos;
    }

    Oracle.Gradient update(int worker, long round) {
        return noise.from((int) ((round * machines + worker) % UPDATES));
    }

    Node hub() {
        Schedule schedule = new Schedule(
                null,
                Cadence.every(Stop.DEFAULT_ROUND_LIMIT),
                Double.NaN,
                Stop.after(Stop.DEFAULT_ROUND_LIMIT),
                new Durable.Policy(Durable.Mode.NONE, 1),
                ModelRetention.NOTHING,
                new RemoteEvaluation(false, RemoteEvaluation.Files.KEPT, false, Chunks::inMemory, () -> false, false));
        Calibration calibration = new Calibration(ServerRule.SPLIT, layout, dimension, UplinkFactors.NONE, 1);
        return new LoopHub(
                new SlicedHubNode(setup, schedule, new double[0]), plan, 1, 1, false, calibration, Chunks::inMemory);
    }

    Node worker(int number, LightLoop loop) {
        Evaluator.Evaluation none = new Evaluator.Evaluation(0, 0, Double.NaN);
        Node rounds = new EvaluatingNode(
                new SlicedNode(setup, number, loop, 1, false, WorkerDisk.NONE),
                (request, held) -> () -> new Message.EvaluationResult(request.round(), none),
                plan);
        return new LoopNode(rounds, plan, number, 1, false, true, Chunks::inMemory, (whole, calls) -> {
            loop.peers().connect(calls);
            return loop;
        });
    }

    /** From a child's arguments, which are those of the constructor. */
    static MachinesJob of(String[] arguments) {
        return new MachinesJob(
                Integer.parseInt(arguments[0]),
                Boolean.parseBoolean(arguments[1]),
                Integer.parseInt(arguments[2]),
                Double.parseDouble(arguments[3]));
    }
}
