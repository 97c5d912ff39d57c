package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.FragmentCompressor;
import laconic.compress.Identity;
import laconic.compress.LowRankSigns;
import laconic.compress.Payload;
import laconic.compress.Senders;
import laconic.compress.Tiling;
import laconic.compress.Wire;
import laconic.math.Draw;
import laconic.math.ModelLayer;
import laconic.math.Purpose;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.node.slice.SliceLayout;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.ServerRule;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Torch merges the same messages twice: as the bits that a {@link LoopVector} writes, and as the floats that another one writes. */
class BitsMergeTest {

    /** No multiple of a block, like the ranges of a real model. */
    private static final int RANGE = 3000;

    private static final int DIMENSION = 3 * RANGE;
    private static final int[][] SHAPES = {{40, 64}, {300}, {8, 4, 5, 5}, {60, 80}, {540}};
    private static final Tiling TILING = new Tiling(
            4,
            List.of(
                    new ModelLayer("w", 0, 40, 64),
                    new ModelLayer("w", 2560, 1, 300),
                    new ModelLayer("w", 3660, 60, 80)));

    private static final Span FRAGMENT = new Span(777, 8111);
    private static final Draw DRAW = new SeededRandomness(1, 2).draw(Purpose.UP, 0, 0);
    private static final ObjectMapper JSON = new ObjectMapper();

    private enum Values {
        NORMAL,
        /** Single zeros, blocks of zeros, outliers, and scales so far apart that float32 rounds their sum. */
        ROUGH,
        ZEROS,
        RANK_ONE
    }

    /** @param bits 32 for no compression, and negative for signs behind a part of low rank */
    private record Message(Span span, int bits, Values values, double rate) {}

    private static Message up(Span span, int bits, Values values) {
        return new Message(span, bits, values, 1);
    }

    private static Message down(Span span, int bits, Values values) {
        return new Message(span, bits, values, -1);
    }

    private enum Merge {
        SIGNS(up(FRAGMENT, 1, Values.NORMAL), down(FRAGMENT, 1, Values.NORMAL)),
        ROUGH(up(FRAGMENT, 1, Values.ROUGH), down(FRAGMENT, 1, Values.ROUGH)),
        WHOLE_MODEL(up(Span.all(DIMENSION), 1, Values.ROUGH), down(Span.all(DIMENSION), 1, Values.NORMAL)),
        UPLINK_OF_ZEROS(up(FRAGMENT, 1, Values.ZEROS), down(FRAGMENT, 1, Values.ROUGH)),
        ONE_ENTRY(up(new Span(2999, 3000), 1, Values.NORMAL), down(new Span(2999, 3001), 1, Values.NORMAL)),
        TWO_BITS(up(FRAGMENT, 2, Values.ROUGH), down(FRAGMENT, 2, Values.ROUGH)),
        FOUR_BITS(up(FRAGMENT, 4, Values.ROUGH), down(FRAGMENT, 4, Values.ROUGH)),
        SLOW_UPLINK(up(new Span(1234, 4901), 1, Values.ROUGH), down(FRAGMENT, 1, Values.ROUGH)),
        SLOW_UPLINK_OF_TWO_BITS(up(new Span(4444, 8111), 2, Values.ROUGH), down(FRAGMENT, 1, Values.NORMAL)),
        MISSED_ROUNDS(
                up(new Span(100, 1100), 1, Values.ROUGH),
                down(new Span(100, 1100), 1, Values.ROUGH),
                down(new Span(2100, 3100), 2, Values.ROUGH),
                down(new Span(0, 4500), 1, Values.ROUGH),
                down(new Span(5000, 5700), 1, Values.ROUGH)),
        OTHER_RATE(up(FRAGMENT, 1, Values.ROUGH), new Message(FRAGMENT, 1, Values.ROUGH, -0.7)),
        PARTLY_UNCOMPRESSED(up(new Span(777, 2000), 32, Values.NORMAL), down(FRAGMENT, 1, Values.ROUGH)),
        LONG_OUTAGE(
                Stream.generate(() -> down(FRAGMENT, 1, Values.ROUGH)).limit(13).toArray(Message[]::new)),
        LOW_RANK(up(FRAGMENT, -1, Values.NORMAL), down(FRAGMENT, 1, Values.NORMAL)),
        LOW_RANK_WITHOUT_SIGNS(up(new Span(0, 2560), -1, Values.RANK_ONE));

        final List<Message> messages;

        Merge(Message... messages) {
            this.messages = List.of(messages);
        }
    }

    @TempDir
    private static Path directory;

    private static final Map<String, Map<String, Object>> REQUESTS = new HashMap<>();
    private static JsonNode merged;

