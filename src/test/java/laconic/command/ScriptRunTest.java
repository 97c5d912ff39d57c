package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import laconic.ChildProcess;
import laconic.Laconic;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.member.Members;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.job.setup.ClusterProgram;
import laconic.math.Vectors;
import laconic.node.GlobalSnapshot;
import laconic.node.Odds;
import laconic.node.Report;
import laconic.node.Row;
import laconic.process.Scripts;
import laconic.script.process.PythonScripts;
import laconic.simulator.Network;
import laconic.simulator.Simulator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a user's script trains a bit-identical model on every host and despite kills, and leaves no process behind. */
class ScriptRunTest {

    /** Least squares. In the midst of the run it kills the JVM that asks it, once, where a file {@code kill} says so. */
    private static final String SCRIPT = """
            import os, signal, sys
            import numpy as np
            import laconic

            random = np.random.RandomState(1)
            inputs = random.randn(80, 6)
            targets = inputs @ random.randn(6)
            asked = 0

            def gradient(x, inputs, targets):
                global asked
                asked += 1
                if asked == 150 and os.path.exists(sys.path[0] + "/kill"):
                    os.remove(sys.path[0] + "/kill")
                    os.kill(os.getppid(), signal.SIGKILL)
                errors = inputs @ x - targets
                return errors @ errors / 2 / len(errors), inputs.T @ errors / len(errors)

            laconic.serve(gradient=gradient, start=np.ones(6), train=(inputs, targets), batch_size=4)
            """;

    private static final String MODULE = """
            import torch
            import laconic

            torch.manual_seed(1)
            inputs = torch.randn(80, 6)
            model = torch.nn.Linear(6, 1)
            data = torch.utils.data.TensorDataset(inputs, inputs.sum(1, keepdim=True))
            laconic.serve(model, torch.nn.functional.mse_loss, train=torch.utils.data.DataLoader(data, batch_size=4),
                          optimizer=torch.optim.AdamW(model.parameters(), lr=0.01))
            """;

    private static final String TEXT = """
            workers = 4
            problem { type = process, script = train.py }
            method { type = double-squeeze, step = 0.1, up { type = top-k, k = 2 }, down { type = top-k, k = 2 } }
            evaluate { every = 10 }
            durability { every = 10 }
            stop { rounds = 40 }
            """;

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void write() throws Exception {
        PythonScripts.assumePython("numpy");
        Files.writeString(directory.resolve("train.py"), SCRIPT);
        file = Files.writeString(directory.resolve("mine.conf"), TEXT);
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(PythonScripts.running(directory)).isEmpty();
    }

    private String simulated() {
        return Laconic.simulate(Experiment.read(file, List.of())).digest();
    }

    private static String digest(Path run) throws IOException {
        return new ObjectMapper()
                .readTree(run.resolve("summary.json").toFile())
                .get("digest")
                .asText();
    }

    /** One process serves a simulated run, a run on actors, and a run resumed from a snapshot. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "method.step=0.1",
                "participation.fraction=0.5",
                "method={ type = choco-sgd, step = 0.05, consensus-step = 0.2, gossip { type = top-k, k = 2 } }",
            })
    void endsWithTheSameBits(String setting) throws Exception {
        check(setting);
    }

    /** All slices of a worker wait for one answer of the script. */
    @Test
    void slicesEndWithTheSameBits() throws Exception {
        check("slices=3", "method={ type = ef21, step = 0.1, up { type = top-k, ratio = 0.5 } }");
    }

