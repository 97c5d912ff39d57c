package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.LowRankSigns;
import laconic.compress.Payload;
import laconic.compress.Senders;
import laconic.compress.Tiling;
import laconic.compress.Wire;
import laconic.experiment.Experiment;
import laconic.math.FloatProductKernels;
import laconic.math.FloatStore;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.Aggregation;
import laconic.method.DoubleSqueeze;
import laconic.method.FragmentChoco;
import laconic.method.Optimiser;
import laconic.method.Oracle;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.method.split.PeerRule;
import laconic.method.split.SplitRule;
import laconic.method.topology.Graph;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.ModelRetention;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Plan;
import laconic.node.Stop;
import laconic.node.WorkerDisk;
import laconic.node.evaluation.Cadence;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.LoopCoordinatorNode;
import laconic.node.gossip.LoopPeerNode;
import laconic.node.slice.ServerRoom;
import laconic.node.slice.SliceLayout;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedHubNode;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.objective.Layer;
import laconic.replica.Fold;
import laconic.replica.Stream;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.ServerRule;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.SharedMemory;
import laconic.simulator.Simulator;

/** A simulated run of real nodes and {@link LoopVector}s, whose vectors are so long that ranges, matrices and pieces run at once. */
final class LongRun {

    enum Kind {
        AUTOMATIC,
        OWN_DATA,
        MEAN,
        FIXED,
        GOSSIP,
        FIXED_GOSSIP
    }

    /** Ends the run before its last evaluation, for which peers would need their calls. */
    private static final class Done extends Error {}

    private static final int WORKERS = 2;
    private static final int PARTS = 2;
    private static final int FRAGMENTS = 2;
    private static final int TURNS = 2;
    private static final int RANGE = 300_000;
    private static final int BLOCKS = 2;
    private static final BlockSigns SIGNS = new BlockSigns(1, true);

    /** Ranges and fragments cut these matrices within rows. */
    private static final List<ModelLayer> LAYERS = layers();

    private static final int DIMENSION = (int) ModelLayer.size(LAYERS);
    private static final float[] MOVES = moves();

    private final Kind kind;
    private final Path directory;

    /** Only its network and its participation count. */
    private final Experiment experiment;

    private final Plan plan = new Plan(WORKERS, new SeededRandomness(1, WORKERS), Wire.FLOAT32, 500_000_000);
    private final LocalStepPlan steps;
    private final Fragments fragments;
    private final Thread ofNodes = Thread.currentThread();
    private final List<Long> digests = new ArrayList<>();

    private ServerRoom room = ServerRoom.IN_MEMORY;

    LongRun(Kind kind, Path directory) {
        this.kind = kind;
        this.directory = directory;
        experiment = Experiment.parse("""
                workers = 2, problem { type = quadratic, dimension = 2 }, method { type = gd, step = 1 }
                network.latency = 1ms
                """, "test", directory, List.of());
        SliceLayout layout = SliceLayout.equal(1, WORKERS).inParts(gossips() ? 1 : PARTS);
        int count = isAutomatic() ? LocalStepPlan.AUTO : 1;
        steps = new LocalStepPlan(count, 1, true, FRAGMENTS, layout, ServerRule.SPLIT, Senders.ALL);
        fragments = steps.fragments(DIMENSION, null);
    }

    /** Only the first of the server's two slices is in memory. */
    LongRun halfOnDisk(LongFunction<FloatStore> disk) {
        room = new ServerRoom(DIMENSION / 2 + 1, disk);
        return this;
    }

    private static List<ModelLayer> layers() {
        List<ModelLayer> layers = new ArrayList<>();
        long offset = 0;
        for (int block = 0; block < BLOCKS; block++) {
            for (int[] shape : new int[][] {{900, 768}, {1, 768}, {300, 1001}, {100, 700}, {5000, 3}}) {
                layers.add(new ModelLayer("layer " + layers.size(), offset, shape[0], shape[1]));
                offset += layers.getLast().size();
            }
        }
        return layers;
    }

    private static float[] moves() {
        Random random = new Random(1);
        float[] moves = new float[1 << 16];
        for (int j = 0; j < moves.length; j++) {
            moves[j] = j % 5000 < 40 ? 0 : (float) random.nextGaussian() * (j % 3001 == 0 ? 100 : 1);
        }
        return moves;
    }

    private boolean gossips() {
        return kind == Kind.GOSSIP || kind == Kind.FIXED_GOSSIP;
    }

    private boolean isAutomatic() {
        return kind != Kind.FIXED && kind != Kind.FIXED_GOSSIP;
    }

    /** The digest of each worker's model, once in each turn. */
    List<Long> digests() {
        List<Loop> loops = IntStream.range(0, WORKERS).mapToObj(Loop::new).toList();
        Schedule schedule = new Schedule(
                null,
                Cadence.every(Stop.DEFAULT_ROUND_LIMIT),
                Double.NaN,
                Stop.after(Stop.DEFAULT_ROUND_LIMIT),
                new Durable.Policy(Durable.Mode.STRICT, 1000),
                ModelRetention.NOTHING,
                RemoteEvaluation.withoutFetching(false));
        NodeFactory nodes = (number, process, returning, watch) ->
                number == WORKERS ? hub(schedule) : evaluating(worker(loops.get(number), process));
        Simulator simulator = new Simulator(WORKERS, experiment.network(), experiment.faults(), 1, nodes, _ -> {});
        try {
            assertThatThrownBy(simulator.giveUpAfter(60_000_000_000L)::run).isInstanceOf(Done.class);
        } finally {
            loops.forEach(loop -> loop.vector.discard());
        }
        return digests;
    }