    @BeforeAll
    static void mergeInTorch() throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        for (Merge merge : Merge.values()) {
            REQUESTS.put(merge + " bits", request(merge, true));
            REQUESTS.put(merge + " floats", request(merge, false));
        }
        Path input = directory.resolve("requests.json");
        JSON.writeValue(input.toFile(), Map.of("shapes", SHAPES, "requests", REQUESTS));
        Path output = directory.resolve("merged.json");
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of("src/test/python/merge_requests.py", input.toString(), output.toString()));
        ProcessBuilder python = new ProcessBuilder(command).redirectErrorStream(true);
        python.environment().put("PYTHONPATH", "src/main/python");
        ChildProcess child = ChildProcess.run(python);
        assertThat(child.code()).as(child.stdout()).isZero();
        merged = JSON.readTree(output.toFile());
    }

    private static Map<String, Object> request(Merge merge, boolean sendsBits) {
        LoopVector vector = started(sendsBits, directory);
        return request(merge, vector);
    }

    private static LoopVector started(boolean sendsBits, Path folder) {
        LocalStepPlan plan = new LocalStepPlan(
                LocalStepPlan.AUTO, 1, true, 1, SliceLayout.equal(1, 2), ServerRule.SPLIT, Senders.ALL);
        LoopVector vector = new LoopVector(DIMENSION, Precision.FLOAT32, plan, plan.fragments(DIMENSION, null), folder)
                .sendingBits(sendsBits);
        next(vector);
        return vector;
    }

    private static Map<String, Object> next(LoopVector vector) {
        Ranges z = Ranges.of(new double[DIMENSION]);
        Map<String, Object> request = vector.prepare(0, Parameters.of(z), z);
        vector.onRequestSent(CompletableFuture.completedFuture(null));
        return request;
    }

    private static Map<String, Object> request(Merge merge, LoopVector vector) {
        Random random = new Random(merge.ordinal());
        for (int offset = 0; offset < DIMENSION; offset += RANGE) {
            StateVector z = StateVector.packedZeros(RANGE);
            for (Message each : merge.messages) {
                Payload payload = encoded(each, Span.all(RANGE).shifted(offset), random);
                if (each.rate == 1) {
                    vector.beforeChange(offset, z, payload.span(), payload);
                } else {
                    vector.beforeAdding(offset, z, payload, each.rate);
                }
            }
        }
        return next(vector);
    }

    private static Payload encoded(Message message, Span range, Random random) {
        Span part = message.span.and(range);
        Compressor inner = message.bits == Float.SIZE
                ? new Identity()
                : message.bits < 0
                        ? new LowRankSigns(TILING.within(range.inModel(0)), new BlockSigns(-message.bits, true))
                        : new BlockSigns(message.bits, true);
        double[] x = new double[RANGE];
        Arrays.setAll(x, j -> switch (message.values) {
            case NORMAL -> random.nextGaussian();
            case ROUGH ->
                j / 600 == 2 || j > 2000 && j % 7 == 0
                        ? 0
                        : random.nextGaussian() * (random.nextInt(500) == 0 ? 3e5 : 1) / (j / 300 % 3 * 1e3 + 1);
            case ZEROS -> 0;
            case RANK_ONE -> j == 70 ? 49 : 0;
        });
        return new FragmentCompressor(round -> part.isEmpty() ? part : part.shifted(-range.from()), round -> inner)
                .encoder(RANGE, Wire.FLOAT32)
                .encode(x, DRAW);
    }

    private static double[] numbers(Merge merge, String way, String field) {
        return JSON.convertValue(merged.get(merge + " " + way).get(field), double[].class);
    }

    private static int entriesAsFloats(Merge merge) {
        return ((List<?>) REQUESTS.get(merge + " bits").get("changed"))
                .stream()
                        .mapToInt(each -> (int) (((long[]) each)[1] - ((long[]) each)[0]))
                        .sum();
    }

    @ParameterizedTest
    @EnumSource(names = "LOW_RANK", mode = EnumSource.Mode.EXCLUDE)
    void signsGiveTheBitsOfTheFloats(Merge merge) {
        for (String model : List.of("float32", "bfloat16", "scattered")) {
            double[] expected = numbers(merge, "floats", model);
            assertThat(Arrays.stream(expected)).anyMatch(each -> each != 0);
            assertThat(numbers(merge, "bits", model)).as(model).isEqualTo(expected);
        }
    }

    @Test
    void aPartOfLowRankDiffersOnlyInItsLastBits() {
        for (String model : List.of("float32", "scattered")) {
            assertThat(numbers(Merge.LOW_RANK, "bits", model))
                    .containsExactly(numbers(Merge.LOW_RANK, "floats", model), within(2e-6));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCheckOfTheResidualSeesTheMerge(Merge merge) {
        double[] expected = numbers(merge, "floats", "sample");
        double[] sample = numbers(merge, "bits", "sample");
        for (int j = 0; j < expected.length; j++) {
            assertThat(sample[j]).isCloseTo(expected[j], within(2e-6 + 1e-5 * Math.abs(expected[j])));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SIGNS", "ROUGH", "UPLINK_OF_ZEROS", "TWO_BITS", "SLOW_UPLINK", "SLOW_UPLINK_OF_TWO_BITS"})
    void atMostOneByteTravelsForEachEntry(Merge merge) {
        assertThat(merged.get(merge + " floats").get("uploaded").intValue()).isEqualTo(4 * FRAGMENT.length());
        assertThat(merged.get(merge + " bits").get("uploaded").intValue()).isBetween(1, FRAGMENT.length());
    }

    @ParameterizedTest
    @EnumSource
    void onlyUncompressedRangesAndLongOutagesTravelAsFloats(Merge merge) {
        assertThat(entriesAsFloats(merge))
                .isEqualTo(
                        switch (merge) {
                            case PARTLY_UNCOMPRESSED -> RANGE - FRAGMENT.from();
                            case LONG_OUTAGE -> FRAGMENT.length();
                            default -> 0;
                        });
    }

    @Test
    void bitsAreSentOnceAndLeaveNoFile(@TempDir Path folder) throws IOException {
        LoopVector vector = started(true, folder);

        JsonNode first = JSON.valueToTree(request(Merge.SIGNS, vector));
        JsonNode second = JSON.valueToTree(next(vector));
        vector.discard();

        assertThat(first.at("/bits/batches")).hasSize(1);
        assertThat(second.at("/bits/batches")).isEmpty();
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).isEmpty();
        }
    }
}
