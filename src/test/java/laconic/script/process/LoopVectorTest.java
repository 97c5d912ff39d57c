package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.Payload;
import laconic.compress.Senders;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.DoubleSqueeze;
import laconic.method.Optimiser;
import laconic.method.Oracle;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.node.Gradients;
import laconic.node.NodeFactory;
import laconic.node.WorkerDisk;
import laconic.node.server.WorkerNode;
import laconic.node.slice.SliceLayout;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.ServerRule;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.SharedMemory;
import laconic.simulator.Simulator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the merge of real loops under seeded faults. Each loop moves its model in its first rounds, and then rests. If no work is lost or
 * counted twice, every loop ends at the mean of all moves, whichever uplinks the server has rejected.
 */
class LoopVectorTest {

    private static final int WORKERS = 3;
    private static final int DIMENSION = 30;
    private static final int RANGE = 7;
    private static final int MOVES = 20;
    private static final int SEEDS = Integer.getInteger("laconic.seeds", 24);

    @TempDir
    private Path directory;

    private int rejected;
    private int changedWhilePending;

    /** Whether the rounds have no deadline, so that two of them can be in flight. */
    private boolean overlaps;

    private int earlyRounds;

    /** Stands in for a script and its {@link LoopModel}. It does the work of a request only when the node has waited for it. */
    private final class Loop implements Gradients {

        private final LoopVector vector;
        private final Random random;
        private final double[] meanOfMoves;
        private final float[] y = new float[DIMENSION];
        private Runnable work = () -> {};
        private Parameters x;
        private long round;
        private int moves;
        private boolean reported;

        Loop(LocalStepPlan plan, long seed, double[] meanOfMoves) {
            vector = new LoopVector(DIMENSION, Precision.FLOAT32, plan, plan.fragments(DIMENSION, null), directory);
            random = new Random(seed);
            this.meanOfMoves = meanOfMoves;
        }

        @Override
        public void begin(long next) {
            round = next;
            x = null;
        }

        @Override
        public List<ModelSpan> serve(boolean thisRound, boolean nextRound) {
            earlyRounds += thisRound ? 0 : 1;
            return vector.serve(round, thisRound, nextRound && random.nextInt(8) > 0);
        }

        @Override
        public boolean gradient(double[] z, double[] into) {
            throw new AssertionError("a method in ranges asks with ranges");
        }

        @Override
        public Oracle.Gradient gradient(Ranges z) {
            work.run();
            Parameters point = x;
            if (point != null) {
                reported = true;
                return Oracle.Gradient.of(
                        (first, into) -> assertThat(vector.displacement(point, first, into))
                                .isNegative(),
                        (first, count, into, at) -> assertThat(vector.displacement(point, first, count, into, at))
                                .isNegative());
            }
            x = Parameters.of(z.floats(0, DIMENSION));
            Parameters model = x;
            Map<String, Object> request = vector.prepare(round, model, z);
            CompletableFuture<Void> reply = new CompletableFuture<>();
            vector.onRequestSent(reply);
            work = () -> {
                work = () -> {};
                serve(request, model);
                reply.complete(null);
            };
            return null;
        }