    private Node evaluating(Node worker) {
        Evaluator.Evaluation none = new Evaluator.Evaluation(0, 0, Double.NaN);
        return new EvaluatingNode(
                worker, (request, _) -> () -> new Message.EvaluationResult(request.round(), none), plan);
    }

    private Node hub(Schedule schedule) {
        return gossips()
                ? new LoopCoordinatorNode(plan, schedule, choco(), graph())
                : new SlicedHubNode(setup(), schedule, new double[0]);
    }

    private Node worker(Loop loop, long process) {
        return gossips()
                ? new LoopPeerNode(choco(), plan, graph(), loop.worker, loop, Epoch.FIRST)
                : new SlicedNode(setup(), loop.worker, loop, process, false, WorkerDisk.NONE, room);
    }

    private static Mixing graph() {
        return MixingMatrix.metropolis(Graph.complete(WORKERS));
    }

    private FragmentChoco choco() {
        Compressor signs = fragments.compressor(ModelSpan.all(DIMENSION), round -> SIGNS);
        Stream shown = Stream.edge("xHat", DIMENSION, Fold.add(1), signs).inFloat32(true);
        FloatProductKernels kernels = isAutomatic() ? FloatProductKernels.of(DIMENSION) : FloatProductKernels.PLAIN;
        List<Layer> layers = LAYERS.stream().map(Layer::of).toList();
        return new FragmentChoco(0.8, shown, new PeerRule(layers, WORKERS, kernels), isAutomatic());
    }

    private SliceSetup setup() {
        long[] bounds = fragments.bounds();
        List<ServerMethod> methods = new ArrayList<>();
        for (int s = 0; s < PARTS; s++) {
            ModelSpan slice = new ModelSpan(bounds[s], bounds[s + 1]);
            methods.add(new RangedMethod(LongStream.iterate(slice.from(), at -> at < slice.to(), at -> at + RANGE)
                    .mapToObj(at -> method(new ModelSpan(at, at + RANGE).and(slice)))
                    .toList()));
        }
        return new SliceSetup(
                new Slices(methods, steps.slices(), bounds, WORKERS),
                plan,
                slice -> plan,
                experiment.participation().of(WORKERS, plan.randomness()),
                Cadence.every(Stop.DEFAULT_ROUND_LIMIT),
                Stop.DEFAULT_ROUND_LIMIT,
                1000,
                false,
                true,
                WORKERS);
    }

    private ServerMethod method(ModelSpan range) {
        Tiling tiling = Tiling.of(Tiling.RANK_OF_ONE_PASS, LAYERS).within(range);
        Compressor up = kind == Kind.OWN_DATA ? new LowRankSigns(tiling, SIGNS) : SIGNS;
        DoubleSqueeze method = new DoubleSqueeze(
                        WORKERS,
                        new double[(int) range.length()],
                        Optimiser.plain(1),
                        fragments.compressor(range, round -> up),
                        fragments.compressor(range, round -> SIGNS))
                .with(DoubleSqueeze.Residual.IN_LOOP)
                .with(
                        kind == Kind.MEAN
                                ? Aggregation.PLAIN_MEAN
                                : Aggregation.split(new SplitRule(LAYERS, range, kind == Kind.OWN_DATA)))
                .inFloat32();
        return isAutomatic() ? method.withPackedResidual() : method;
    }

    /** Stands in for a script that reports the round's model plus a move, at once. */
    private final class Loop implements Gradients {

        private final int worker;
        private final LoopVector vector = new LoopVector(DIMENSION, Precision.FLOAT32, steps, fragments, directory);
        private long round;

        Loop(int worker) {
            this.worker = worker;
        }

        @Override
        public void begin(long next) {
            round = next;
        }

        @Override
        public boolean gradient(double[] z, double[] into) {
            throw new AssertionError("a packed model is asked for in ranges");
        }

        @Override
        public Oracle.Gradient gradient(Ranges z) {
            if (round > 0 && round % FRAGMENTS == 0) {
                digests.add(z.digest(0));
            }
            if (digests.size() == WORKERS * TURNS) {
                throw new Done();
            }
            Parameters x = Parameters.of(z);
            report(vector.prepare(round, x, z), z);
            vector.onRequestSent(CompletableFuture.completedFuture(null));
            return Oracle.Gradient.of(
                    (first, into) -> vector.displacement(x, first, into),
                    (first, count, into, at) -> vector.displacement(x, first, count, into, at));
        }

        private void report(Map<String, Object> request, Ranges z) {
            try (SharedMemory memory =
                    new SharedMemory(Path.of((String) request.get("vector")), DIMENSION, Precision.FLOAT32)) {
                for (Object each : (List<?>) request.get("report")) {
                    long[] span = (long[]) each;
                    float[] y = z.floats(span[0], span[1]);
                    int shift = 1000 * (int) round + 77 * worker;
                    for (int j = 0; j < y.length; j++) {
                        y[j] += MOVES[j + shift & MOVES.length - 1] + MOVES[(int) ((span[0] + j) % 768)];
                    }
                    memory.put(span[2], y, 0, y.length);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void beforeChange(long offset, StateVector z, Span span, Payload counted) {
            assertThat(Thread.currentThread()).isSameAs(ofNodes);
            vector.beforeChange(offset, z, span, counted);
        }

        @Override
        public void beforeAdding(long offset, StateVector z, Payload increment, double rate) {
            assertThat(Thread.currentThread()).isSameAs(ofNodes);
            vector.beforeAdding(offset, z, increment, rate);
        }
    }
}