    /** The optimiser's moments are part of a worker's state and are restored. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"method={ type = sgd, step = 1 }", "participation.fraction=0.5"})
    void localStepsEndWithTheSameBits(String setting) throws Exception {
        PythonScripts.assumePython("torch");
        Files.writeString(directory.resolve("train.py"), MODULE);
        check("local.steps=3", setting);
    }

    private void check(String... settings) throws Exception {
        try (Trial trial = Trial.of(Experiment.read(file, List.of(settings)))) {
            List<GlobalSnapshot> snapshots = new ArrayList<>();
            List<Report> whole = new ArrayList<>();
            simulator(trial, whole).onSnapshot(snapshots::add).run();
            List<Report> resumed = new ArrayList<>();
            simulator(trial, resumed).from(snapshots.get(snapshots.size() / 2)).run();
            List<Report> onActors = new ArrayList<>();
            EmbeddedRun.run(trial.n(), trial, onActors::add);

            assertThat(end(whole)).startsWith("rounds ");
            assertThat(end(resumed)).isEqualTo(end(whole));
            assertThat(end(onActors)).isEqualTo(end(whole));
        }
    }

    private static Simulator simulator(Trial trial, List<Report> reports) {
        Network network = new Network(3_000_000, 1e6, 2e6, 1_000_000, 0.3, 9, Odds.NONE);
        return network.simulator(
                trial.n(), List.of(), 1, trial.withCheckpoints().retryingAfter(10_000_000_000L), reports::add);
    }

    private static String end(List<Report> reports) {
        Report.Finished finished = (Report.Finished) reports.get(reports.size() - 1);
        return finished.reason() + " " + Long.toHexString(Vectors.digest(finished.model()));
    }

    /** Peers keep training while one evaluates the model: simulated, resumed from a snapshot, and on actors. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "method={ type = choco-sgd, step = 0.05, consensus-step = 0.2, gossip { type = top-k, k = 2 } }",
                "method={ type = d-psgd, step = 0.05 }",
            })
    void peersNeedNoGlobalRound(String method) throws Exception {
        try (Trial trial = Trial.of(Experiment.read(file, List.of(method, "mode.type=asynchronous")))) {
            List<GlobalSnapshot> snapshots = new ArrayList<>();
            List<Report> whole = new ArrayList<>();
            simulator(trial, whole).onSnapshot(snapshots::add).run();
            List<Report> again = new ArrayList<>();
            simulator(trial, again).run();
            List<Report> resumed = new ArrayList<>();
            simulator(trial, resumed).from(snapshots.get(snapshots.size() / 2)).run();
            List<Report> onActors = new ArrayList<>();
            EmbeddedRun.run(trial.n(), trial, onActors::add);

            assertThat(end(again)).isEqualTo(end(whole));
            double start = rows(whole).get(0).loss();
            for (List<Report> each : List.of(whole, resumed, onActors)) {
                assertThat(end(each)).startsWith("rounds ");
                Row last = rows(each).get(rows(each).size() - 1);
                assertThat(last.round()).isEqualTo(40);
                assertThat(last.loss()).isLessThan(start / 2);
                assertThat(last.get("peers_loss")).isPositive();
                assertThat(each).anyMatch(report -> report instanceof Report.ModelFile model && model.round() == 40);
            }
        }
    }

    private static List<Row> rows(List<Report> reports) {
        return reports.stream()
                .filter(report -> report instanceof Report.Evaluated)
                .map(report -> ((Report.Evaluated) report).row())
                .toList();
    }

    /** All peers have one model, so what is said of their own in a round was said of the mean one in the round before. */
    @Test
    void rowsSayWhatThePeersOwnModelsAreLike() {
        List<String> settings = List.of(
                "method={ type = all-reduce, step = 0.1 }",
                "topology.type=complete",
                "evaluate.every=1",
                "stop.rounds=3");
        List<Row> rows = Laconic.simulate(Experiment.read(file, settings)).rows();

        for (int round = 1; round <= 3; round++) {
            assertThat(rows.get(round).get("peers_loss"))
                    .isCloseTo(rows.get(round - 1).loss(), within(1e-6));
            assertThat(rows.get(round).get("batch_loss")).isPositive();
        }
    }

