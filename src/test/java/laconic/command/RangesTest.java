package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.Seeds;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.host.InjectedFaults;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.GlobalSnapshot;
import laconic.node.Report;
import laconic.simulator.Simulation;
import laconic.store.Checkpoint;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that processing a model in coordinate ranges gives the whole model's result, on every host and under faults. {@code -Dseeds=} runs
 * more.
 */
class RangesTest {

    private static final int SEEDS = Seeds.of(12);

    /** 28 coordinates: five ranges of 5, and one of 3. */
    private static final String TEXT = """
            workers = 4
            problem { type = softmax, data { type = synthetic, rows = 100, features = 6, classes = 4 }, batch = 5 }
            method { type = gd, step = 0.1 }
            evaluate.every = 7, stop.rounds = 40, optimum = none
            """;

    private static final String TOP_K =
            "method={ type = double-squeeze, step = 0.1, up { type = top-k, ratio = 0.4 }, down { type = top-k, ratio = 0.4 } }";

    @TempDir
    private Path directory;

    private static Trial trial(List<String> overrides, String... more) {
        List<String> all = new ArrayList<>(overrides);
        all.addAll(List.of(more));
        return Trial.of(Experiment.parse(TEXT, "ranges", Path.of(""), all));
    }

    private static Report.Finished end(List<Report> reports) {
        Report.Finished end = (Report.Finished) reports.get(reports.size() - 1);
        assertThat(end.outcome()).as(end.reason()).isEqualTo(Report.Outcome.STOPPED);
        return end;
    }

    private static Report.Finished simulated(Trial trial) {
        List<Report> reports = new ArrayList<>();
        Simulation.of(trial).run(trial, reports::add);
        return end(reports);
    }

    static Stream<String> methods() {
        return SlicesTest.methods();
    }

    private static List<String> uncompressed(String method) {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        for (String way : List.of("up", "down")) {
            if (overrides.stream().anyMatch(each -> each.matches(".*[ ,]" + way + " \\{.*"))) {
                overrides.add("method." + way + "={ type = identity }");
            }
        }
        overrides.add("method.step=0.1");
        return overrides;
    }

    /** Messages round to float32, so residuals and memories are not zero. */
    @ParameterizedTest
    @MethodSource("methods")
    void equalTheWholeModelWithoutCompression(String method) {
        Report.Finished whole = simulated(trial(uncompressed(method)));
        Report.Finished ranged = simulated(trial(uncompressed(method), "range=5"));

        assertThat(ranged.model()).containsExactly(whole.model());
        assertThat(ranged.digest()).isEqualTo(HexFormat.of().toHexDigits(Vectors.digest(whole.model())));
        assertThat(simulated(trial(uncompressed(method), "range=5", "slices=3")).model())
                .containsExactly(whole.model());
    }

    /** The whole run keeps its residuals twice. Ranges compute them again when an uplink has counted, and not when it was late. */
    @ParameterizedTest
    @ValueSource(strings = {"double-squeeze", "ef-sgd"})
    void equalBlocksOfTheSameSizeWhenUplinksAreLate(String method) {
        String both = method.equals("ef-sgd") ? "up TOP" : "up TOP, down TOP";
        String text = "method={ type = " + method + ", step = 0.1, momentum = 0.5, " + both + " }";
        List<String> late = List.of(
                "participation={ fraction = 0.75, quorum = 0.5, deadline = 30ms }",
                "network={ latency = 1ms }",
                "faults={ pause = [{ node = worker-1, at = 20ms, back = 200ms }] }");

        Report.Finished blocks =
                simulated(trial(late, text.replace("TOP", "{ type = top-k, ratio = 0.4, blocks = 5 }")));
        Report.Finished ranged =
                simulated(trial(late, text.replace("TOP", "{ type = top-k, ratio = 0.4 }"), "range=5"));

        assertThat(ranged.model()).containsExactly(blocks.model());
    }

    @Test
    void eachRangeHasItsOwnRandomChoices() {
        double[] x = simulated(trial(List.of(
                        "workers=1",
                        "method={ type = dcgd, step = 0.1, up { type = rand-k, ratio = 0.15 } }",
                        "range=7",
                        "stop.rounds=1")))
                .model();

        assertThat(IntStream.range(0, x.length)
                        .filter(j -> x[j] != 0)
                        .map(j -> j % 7)
                        .toArray())
                .hasSize(4)
                .matches(places -> Arrays.stream(places).distinct().count() > 1);
    }

    @ParameterizedTest
    @MethodSource("methods")
    void holdTheInvariantsUnderFaults(String method) throws IOException {
        Path file = Files.writeString(directory.resolve("e.conf"), TEXT + "range = 3");
        List<Object> words = new ArrayList<>(List.of("simulate", file, "--swarm", "--seeds", "1.." + SEEDS));
        Catalogue.exampleOverrides(method)
                .forEach(each -> words.addAll(List.of("--set", each.replaceAll("\\bk = [0-9]+", "ratio = 0.5"))));

        Cli ran = Cli.run(words.toArray());

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        assertThat(ran.out()).contains("0 violations");
    }

    /** The checkpoint has open transactions, and reads the nodes' own vectors. Its parts are large enough to stay in the file. */
    @ParameterizedTest
    @ValueSource(strings = {"range=150000", "range=150000, slices=2"})
    @Tag("long")
    void continueFromACheckpointWithTheSameBits(String keys) throws Exception {
        List<String> large = new ArrayList<>(List.of(keys.split(", ")));
        large.addAll(List.of(
                "workers=2",
                "problem={ type = mean-estimation, dimension = 700000 }",
                TOP_K,
                "evaluate.every=3",
                "stop.rounds=5",
                "durability.every=3"));
        Trial trial = trial(large);
        String expected = simulated(trial).digest();
        for (long from : new long[] {-1, 3}) {
            List<Report> reports = new ArrayList<>();
            try (Checkpoint checkpoint = Checkpoint.open(directory.resolve("checkpoint"), "test", 3)) {
                assertThat(checkpoint.newest().map(GlobalSnapshot::round).orElse(-1L))
                        .isEqualTo(from);
                // Each checkpoint is wanted, so none is left out for the time that it takes.
                Thread waiting = new Thread(() -> checkpoint.awaitNext(60));
                EmbeddedRun.run(
                        2,
                        trial.withSnapshots(),
                        List.of(),
                        report -> {
                            reports.add(report);
                            if (report instanceof Report.Evaluated evaluated
                                    && evaluated.row().round() == 3
                                    && from < 0) {
                                waiting.start();
                                Awaitility.await().until(checkpoint::isWanted);
                            }
                        },
                        checkpoint,
                        InjectedFaults.NONE);
            }
            assertThat(end(reports).digest()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "method={ type = marina, step = 0.1, up { type = rand-k, ratio = 0.5 } } | range = 5 contradicts method.type = marina",
                "method={ type = ef21, step = 0.1, up { type = top-k, k = 2 } } | counts coordinates of the whole vector, which ranges do not have; take ratio"
            })
    void refuseWhatNeedsTheWholeVector(String override, String sentence) {
        assertThatThrownBy(() -> trial(List.of(override, "range=5")))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining(sentence);
    }
}
