package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.Seeds;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.Wire;
import laconic.compress.coding.Ring;
import laconic.compress.coding.SavedState;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.method.DoubleSqueeze;
import laconic.method.Optimiser;
import laconic.method.Oracle;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.node.FetchProgress;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.NodeFuture;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.RetryBounds;
import laconic.node.SliceMessage;
import laconic.node.Timer;
import laconic.node.WorkerDisk;
import laconic.node.event.RunEvent;
import laconic.node.slice.SliceSetup;
import laconic.node.slice.SlicedNode;
import laconic.node.slice.Slices;
import laconic.store.FileRing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a training loop's worker fetches and stores, with a model in ranges. {@code -Dseeds=} runs more seeds. */
class LoopReturnTest {

    private static final int WORKERS = 3;
    private static final int RANGE = 1024;
    private static final int DIMENSION = 24 * RANGE;
    private static final int ROUNDS = 300;
    private static final int SEEDS = Seeds.of(6);

    /** A round takes about 0.11 s, and a turn four rounds. The whole model takes 0.4 s. */
    private static final String TEXT = """
            workers = 3, slice-shares = [1, 0, 0], slice-parts = 6, fragments = 4, range = %d, precision.model = float32
            problem { type = least-squares, data { type = synthetic, rows = 3, features = %d } }, optimum = none
            method { type = double-squeeze, step = 1, up { type = block-signs }, down { type = block-signs } }
            network { compute = 0ms, latency = 1ms, up = 2000 kbit, down = 2000 kbit }
            participation { lost = leave, quorum = 0.3 }, evaluate.every = 1000, stop.rounds = %d
            """.formatted(RANGE, DIMENSION, ROUNDS);

    private final List<FetchProgress> progress = new ArrayList<>();
    private final List<Report.Incident.Kind> incidents = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** For each worker, the digest of its model in each round. */
    private final List<TreeMap<Long, Long>> models = List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    private final List<SlowDisk> disks = List.of(new SlowDisk(), new SlowDisk(), new SlowDisk());
    private long fetchedBytes;
    private long largestBytes;

    /** Slows down the link of a worker that fetches. */
    private long replyNanosPerBit;

    /** Reads a checkpoint's bytes only six rounds after its write has begun. */
    private static final class SlowDisk implements WorkerDisk {
        private SavedState stored;
        private Runnable finish;
        private int roundsLeft;

        @Override
        public void write(SavedState checkpoint) {
            stored = checkpoint.copied();
        }

        @Override
        public Write writeLater(SavedState checkpoint) {
            roundsLeft = 6;
            finish = () -> write(checkpoint);
            return new Write() {
                @Override
                public boolean isDone() {
                    return roundsLeft <= 0;
                }

                @Override
                public long await() {
                    while (!isDone()) {
                        onRound();
                    }
                    return 0;
                }
            };
        }

        void onRound() {
            if (--roundsLeft == 0) {
                finish.run();
            }
        }

        @Override
        public Ring ring(long bytes) {
            return new FileRing(bytes);
        }

        @Override
        public SavedState read() {
            roundsLeft = 0;
            return stored;
        }
    }

    /** Gives other updates in each process, so that a run which goes back takes another path. */
    private final class Noise implements Gradients {
        private final int worker;
        private final double[] noise;
        private long round;
        private boolean isReady;

        Noise(int worker, long process) {
            this.worker = worker;
            noise = new SplittableRandom(WORKERS * process + worker)
                    .doubles(2 * DIMENSION, -1, 1)
                    .toArray();
        }

        @Override
        public void begin(long next) {
            round = next;
            isReady = false;
            disks.get(worker).onRound();
        }

        @Override
        public boolean gradient(double[] x, double[] into) {
            throw new AssertionError("a packed model is not copied");
        }

        @Override
        public Oracle.Gradient gradient(Ranges x) {
            if (!isReady) {
                isReady = true;
                return null;
            }
            models.get(worker).put(round, x.digest(0));
            return (from, into) -> System.arraycopy(noise, (int) (from + round), into, 0, into.length);
        }

        @Override
        public void onFetch(FetchProgress now) {
            progress.add(now);
        }
    }

