package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import laconic.compress.BlockSigns;
import laconic.compress.Fragments;
import laconic.compress.Payload;
import laconic.compress.Senders;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.math.StateVector;
import laconic.method.Oracle;
import laconic.node.slice.SliceLayout;
import laconic.replica.Fold;
import laconic.replica.Increment;
import laconic.replica.Outlet;
import laconic.replica.Stream;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.ServerRule;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.SharedMemory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes one fragment of a model of five billion parameters from a loop's report to its next merge. All other ranges stay empty. */
class LargeOffsetsTest {

    private static final long DIMENSION = 5_000_000_000L;
    private static final int RANGE = 2_000_000;
    private static final int FRAGMENT = 1000;

    private final LocalStepPlan plan = new LocalStepPlan(
            LocalStepPlan.AUTO,
            1,
            true,
            (int) (DIMENSION / FRAGMENT),
            SliceLayout.equal(1, 2),
            ServerRule.SPLIT,
            Senders.ALL);
    private final Fragments fragments = plan.fragments(DIMENSION, null);

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32, DIMENSION - 1})
    void aChangeArrivesWhereItBelongs(long coordinate, @TempDir Path directory) throws IOException, DecodeException {
        long round = coordinate / FRAGMENT;
        long from = round * FRAGMENT;
        long offset = from / RANGE * RANGE;
        Stream stream = Stream.broadcast(
                        "x",
                        new double[RANGE],
                        Fold.add(-1),
                        fragments.compressor(new ModelSpan(offset, offset + RANGE), _ -> new BlockSigns(1)))
                .inFloat32(true)
                .inRange(0);
        Outlet replica = new Outlet(stream, 0, 2, new SeededRandomness(1, 2), Wire.FLOAT32, 1);
        Ranges z = Ranges.of(ModelSpan.all(DIMENSION).pieces(RANGE).stream()
                .map(each -> each.from() == offset ? replica.state() : StateVector.empty(RANGE))
                .toList());
        Parameters x = Parameters.of(z);
        LoopVector vector = new LoopVector(DIMENSION, Precision.FLOAT32, plan, fragments, directory);

        Map<String, Object> request = vector.prepare(round, x, z);
        vector.onRequestSent(CompletableFuture.completedFuture(null));
        assertThat(spans(request, "report")).isEqualTo(new long[][] {{from, from + FRAGMENT, 0}});
        float[] own = new float[FRAGMENT];
        Arrays.fill(own, 0.5f);
        own[(int) (coordinate - from)] = -0.5f;
        try (SharedMemory window =
                new SharedMemory(Path.of((String) request.get("vector")), DIMENSION, Precision.FLOAT32)) {
            window.put(0, own, 0, FRAGMENT);
            Oracle.Gradient gradient = Oracle.Gradient.of(
                    (first, into) -> vector.displacement(x, first, into),
                    (first, count, into, at) -> vector.displacement(x, first, count, into, at));
            Payload answer = new Outlet(stream, 0, 2, new SeededRandomness(1, 2), Wire.FLOAT32, 1)
                    .write(round, gradient.from(offset));
            vector.beforeAdding(offset, replica.state(), answer, -1);
            replica.append(new Increment(round, answer.bytes()));
            StateWriter checkpoint = new StateWriter();
            vector.save(checkpoint);
            vector.load(new StateReader(checkpoint.saved()));

            assertThat(spans(vector.prepare(round + 1, x, z), "changed"))
                    .isEqualTo(new long[][] {{from, from + FRAGMENT, 0}});
            float[] merged = new float[FRAGMENT];
            window.get(0, merged, 0, FRAGMENT);
            assertThat(merged).isEqualTo(own);
        }
        assertThat(z.floats(from, from + FRAGMENT)).isEqualTo(own);
        assertThat(z.floats(from - FRAGMENT, from)).containsOnly(0);
        vector.discard();
    }

    private static long[][] spans(Map<String, Object> request, String field) {
        return ((List<?>) request.get(field)).toArray(long[][]::new);
    }
}