    @Test
    void weightDecayIsThatOfTheWholeModel() throws IOException {
        Laconic.Result decayed = Laconic.simulate(Experiment.read(file, List.of("problem.weight-decay=0.1")));
        Files.writeString(
                directory.resolve("train.py"),
                SCRIPT.replace("errors / len(errors)\n", "errors / len(errors) + x / 10\n"));
        Laconic.Result own = Laconic.simulate(Experiment.read(file, List.of()));

        assertThat(decayed.model()).usingComparatorWithPrecision(1e-5).containsExactly(own.model());
    }

    /** Then one step of all is that of a single worker with all rows, whoever has how many. */
    @Test
    void weightsByRowsMakeTheMeanOfAllRows() throws IOException {
        Files.writeString(directory.resolve("train.py"), SCRIPT.replace("batch_size=4", "batch_size=80"));
        List<String> settings = List.of("method={ type = sgd, step = 0.1 }", "stop.rounds=3");
        List<String> shared = new ArrayList<>(settings);
        shared.addAll(List.of("workers=3", "problem.weights=rows"));
        List<String> alone = new ArrayList<>(settings);
        alone.add("workers=1");

        assertThat(Laconic.simulate(Experiment.read(file, shared)).model())
                .usingComparatorWithPrecision(1e-6)
                .containsExactly(Laconic.simulate(Experiment.read(file, alone)).model());
    }

    @Test
    void aProcessThatIsKilledAgainAndAgainChangesNothing() throws InterruptedException {
        List<Long> killed = new ArrayList<>();
        Laconic.Result result = Laconic.of(Experiment.read(file, List.of()))
                .watchedBy(report -> {
                    if (report instanceof Report.RoundClosed closed && closed.round() % 12 == 11) {
                        PythonScripts.running(directory).forEach(ProcessHandle::destroyForcibly);
                        killed.add(closed.round());
                    }
                })
                .run();

        assertThat(killed).containsExactly(11L, 23L, 35L);
        assertThat(result.digest()).isEqualTo(simulated());
    }

    @Tag("long")
    @Test
    void aRunWhoseJvmWasKilledContinues() throws Exception {
        Files.createFile(directory.resolve("kill"));
        Path run = directory.resolve("run");
        Process jvm = new ProcessBuilder(ChildProcess.laconic("run", file, "--out", run, "--quiet"))
                .inheritIO()
                .start();
        assertThat(jvm.waitFor()).isEqualTo(128 + 9);
        await().atMost(Duration.ofMinutes(2)).untilAsserted(this::nothingIsLeft);

        Cli resumed = Cli.run("resume", run);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(digest(run)).isEqualTo(simulated());
    }

    /** The server and the client run no script, so a member must describe the model to them. */
    @Tag("long")
    @Test
    void aClusterEndsWithTheSameBits() throws Exception {
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            for (int k = 0; k < 2; k++) {
                members.worker(new ClusterProgram(true, false, Scripts.only("python3", directory)));
            }
            Path run = directory.resolve("run");

            Cli submitted = Cli.run("submit", file, "--cluster", members.seed(), "--members", 2, "--out", run);

            assertThat(submitted.code()).as(submitted.err()).isZero();
            assertThat(digest(run)).isEqualTo(simulated());
            await().atMost(Duration.ofMinutes(2)).untilAsserted(this::nothingIsLeft);
        } finally {
            members.stop();
        }
    }

    /** Which method pays on a link is foretold of a script's model, too, from the time of its gradients. */
    @Tag("long")
    @Test
    void isAdvisedOnALink() throws IOException {
        Cli ran = Cli.run(
                "advise", file.toString(), "--bandwidth", "10kbit", "--latency", "1ms", "--probe", "40", "--json");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.err()).contains("probing 5 of 5: mcm");
        assertThat(ran.out().lines())
                .hasSize(5)
                .allSatisfy(line -> assertThat(new ObjectMapper()
                                .readTree(line)
                                .get("gradient_s")
                                .asDouble())
                        .isPositive());
    }
}
