package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.Seeds;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.member.Members;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.experiment.Entry;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.setup.ClusterProgram;
import laconic.math.Vectors;
import laconic.node.Column;
import laconic.node.LateGradients;
import laconic.node.Report;
import laconic.node.Row;
import laconic.simulator.Simulation;
import laconic.simulator.check.Invariants;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a server sharded into slices computes what one server does, on every host and under faults. {@code -Dseeds=} runs more. */
class SlicesTest {

    private static final int SEEDS = Integer.getInteger("seeds", 5);
    private static final int SWARM_SEEDS = Seeds.of(20);

    private static final String TEXT = """
            workers = 5
            problem { type = softmax, data { type = synthetic, rows = 100, features = 6, classes = 4 }, batch = 5 }
            method { type = gd, step = 0.1 }
            evaluate { every = 7 }
            stop { rounds = 40 }
            optimum = none
            """;

    @TempDir
    private Path directory;

    private final List<Row> rows = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Report.Finished end;

    private final Consumer<Report> reports = report -> {
        if (report instanceof Report.Evaluated evaluated) {
            rows.add(evaluated.row());
        } else if (report instanceof Report.Script scriptReport) {
            warnings.add(scriptReport.event().text());
        } else if (report instanceof Report.Finished finished) {
            end = finished;
        }
    };

    private static Trial trial(String... overrides) {
        return Trial.of(Experiment.parse(TEXT, "slices", Path.of(""), List.of(overrides)));
    }

    private double[] simulated(Trial trial) {
        Simulation.of(trial).run(trial, reports);
        assertThat(end.outcome()).as(end.reason()).isEqualTo(Report.Outcome.STOPPED);
        return end.model();
    }

    private static boolean fits(String method) {
        try {
            List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
            overrides.add("slices=4");
            Experiment.parse(TEXT, "slices", Path.of(""), overrides);
            return true;
        } catch (BadInputException e) {
            assertThat(e).hasMessageContaining("slices");
            return false;
        }
    }

    static Stream<String> methods() {
        return Catalogue.entries(Catalogue.Section.METHODS).stream()
                .map(Entry::name)
                .filter(SlicesTest::fits);
    }

    /** Nothing is rounded on the way here: then only the order of sums over a whole vector could make a difference. */
    @ParameterizedTest
    @MethodSource("methods")
    void equalOneServerWithoutCompression(String method) {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.addAll(List.of("precision.wire=float64", "method.step=0.1", "seed=3"));
        for (String way : List.of("up", "down")) {
            if (overrides.stream().anyMatch(each -> each.matches(".*[ ,]" + way + " \\{.*"))) {
                overrides.add("method." + way + "={ type = identity }");
            }
        }
        double[] whole = simulated(trial(overrides.toArray(String[]::new)));
        overrides.add("slices=4");
        assertThat(simulated(trial(overrides.toArray(String[]::new)))).containsExactly(whole);
    }

