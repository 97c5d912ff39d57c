package laconic.research.bench;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.FragmentCompressor;
import laconic.compress.LowRankSigns;
import laconic.compress.Payload;
import laconic.compress.Senders;
import laconic.compress.Tiling;
import laconic.compress.Unsent;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.ParallelPasses;
import laconic.math.PassThreads;
import laconic.math.Purpose;
import laconic.math.Randomness;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.math.Span;
import laconic.method.split.SplitRule;
import laconic.node.slice.SliceLayout;
import laconic.objective.Normal;
import laconic.replica.Fold;
import laconic.replica.Increment;
import laconic.replica.Replica;
import laconic.replica.Stream;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.ServerRule;
import laconic.script.process.LoopVector;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.StoredVector;

/** Runs and times the passes of a round in the JVM of a first machine, which has the server and one of two workers. */
final class FragmentPasses implements AutoCloseable {

    enum Settings {
        AUTOMATIC,
        OWN_DATA,
        FIXED
    }

    enum Pass {
        UPLINK("worker: subtracts the window from the model, compresses"),
        CHECK("server: checks the uplinks"),
        RULE("server: adds the split rule's result to its residual"),
        ANSWER("server: compresses the residual, subtracts that answer"),
        SERVER_REPLICA("server: adds the answer to its model, checksum"),
        WORKER_REPLICA("worker: adds the answer to its model, checksum"),
        CHANGE("worker: writes the change to the window"),
        COPY("a plain copy");

        final String text;

        Pass(String text) {
            this.text = text;
        }
    }

    static final int FRAGMENTS = 4;

    /** Each range has two matrices, with the lengths of GPT-2's rows. */
    private static final List<ModelLayer> LAYERS =
            List.of(new ModelLayer("a", 0, 640, 768), new ModelLayer("b", 640 * 768, 160, 3072));

    private static final int RANGE = 2 * 640 * 768;
    private static final BlockSigns SIGNS = new BlockSigns(1, true);
    private static final Compressor LOW_RANK = new LowRankSigns(Tiling.of(Tiling.RANK_OF_ONE_PASS, LAYERS), SIGNS);

    final int dimension;

    private final Randomness randomness = new SeededRandomness(1, 2);
    private final Draw draw = randomness.draw(Purpose.UP, 0, 0);
    private final SplitRule rule = new SplitRule(LAYERS, ModelSpan.all(RANGE));
    private final Stream stream =
            Stream.broadcast("x", new double[RANGE], Fold.add(-1), SIGNS).inFloat32(true);
    private final double[] wide = new double[RANGE];
    private final double[] ofOtherWorker = Normal.vector(draw, RANGE);
    private final double[] nanos = new double[Pass.values().length];
    private final List<Range> ranges;
    private final Ranges z;
    private final Parameters x;
    private Settings settings;
    private LoopVector vector;
    private long round;
    private long lastLap;

    /** The model gets whole ranges in each fragment, so it may be longer than {@code wanted}. */
    FragmentPasses(int wanted) {
        dimension = ((wanted - 1) / (FRAGMENTS * RANGE) + 1) * FRAGMENTS * RANGE;
        ranges = IntStream.range(0, dimension / RANGE).mapToObj(Range::new).toList();
        z = Ranges.of(ranges.stream().map(each -> each.ofWorker.state()).toList());
        StoredVector start = new StoredVector(dimension, RANGE, Precision.FLOAT32);
        byte[] entries =
                Precision.FLOAT32.encode(Parameters.of(Ranges.of(Normal.vector(draw.part(1), RANGE))), 0, RANGE);
        ranges.forEach(each -> start.append(entries));
        x = start.plus(z);
    }

    /** Makes the next rounds use these settings. */
    void begin(Settings next) {
        close();
        settings = next;
        int steps = next == Settings.FIXED ? 1 : LocalStepPlan.AUTO;
        LocalStepPlan plan = new LocalStepPlan(
                steps, LocalStepPlan.AUTO, true, FRAGMENTS, SliceLayout.equal(1, 2), ServerRule.SPLIT, Senders.ALL);
        vector = new LoopVector(dimension, Precision.FLOAT32, plan, plan.fragments(dimension, null), null);
        vector.prepare(round, x, z);
    }

