package laconic.simulator.job;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.compress.Wire;
import laconic.compress.coding.Chunks;
import laconic.experiment.Experiment;
import laconic.math.ModelSpan;
import laconic.math.SeededRandomness;
import laconic.math.StateVector;
import laconic.method.Aggregation;
import laconic.method.DoubleSqueeze;
import laconic.method.FragmentChoco;
import laconic.method.Optimiser;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.node.Durable;
import laconic.node.Epoch;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.ModelRetention;
import laconic.node.Node;
import laconic.node.Plan;
import laconic.node.RetryBounds;
import laconic.node.Stop;
import laconic.node.WorkerDisk;
import laconic.node.evaluation.AsyncEvaluator;
import laconic.node.evaluation.Cadence;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.LoopCoordinatorNode;
import laconic.node.gossip.LoopPeerNode;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedHubNode;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.replica.Fold;
import laconic.script.choice.Calibration;
import laconic.script.choice.RoundSettings;
import laconic.script.choice.ServerRule;
import laconic.script.choice.UplinkFactors;
import laconic.script.hub.LoopHub;
import laconic.script.message.RemoteCalls;
import laconic.script.worker.Loop;
import laconic.script.worker.LoopNode;

/**
 * Builds the real nodes of the main job: the hub with its dealer and chooser, and each worker around a {@link StandInLoop}. The server adds the
 * updates without compression, so that the final model shows every step.
 */
final class JobNodes {

    private static final long RETRY_NANOS = 500_000_000L;
    private static final int RANGE = 600;

    final Plan plan;

    /** The rounds between two checkpoints of a worker. */
    int checkpointEvery = 20;

    private final Experiment experiment;
    private final Scripts scripts;
    private final int n;
    private final int workersMin;

    /** @param workersMin the workers that suffice to return to a checkpoint */
    JobNodes(Experiment experiment, Scripts scripts, int workersMin) {
        this.experiment = experiment;
        this.scripts = scripts;
        this.workersMin = workersMin;
        n = scripts.n;
        plan = new Plan(
                n,
                new SeededRandomness(experiment.seed(), n),
                Wire.FLOAT32,
                RetryBounds.fixed(RETRY_NANOS),
                Plan.Lost.LEAVE);
    }

    LoopHub hub(long process, Supplier<Chunks.Spool> spools) {
        Schedule schedule = new Schedule(
                null,
                Cadence.every(Stop.DEFAULT_ROUND_LIMIT),
                Double.NaN,
                Stop.after(Stop.DEFAULT_ROUND_LIMIT),
                new Durable.Policy(Durable.Mode.STRICT, 20),
                ModelRetention.NOTHING,
                new RemoteEvaluation(false, RemoteEvaluation.Files.KEPT, false, spools, () -> false, false));
        RoundSettings settings = scripts.settings();
        Node rounds = scripts.graph == null
                ? new SlicedHubNode(setup(settings), schedule, new double[0])
                : new LoopCoordinatorNode(plan, schedule, choco(settings), scripts.graph);
        Calibration calibration =
                new Calibration(ServerRule.SPLIT, scripts.layout, scripts.dimension, UplinkFactors.NONE, process);
        return new LoopHub(rounds, plan, workersMin, process, false, calibration, spools);
    }

    LoopNode worker(StandInLoop loop, long process, boolean returning, WorkerDisk disk) {
        scripts.loops.add(loop);
        Node rounds = scripts.graph != null
                ? peer(loop, returning ? process : Epoch.FIRST, disk)
                : new SlicedNode(setup(loop.settings), loop.worker, loop, process, returning, disk);
        Node node = new EvaluatingNode(
                rounds,
                (request, held) -> new Evaluation(
                        loop.loaded,
                        request.round(),
                        held == null
                                ? StateVector.of(request.x()).copy()
                                : held.whole().clone()),
                plan);
        BiFunction<Node, RemoteCalls, Loop> connect = (whole, calls) -> {
            loop.peers().connect(calls);
            return loop;
        };
        return new LoopNode(
                node, plan, loop.worker, process, returning, scripts.graph == null, Chunks::inMemory, connect);
    }

    private Node peer(StandInLoop loop, long process, WorkerDisk disk) {
        LoopPeerNode peer = new LoopPeerNode(choco(loop.settings), plan, scripts.graph, loop.worker, loop, process);
        peer.storeOn(disk, checkpointEvery);
        return peer;
    }

    private FragmentChoco choco(RoundSettings settings) {
        Compressor signs = scripts.gossipFragments(settings)
                .compressor(ModelSpan.all(scripts.dimension), round -> new BlockSigns(2, true));
        return new FragmentChoco(
                FragmentChoco.practicalStep(scripts.graph),
                laconic.replica.Stream.edge("xHat", new double[scripts.dimension], Fold.add(1), signs)
                        .inFloat32(true));
    }

    private ServerMethod method(RoundSettings settings, ModelSpan span) {
        Aggregation sum = (ends, up) -> (t, responders) -> (v, rate) -> Arrays.stream(responders.workers())
                .forEach(i -> ends.up(up, i).newest().addTo(v, rate));
        Compressor up = scripts.fragments(settings).compressor(span, round -> new Identity());
        Compressor down = scripts.answers().compressor(span, round -> new Identity());
        return new DoubleSqueeze(n, new double[(int) span.length()], new Optimiser.Sgd(t -> 1, 0, false), up, down)
                .with(DoubleSqueeze.Residual.IN_LOOP)
                .with(sum)
                .inFloat32()
                .withPackedResidual();
    }

    /** With every fourth seed the model has ranges, as a large one does. */
    private SliceSetup setup(RoundSettings settings) {
        long[] bounds = scripts.layout.bounds(scripts.dimension);
        List<ServerMethod> methods = new ArrayList<>();
        for (int s = 0; s < scripts.layout.count(); s++) {
            ModelSpan slice = new ModelSpan(bounds[s], bounds[s + 1]);
            List<ServerMethod> ranges = LongStream.iterate(slice.from(), at -> at < slice.to(), at -> at + RANGE)
                    .mapToObj(at -> method(settings, new ModelSpan(at, at + RANGE).and(slice)))
                    .toList();
            methods.add(experiment.seed() % 4 != 1 ? method(settings, slice) : new RangedMethod(ranges));
        }
        return new SliceSetup(
                new Slices(methods, scripts.layout, bounds, n),
                plan,
                slice -> plan,
                experiment.participation().of(n, plan.randomness()),
                Cadence.every(Stop.DEFAULT_ROUND_LIMIT),
                Stop.DEFAULT_ROUND_LIMIT,
                checkpointEvery,
                false,
                true,
                workersMin);
    }

    /** @param loaded completes when the script is there */
    private record Evaluation(CompletableFuture<Void> loaded, long round, double[] model)
            implements AsyncEvaluator.Pending {
        @Override
        public Message answer() {
            return loaded.isDone()
                    ? new Message.EvaluationResult(round, new Evaluator.Evaluation(0, 0, Double.NaN))
                    : null;
        }

        @Override
        public void whenDone(Runnable callback) {
            loaded.thenRun(callback);
        }

        @Override
        public AsyncEvaluator.Pending chunk(int index) {
            return () -> new Message.FileChunk(round, 0, 1, Chunks.Chunk.of(file(model)));
        }
    }

    static byte[] file(double[] model) {
        ByteBuffer file = ByteBuffer.allocate(Double.BYTES * model.length);
        file.asDoubleBuffer().put(model);
        return file.array();
    }
}