    private final class Counted extends NodeWrapper {
        private static final Timer ARRIVAL = new Timer(Timer.Cause.CALL, -1);
        private final ArrayDeque<Consumer<Outbox>> underWay = new ArrayDeque<>();
        private long linkFreeAt;

        Counted(Node node) {
            super(node);
        }

        @Override
        public void onMessage(int from, Message message, Outbox out) {
            Message bare = message instanceof SliceMessage.Addressed it ? it.message() : message;
            fetchedBytes += bare instanceof SliceMessage.RangesReply ? bare.payloadBits() / Byte.SIZE : 0;
            largestBytes = Math.max(largestBytes, bare.payloadBits() / Byte.SIZE);
            if (replyNanosPerBit > 0 && bare instanceof SliceMessage.RangesReply) {
                linkFreeAt = Math.max(linkFreeAt, out.nanos()) + replyNanosPerBit * bare.payloadBits();
                underWay.add(later -> super.onMessage(from, message, later));
                out.wakeAfter(linkFreeAt - out.nanos(), ARRIVAL);
            } else {
                super.onMessage(from, message, out);
            }
        }

        @Override
        public void wakeWhenDone(NodeFuture step, Timer timer) {
            wakeAfter(100_000_000, timer);
        }

        @Override
        public void onTimer(Timer timer, Outbox out) {
            if (timer.equals(ARRIVAL)) {
                underWay.remove().accept(out);
            } else {
                super.onTimer(timer, out);
            }
        }
    }

    private static Slices inLoop(Slices usual) {
        long[] bounds = usual.bounds();
        List<ServerMethod> methods = new ArrayList<>();
        for (int s = 0; s < usual.count(); s++) {
            List<ServerMethod> ranges = new ArrayList<>();
            for (long first = bounds[s]; first < bounds[s + 1]; first += RANGE) {
                ModelSpan range = new ModelSpan(first, Math.min(bounds[s + 1], first + RANGE));
                Compressor signs = new Fragments(bounds, round -> 4).compressor(range, round -> new BlockSigns(1));
                ranges.add(
                        new DoubleSqueeze(WORKERS, new double[(int) range.length()], Optimiser.plain(1), signs, signs)
                                .with(DoubleSqueeze.Residual.IN_LOOP)
                                .inFloat32()
                                .withPackedResidual());
            }
            methods.add(new RangedMethod(ranges));
        }
        return new Slices(methods, usual.layout(), bounds, WORKERS);
    }

    /** @param intervals of each worker's checkpoints */
    private void run(int[] intervals, String... overrides) {
        Experiment experiment = Experiment.parse(TEXT, "test", Path.of(""), List.of(overrides));
        Trial trial = Trial.of(experiment).retryingAfter(300_000_000);
        SliceSetup usual = trial.sliceSetup();
        Plan plan = new Plan(
                WORKERS,
                usual.plan().randomness(),
                Wire.FLOAT32,
                new RetryBounds(300_000_000, 300_000_000, 60_000_000_000L),
                Plan.Lost.LEAVE);
        NodeFactory nodes = (number, process, returning, watch) -> {
            if (number == WORKERS) {
                return trial.start(number, process, returning, watch);
            }
            SliceSetup setup = new SliceSetup(
                    inLoop(usual.slices()),
                    plan,
                    slice -> plan,
                    usual.participation(),
                    usual.cadence(),
                    usual.rounds(),
                    intervals[number],
                    true,
                    true,
                    WORKERS);
            return new Counted(new SlicedNode(
                    setup, number, watch.apply(new Noise(number, process)), process, returning, disks.get(number)));
        };
        new Simulator(WORKERS, experiment.network(), experiment.faults(), experiment.seed(), nodes, report -> {
                    if (report instanceof Report.Incident it) {
                        incidents.add(it.kind());
                    } else if (report instanceof Report.Script it && it.event() instanceof RunEvent.Warning warning) {
                        warnings.add(warning.text());
                    }
                })
                .run();
    }