    /** Runs the next round, and returns each pass's nanoseconds for an entry. With several threads only the sum of the passes holds. */
    double[] round() throws DecodeException {
        int count = ranges.size() / FRAGMENTS;
        int first = (int) (round % FRAGMENTS) * count;
        List<Range> fragment = ranges.subList(first, first + count);
        Compressor up = settings == Settings.OWN_DATA ? LOW_RANK : SIGNS;
        boolean isFixed = settings == Settings.FIXED;
        Payload other = encoder(up).encode(ofOtherWorker, draw);
        vector.onRequestSent(CompletableFuture.completedFuture(null));
        Arrays.fill(nanos, 0);
        lastLap = System.nanoTime();
        long atOnce = isFixed ? 0 : (long) count * RANGE;
        ParallelPasses.eachPart(count, atOnce, r -> fragment.get(r).send(up, isFixed));
        ParallelPasses.eachPart(count, atOnce, r -> fragment.get(r).serve(other, isFixed));
        for (Range each : fragment) {
            each.announce();
        }
        ParallelPasses.eachPart(count, atOnce, r -> fragment.get(r).receive());
        vector.prepare(++round, x, z);
        lap(Pass.CHANGE);
        fragment.forEach(each -> each.ofServer.state().set(each.ofWorker.state()));
        lap(Pass.COPY);
        return Arrays.stream(nanos).map(each -> each / count / RANGE).toArray();
    }

    private void lap(Pass pass) {
        long now = System.nanoTime();
        nanos[pass.ordinal()] += now - lastLap;
        lastLap = now;
    }

    /** Ranges that run at once have no times of their own. */
    private void lapOfRange(Pass pass) {
        if (PassThreads.count() == 1) {
            lap(pass);
        }
    }

    private static Compressor.Encoder encoder(Compressor compressor) {
        return new FragmentCompressor(round -> Span.all(RANGE), round -> compressor).encoder(RANGE, Wire.FLOAT32);
    }

    @Override
    public void close() {
        if (vector != null) {
            vector.discard();
        }
    }

    private final class Range {
        private final int offset;
        private final Replica ofServer = new Replica(stream, 0, randomness);
        private final Replica ofWorker = new Replica(stream, 0, randomness);
        private final float[] residual = new float[RANGE];
        private final double[] wideResidual = new double[RANGE];
        private final float[] sketches = new float[rule.sketchLength()];
        private final double[] wideSketches = new double[rule.sketchLength()];
        private Payload uplink;
        private Increment increment;
        private Payload received;

        Range(int index) {
            offset = index * RANGE;
        }

        void send(Compressor up, boolean isFixed) {
            if (isFixed) {
                vector.displacement(x, offset, wide);
                uplink = encoder(up).encode(wide, draw);
            } else {
                uplink = encoder(up)
                        .encode(
                                (from, count, into, at) -> vector.displacement(x, offset + from, count, into, at),
                                RANGE,
                                draw);
            }
            lapOfRange(Pass.UPLINK);
        }

        void serve(Payload other, boolean isFixed) throws DecodeException {
            List<Payload> messages =
                    List.of(Payload.decode(uplink.bytes(), RANGE, draw), Payload.decode(other.bytes(), RANGE, draw));
            lapOfRange(Pass.CHECK);
            if (isFixed) {
                rule.addTo(messages, 2, wideSketches, wideResidual, 1);
            } else {
                rule.addTo(messages, 2, sketches, residual, ofServer.state()::read);
            }
            lapOfRange(Pass.RULE);
            Payload answer;
            if (isFixed) {
                answer = encoder(SIGNS).encode(wideResidual, draw);
                answer.addTo(wideResidual, -1);
            } else {
                Unsent unsent = new Unsent(residual);
                answer = encoder(SIGNS).encode(unsent, RANGE, draw);
                unsent.subtract(answer);
            }
            increment = new Increment(round, answer.bytes());
            lapOfRange(Pass.ANSWER);
            ofServer.fold(increment, answer);
            ofServer.digest();
            lapOfRange(Pass.SERVER_REPLICA);
        }

        void announce() throws DecodeException {
            vector.beforeChange(offset, ofWorker.state(), uplink.span(), uplink);
            received = ofWorker.decode(increment);
            vector.beforeAdding(offset, ofWorker.state(), received, -1);
            lap(Pass.CHANGE);
        }

        void receive() {
            ofWorker.fold(increment, received);
            if (ofWorker.digest() != ofServer.digest()) {
                throw new IllegalStateException("the replicas differ after round " + round);
            }
            lapOfRange(Pass.WORKER_REPLICA);
        }
    }
}