        private void serve(Map<String, Object> request, Parameters model) {
            try (SharedMemory memory =
                    new SharedMemory(Path.of((String) request.get("vector")), DIMENSION, Precision.FLOAT32)) {
                float[] shared = new float[DIMENSION];
                memory.get(0, shared, 0, DIMENSION);
                if (!(boolean) request.get("merge")) {
                    model.read(0, DIMENSION, y, 0);
                    assertThat(moves).as("moves that a whole model replaces").isZero();
                }
                each(request.get("changed"), (j, at) -> y[j] += shared[at]);
                for (int j = 0; j < DIMENSION && moves < MOVES; j++) {
                    float move = (float) random.nextGaussian();
                    y[j] += move;
                    meanOfMoves[j] += move / WORKERS;
                }
                moves++;
                each(request.get("report"), (j, at) -> memory.put(at, y, j, 1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void beforeChange(long offset, StateVector z, Span span, Payload counted) {
            changedWhilePending += span.isEmpty() || vector.pendingRequest().isDone() ? 0 : 1;
            vector.beforeChange(offset, z, span, counted);
        }

        @Override
        public void beforeAdding(long offset, StateVector z, Payload increment, double rate) {
            changedWhilePending +=
                    increment.span().isEmpty() || vector.pendingRequest().isDone() ? 0 : 1;
            if (!overlaps && random.nextInt(20) == 0) { // as for a snapshot, which can follow any message
                vector.beforeChange(offset, z, Span.all(z.length()), null);
            }
            vector.beforeAdding(offset, z, increment, rate);
        }

        @Override
        public void settle(boolean counted) {
            rejected += reported && !counted ? 1 : 0;
            reported = false;
            x = null;
        }
    }

    private static ServerMethod inLoop(Fragments fragments, long from, long to) {
        List<ServerMethod> ranges = new ArrayList<>();
        for (long first = from; first < to; first += RANGE) {
            ModelSpan range = new ModelSpan(first, Math.min(to, first + RANGE));
            Compressor signs = fragments.compressor(range, round -> new BlockSigns(4));
            ranges.add(new DoubleSqueeze(WORKERS, new double[(int) range.length()], Optimiser.plain(1), signs, signs)
                    .with(DoubleSqueeze.Residual.IN_LOOP)
                    .inFloat32()
                    .withPackedResidual());
        }
        return new RangedMethod(ranges);
    }

    private void run(int seed) {
        int slices = 1 + seed % 3;
        LocalStepPlan plan = new LocalStepPlan(
                seed / 12 % 2 == 0 ? LocalStepPlan.AUTO : 1,
                1,
                true,
                1 + seed % 4,
                SliceLayout.equal(slices, WORKERS),
                ServerRule.SPLIT,
                seed % 4 == 0 ? Senders.of(0.5, WORKERS) : Senders.ALL);
        String text = """
                seed = %d, workers = %d, range = %d, fragments = %d, %s
                problem { type = quadratic, dimension = %d, strong-convexity = 0.1 }, optimum = none
                method { type = double-squeeze, step = 1, up { type = block-signs, bits = 4 }, down = ${method.up} }
                %s, network.latency = 1ms
                faults { loss = 0.08, duplicate = 0.05, reorder = 0.1, delay = 4ms }
                evaluate.every = 1000, stop.rounds = 240
                """.formatted(
                        seed,
                        WORKERS,
                        RANGE,
                        plan.fragments(),
                        slices > 1 ? "slices = " + slices : "",
                        DIMENSION,
                        overlaps ? "participation.quorum = 1" : "participation { deadline = 12ms, quorum = 0.3 }");
        Trial trial =
                Trial.of(Experiment.parse(text, "test", directory, List.of())).retryingAfter(50_000_000);
        Fragments fragments = plan.fragments(DIMENSION, null);
        long[] bounds = fragments.bounds();
        List<ServerMethod> methods = IntStream.range(0, slices)
                .mapToObj(s -> inLoop(fragments, bounds[s], bounds[s + 1]))
                .toList();
        double[] meanOfMoves = new double[DIMENSION];
        List<Loop> loops = IntStream.range(0, WORKERS)
                .mapToObj(worker -> new Loop(plan, 100L * seed + worker, meanOfMoves))
                .toList();
        NodeFactory nodes = (number, process, returning, watch) -> {
            if (number == WORKERS) {
                return trial.start(number, process, returning, watch);
            }
            if (slices == 1) {
                return new WorkerNode(
                        methods.get(0),
                        trial.plan(),
                        number,
                        loops.get(number),
                        process,
                        returning,
                        new SharedScratch());
            }
            SliceSetup usual = trial.sliceSetup();
            SliceSetup setup = new SliceSetup(
                    new Slices(methods, plan.slices(), bounds, WORKERS),
                    usual.plan(),
                    usual.plans(),
                    usual.participation(),
                    usual.cadence(),
                    usual.rounds(),
                    usual.checkpointEvery(),
                    usual.sendsModel(),
                    usual.hasFragments(),
                    WORKERS);
            return new SlicedNode(setup, number, loops.get(number), process, returning, WorkerDisk.NONE);
        };

        Experiment experiment = trial.experiment();
        new Simulator(WORKERS, experiment.network(), experiment.faults(), seed, nodes, report -> {})
                .lateFutures(14_000_000)
                .run();

        for (Loop loop : loops) {
            loop.vector.discard();
            double[] ended =
                    IntStream.range(0, DIMENSION).mapToDouble(j -> loop.y[j]).toArray();
            assertThat(ended).as("seed " + seed).containsExactly(meanOfMoves, within(1e-3));
        }
    }

    @Test
    void noWorkIsLostOrCountedTwice() {
        IntStream.range(0, SEEDS).forEach(this::run);

        assertThat(rejected).isGreaterThan(SEEDS);
        assertThat(changedWhilePending).isPositive();
    }

    @Test
    void thatHoldsWithTwoRoundsInFlight() {
        overlaps = true;
        IntStream.range(0, SEEDS).forEach(this::run);

        assertThat(earlyRounds).isGreaterThan(100 * SEEDS);
        assertThat(changedWhilePending).isZero();
    }

    @Test
    void coordinatesThatAreNotReportedHaveNoDisplacement() {
        LocalStepPlan plan =
                new LocalStepPlan(1, 1, true, 3, SliceLayout.equal(1, WORKERS), ServerRule.SPLIT, Senders.ALL);
        LoopVector vector = new LoopVector(6, Precision.FLOAT32, plan, plan.fragments(6, null), directory);
        Ranges x = Ranges.of(new double[] {1, 2, 3, 4, 5, 6});
        float[] into = {9, 9, 9, 9, 9, 9};
        vector.prepare(1, Parameters.of(x), x);

        vector.displacement(Parameters.of(x), 1, 4, into, 2);

        vector.discard();
        assertThat(into).containsExactly(9, 9, 0, 3, 4, 0);
    }

    /** Visits each coordinate of a request's spans, with its index in the window. */
    private static void each(Object spans, BiConsumer<Integer, Integer> visitor) {
        for (Object each : (List<?>) spans) {
            int[] span = Arrays.stream((long[]) each).mapToInt(Math::toIntExact).toArray();
            IntStream.range(span[0], span[1]).forEach(j -> visitor.accept(j, span[2] + j - span[0]));
        }
    }
}