    @Test
    void mostMethodsFit() {
        assertThat(methods())
                .contains("gd", "sgd", "ef-sgd", "ef21", "diana", "mcm", "double-squeeze")
                .doesNotContain("marina", "core", "ef21-muon", "choco-sgd");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ type = double-squeeze, step = 0.1, up.type = scaled-sign, down.type = scaled-sign }",
                "{ type = mcm, step = 0.1, up { type = qsgd, blocks = layers }, down { type = rand-k, ratio = 0.5 } }",
                "{ type = ef21, step = 0.1, up { type = top-k, ratio = 0.2 } }"
            })
    void simulatorAndActorsAgree(String method) throws Exception {
        String[] how = {"method=null", "method=" + method, "slices=3", "local={ steps = 2, step = 0.1 }"};
        double[] simulated = simulated(trial(how));
        List<Row> expected = List.copyOf(rows);
        rows.clear();
        Trial trial = trial(how);
        EmbeddedRun.run(trial.n(), trial, reports);
        assertThat(end.model()).containsExactly(simulated);
        assertThat(rows).hasSameSizeAs(expected);
        for (int k = 0; k < rows.size(); k++) {
            assertThat(List.of(
                            rows.get(k).round(),
                            rows.get(k).loss(),
                            rows.get(k).upBits(),
                            rows.get(k).downBits()))
                    .isEqualTo(List.of(
                            expected.get(k).round(),
                            expected.get(k).loss(),
                            expected.get(k).upBits(),
                            expected.get(k).downBits()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"slices = 3", "slice-shares = [0, 0, 1, 0, 0]"})
    void aClusterAgrees(String slices) throws Exception {
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            for (int k = 0; k < 3; k++) {
                members.worker(new ClusterProgram(true, false, null));
            }
            Path file = Files.writeString(directory.resolve("slices.conf"), TEXT + slices);
            for (String method :
                    List.of("{ type = mcm, step = 0.1 }", "{ type = ef-sgd, step = 0.1, up.type = scaled-sign }")) {
                Path run = directory.resolve("run" + method.length());
                Cli submitted = Cli.run(
                        "submit",
                        file,
                        "--cluster",
                        members.seed(),
                        "--members",
                        3,
                        "--out",
                        run,
                        "--set",
                        "method=" + method);
                assertThat(submitted.code()).as(submitted.err()).isZero();
                double[] model = simulated(trial(slices, "method=null", "method=" + method));
                assertThat(submitted.out()).contains(HexFormat.of().toHexDigits(Vectors.digest(model)));
            }
        } finally {
            members.stop();
        }
    }

    /** All slices of a worker wait for one gradient. */
    @ParameterizedTest
    @ValueSource(strings = {"gd", "mcm"})
    void gradientsThatComeLaterChangeNoBit(String method) {
        Trial trial =
                trial("slices=4", "method=null", "method={ type = " + method + ", step = 0.1 }", "network.latency=1ms");
        double[] atOnce = simulated(trial);
        Simulation.of(trial).run(trial, LateGradients.in(Simulation.of(trial).withRetryTimeout(trial)), reports);
        assertThat(end.model()).containsExactly(atOnce);
    }

    /** Whatever the network does, everybody counts in every round. */
    @ParameterizedTest
    @ValueSource(strings = {"ef21", "mcm", "double-squeeze"})
    void faultsChangeNoBit(String method) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
            overrides.addAll(List.of("slices=" + (2 + seed % 4), "seed=" + seed, "network.latency=5ms"));
            double[] calm = simulated(trial(overrides.toArray(String[]::new)));
            overrides.add(
                    "faults={ loss = 0.2, duplicate = 0.1, reorder = 0.2, corrupt = 0.05, partition = [{ at = 50ms, back = 900ms,"
                            + " nodes = [worker-1, worker-2] }], pause = [{ node = worker-0, at = 2s, back = 3s }] }");
            Trial trial = trial(overrides.toArray(String[]::new));
            Simulation simulation = Simulation.of(trial);
            Invariants invariants = new Invariants(
                    simulation.withRetryTimeout(trial), trial.experiment().faults());
            long injected = simulation.run(trial, invariants, report -> {
                invariants.accept(report);
                reports.accept(report);
            });
            assertThat(injected).isPositive();
            assertThat(invariants.violations(injected)).as("seed %d", seed).isEmpty();
            assertThat(end.model()).as("seed %d", seed).containsExactly(calm);
        }
    }

    @ParameterizedTest
    @MethodSource("methods")
    @Tag("long")
    void aSwarmOfFaultsViolatesNothing(String method) throws IOException {
        Path file = Files.writeString(directory.resolve("swarm.conf"), TEXT + "slices = 2");
        List<Object> words =
                new ArrayList<>(List.of("simulate", file, "--seeds", "1.." + SWARM_SEEDS, "--swarm", "--quiet"));
        Catalogue.exampleOverrides(method).forEach(each -> words.addAll(List.of("--set", each)));

        Cli ran = Cli.run(words.toArray());

        assertThat(ran.out()).as(ran.err()).startsWith(SWARM_SEEDS + " runs, 0 violations");
    }

    /** With this seed two workers return shortly before an evaluation. One of their slices has paused for it, and the other has not. */
    @Test
    void twoSlicesMoveAlthoughOnlyOneHasPausedForAnEvaluation() {
        Cli ran = Cli.run(
                "simulate",
                "cluster-config/faults/changing-fragments.conf",
                "--seeds",
                "814..814",
                "--swarm",
                "--quiet");

        assertThat(ran.out()).as(ran.err()).startsWith("1 run, 0 violations");
    }

    /** Gradient descent has no state but the model. So with the same workers in each round, slices compute what one server does. */
    @ParameterizedTest
    @ValueSource(strings = {"participation.fraction=0.4", "participation={ fraction = 0.6, sampling = fixed }"})
    void sampledWorkersGiveTheModelOfOneServer(String participation) {
        double[] whole = simulated(trial("precision.wire=float64", participation));
        assertThat(simulated(trial("precision.wire=float64", participation, "slices=3")))
                .containsExactly(whole);
    }

    private static Trial crashing(String crashes, String... more) {
        List<String> overrides = new ArrayList<>(
                List.of("slices=5", "network.compute=100ms", "durability.every=8", "faults.crash=[" + crashes + "]"));
        overrides.addAll(List.of(more));
        return trial(overrides.toArray(String[]::new));
    }

    @Test
    void aLostSliceGoesToAnotherWorkerAndReturns() {
        simulated(crashing("{ node = worker-2, at = 1.05s, back = 3s }"));

        assertThat(warnings).hasSize(2);
        assertThat(warnings.get(0))
                .startsWith(
                        "Slice 2 of the server was lost with worker 2. Worker 0 continues it in round 11, from its model of round 10.");
        assertThat(warnings.get(1)).startsWith("Slice 2 of the server returns to worker 2 in round 28.");
        assertThat(rows).extracting(Row::upBits).isSorted();
        assertThat(rows)
                .extracting(row -> row.count(Column.RESPONDERS))
                .contains(4L)
                .endsWith(5L);
        assertThat(end.absent()).isEmpty();
    }

    /** The rounds after the checkpoint are computed again, with the same mini-batches. */
    @Test
    void whenAllDieTheRunReturnsToTheirCheckpoint() {
        double[] calm = simulated(trial("slices=5", "precision.wire=float64"));
        String all = Stream.of("server", "worker-0", "worker-1", "worker-2", "worker-3", "worker-4")
                .map(node -> "{ node = " + node + ", at = 2.25s, back = 5s }")
                .collect(Collectors.joining(", "));

        assertThat(simulated(crashing(all, "precision.wire=float64"))).containsExactly(calm, within(1e-12));
        assertThat(warnings)
                .singleElement()
                .asString()
                .startsWith("All workers were lost. The run returns to their checkpoint of round 16");
    }

    /** A round takes 4 minutes, so the checkpoints come every third round, not every eighth. */
    @Test
    void aCheckpointIsWrittenAfterTenMinutes() {
        String all = Stream.of("server", "worker-0", "worker-1", "worker-2", "worker-3", "worker-4")
                .map(node -> "{ node = " + node + ", at = 30m, back = 31m }")
                .collect(Collectors.joining(", "));

        simulated(crashing(all, "network.compute=4m", "stop.rounds=10"));

        assertThat(warnings).singleElement().asString().contains("their checkpoint of round 6");
    }

    @Test
    void theFewestWorkersSufficeToReturnToACheckpoint() {
        String all = Stream.of("server", "worker-0", "worker-1")
                .map(node -> "{ node = " + node + ", at = 2.25s, back = 5s }")
                .collect(Collectors.joining(", "));
        String gone = Stream.of(2, 3, 4)
                .map(i -> ", { node = worker-" + i + ", at = 2.25s }")
                .collect(Collectors.joining());

        simulated(crashing(all + gone, "workers-min=2"));

        assertThat(warnings).singleElement().asString().contains("their checkpoint of round 16");
    }

    @Test
    void belowTheQuorumTheRunWaits() {
        String two = "{ node = worker-1, at = 0.25s, back = 60s }, { node = worker-3, at = 0.25s }";
        simulated(crashing(two, "participation.quorum=0.8"));

        assertThat(rows.get(1).get(Column.TIME_S)).isGreaterThan(60);
        assertThat(end.absent()).containsExactly(new Report.Absent(3, 3));
    }

    /** No worker can continue. */
    @Test
    void gradientThatIsNotFiniteEndsTheRun() {
        Trial trial = trial("slices=4", "method.step=1e200", "evaluate.every=40");
        Simulation.of(trial).run(trial, reports);
        assertThat(end.outcome()).isEqualTo(Report.Outcome.DIVERGED);
        assertThat(end.reason()).contains("in round ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "slices=6 | slices = 6 is more than workers = 5",
                "slices=1 | slices = 1 is not allowed",
                "method.type=marina | contradicts method.type = marina, which does not work coordinate by coordinate",
                "method={ type = ef21, up { type = top-k, k = 3 } } | method.up.k counts coordinates of the whole vector",
                "method={ type = ef21, up { type = power-sgd } } | method.up type = power-sgd needs the whole vector",
                "method={ type = ef21, up { type = natural, blocks = [10, 18] } } | method.up.blocks has sizes that cover",
                "mode.type=asynchronous | slices = 4 contradicts mode.type = asynchronous",
            })
    void whatDoesNotFitIsRefused(String override, String sentence) {
        assertThatThrownBy(() -> trial("slices=4", override))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining(sentence);
    }
}