    private void assertOneModel(String what) {
        assertThat(models)
                .as(what)
                .extracting(each -> each.get(ROUNDS - 1L))
                .doesNotContainNull()
                .containsOnly(models.get(0).get(ROUNDS - 1L));
        assertThat(incidents)
                .as(what)
                .doesNotContain(Report.Incident.Kind.DIGEST_MISMATCH, Report.Incident.Kind.DECLINED);
    }

    private static String crash(int worker, double at, double back) {
        return "{ node = worker-%d, at = %dms, back = %dms }".formatted(worker, (int) (1000 * at), (int) (1000 * back));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1, 0, 0]", "[1, 1, 1]"})
    void aMachineWithACheckpointFetchesOnlyTheAnswersSinceThen(String shares) {
        run(
                new int[] {20, 20, 20},
                "faults.crash = [" + crash(2, 18, 21) + "]",
                "slice-shares = " + shares,
                "slice-parts = 2");

        assertOneModel(shares);
        // At most 15 turns of 1.2 bits.
        assertThat((double) fetchedBytes / DIMENSION).isBetween(0.5, 2.3);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aNewcomerGetsNothingTwiceAndSeesItsProgress() {
        run(new int[] {20, 20, 1000}, "faults.crash = [" + crash(2, 1, 21) + "]");

        assertOneModel("");
        assertThat((double) fetchedBytes / DIMENSION).isBetween(4.0, 4.4);
        assertThat(progress)
                .noneMatch(FetchProgress::isHopeless)
                .extracting(FetchProgress::share)
                .hasSizeGreaterThan(20)
                .isSorted();
    }

    @Test
    void aRestartFromUnequalCheckpointsSendsOneRangeAtATime() {
        run(
                new int[] {20, 70, 30},
                "faults.crash = " + List.of(crash(0, 12.5, 14), crash(1, 12.5, 14), crash(2, 12.5, 14)));

        assertOneModel("");
        assertThat(fetchedBytes).isGreaterThan(4 * DIMENSION);
        assertThat(largestBytes).isLessThan(5 * RANGE);
        assertThat(warnings).isEmpty();
    }

    /** Only worker 2 has a checkpoint. Its fetch would take seconds, and the others die meanwhile. */
    @Test
    void aRunThatGoesOnWithAHalfFetchedModelSaysSo() {
        replyNanosPerBit = 10_000;
        run(
                new int[] {1000, 1000, 20},
                "faults.crash = " + List.of(crash(2, 3, 20), crash(0, 22, 23), crash(1, 22, 23)));

        assertOneModel("");
        assertThat(warnings)
                .singleElement()
                .matches(it -> it.startsWith("Worker 2 had fetched only a part") && it.contains("different rounds"));
    }

    /** The answers need a link of at most 16 000 ns a bit. */
    @Test
    void aMachineWhoseLinkCannotCarryTheAnswersIsToldSo() {
        replyNanosPerBit = 22_000;
        run(new int[] {20, 20, 1000}, "faults.crash = [" + crash(2, 0.01, 16) + "]", "stop.rounds = 1500");

        assertThat(progress)
                .filteredOn(FetchProgress::isHopeless)
                .first()
                .matches(it -> it.text().startsWith("cannot catch up"));
    }

    @Test
    void underSeededFaultsAllEndWithOneModel() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> crashes = new ArrayList<>();
            for (int k = 0; k < 2 * WORKERS; k++) {
                double at = 4 + k / WORKERS * 5 + random.nextDouble(2);
                if (random.nextInt(3) > 0) {
                    crashes.add(crash(k % WORKERS, at, at + random.nextDouble(0.1, 2.9)));
                }
            }
            String[] keys = {
                "seed = " + seed,
                "faults.crash = " + crashes,
                "participation.quorum = " + (0.3 + seed % 3 * 0.3),
                "slice-shares = [1, " + random.nextInt(2) + ", " + random.nextInt(2) + "]",
                "slice-parts = 2",
                "faults.loss = " + 0.02 * random.nextInt(2),
                "faults.duplicate = 0.05",
                "faults.reorder = 0.05"
            };
            LoopReturnTest each = new LoopReturnTest();
            each.run(random.ints(WORKERS, 7, 40).toArray(), keys);
            each.assertOneModel(String.join(", ", keys));
        }
    }
}
