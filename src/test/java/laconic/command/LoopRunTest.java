package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole runs of Python scripts that have their own training loop. */
class LoopRunTest {

    private static final String MODEL = """
            import os, signal, sys
            import torch
            from torch.utils.data import DataLoader, TensorDataset

            torch.manual_seed(1)
            inputs = torch.randn(80, 6)
            data = TensorDataset(inputs, inputs.sum(1, keepdim=True))
            model = torch.nn.Linear(6, 1)
            optimizer = torch.optim.SGD(model.parameters(), 0.1, momentum=0.5)

            def train(batches):
                for inputs, targets in batches:
                    torch.nn.functional.mse_loss(model(inputs), targets).backward()
                    optimizer.step()
                    optimizer.zero_grad()

            def evaluate():
                with torch.no_grad():
                    return {"loss": torch.nn.functional.mse_loss(model(inputs), data.tensors[1]).item()}
            """;

    private static final String LOOP = MODEL + """

            import laconic

            for epoch in range(3):
                train(laconic.steps(model, DataLoader(data, 4), evaluate=evaluate, state={"optimizer": optimizer}))
            print(sys.argv[1], evaluate()["loss"])
            """;

    /** Two workers with ten batches each, whose models meet after every five: 30 steps are six rounds. */
    private static final String TEXT = """
            workers = 2
            problem { type = process, script = train.py, arguments = ["$RANK"], split = contiguous }
            method { type = sgd }
            local.steps = 5
            evaluate.every = 2
            """;

    @TempDir
    private Path directory;

    private Path run;

    @BeforeEach
    void needsTorch() throws InterruptedException {
        PythonScripts.assumePython("torch");
        run = directory.resolve("run");
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(PythonScripts.running(directory)).isEmpty();
    }

    private Cli run(String script, String text) throws IOException {
        Files.writeString(directory.resolve("train.py"), script);
        return Cli.run("run", Files.writeString(directory.resolve("mine.conf"), text), "--out", run);
    }

    private JsonNode summary() throws IOException {
        return new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    }

    @Test
    void isPlainPyTorchWithAveragedModels() throws Exception {
        Cli ran = run(LOOP, TEXT);

        assertThat(ran.code()).as(ran.err()).isZero();
        double loss = summary().get("loss").asDouble();
        assertThat(loss).isCloseTo(averaged(), within(1e-6)).isLessThan(0.1);
        assertThat(summary().get("round").asInt()).isEqualTo(6);
        for (int worker = 0; worker < 2; worker++) { // What the scripts do after the loop is over, too.
            String[] outputLines = Files.readString(run.resolve(worker == 0 ? "script.txt" : "script-1.txt"))
                    .trim()
                    .split(" ");
            assertThat(outputLines[0]).isEqualTo("" + worker);
            assertThat(Double.parseDouble(outputLines[1])).isCloseTo(loss, within(1e-6));
        }
    }

    @Test
    @Tag("long")
    void aFinishedLoopGoesOnFromItsLastStepAndARefusalChangesNoResult() throws Exception {
        String script = MODEL + """
                import laconic

                with laconic.sync(model, optimizer, evaluate=evaluate) as run:
                    for epoch in run.epochs(3):
                        train(run.shard(DataLoader(data, 4)))
                """;
        assertThat(run(script.replace("epochs(3)", "epochs(2)"), TEXT + "evaluate.every = 3\n")
                        .code())
                .isZero();
        Map<Path, String> before = contents();
        before.keySet().removeIf(file -> file.getFileName().toString().matches("(log|script.*)\\.txt"));

        Files.writeString(
                directory.resolve("train.py"), script.replace("randn(80, 6)", "randn(80, 6) + int(sys.argv[1])"));
        Cli refused = Cli.run("resume", run);
        assertThat(refused.code()).as(refused.err()).isEqualTo(2);
        assertThat(refused.err()).containsPattern("laconic: train.py: .*row").doesNotContain("failed");
        assertThat(before.keySet()).allMatch(file -> bytes(file).equals(before.get(file)));

        Files.writeString(directory.resolve("train.py"), script);
        Cli resumed = Cli.run("resume", run);
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out()).contains("The run goes on from step 20, in round 4.", "bit of updates");
        assertThat(summary().get("loss").asDouble()).isCloseTo(averaged(), within(1e-6));
    }

    /** There is no state to resume from, and the recorded rows stay. */
    @Test
    @Tag("long")
    void aLoopThatIsOverAndKeepsNoStateGetsNoMoreRounds() throws IOException {
        assertThat(run(LOOP, TEXT + "keep.state = false\n").code()).isZero();
        Map<Path, String> before = contents();

        for (Cli resumed : List.of(Cli.run("resume", run), Cli.run("resume", run, "--set", "stop.rounds=100"))) {
            assertThat(resumed.code()).isEqualTo(2);
            assertThat(resumed.err())
                    .contains("has no checkpoint: its scripts have ended; ")
                    .doesNotContain("--set");
        }
        assertThat(contents()).isEqualTo(before);
    }

    /** The corrected script draws another initial model, which must not matter. */
    @Test
    @Tag("long")
    void aCorrectedScriptContinuesAFailedRunAndAnotherModelIsRefused() throws Exception {
        String mistake =
                "optimizer.step()\n        assert (steps := globals().get('steps', 0) + 1) < 23; globals()['steps'] = steps";
        Cli failed = run(LOOP.replace("optimizer.step()", mistake), TEXT + "durability.every = 2\n");
        assertThat(failed.code()).as(failed.err()).isEqualTo(1);
        // A slow round gets a checkpoint too, and the interval of two rounds then counts from there.
        int round = failed.err().contains("after round 3") ? 3 : 4;
        assertThat(failed.err()).contains("laconic resume " + run + " continues the run after round " + round);
        assertThat(run.resolve("report.html")).content().contains("Rounds at the last evaluation");

        Files.writeString(directory.resolve("train.py"), LOOP.replace("Linear(6, 1)", "Linear(6, 2)"));
        Cli refused = Cli.run("resume", run);
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("has weight 1x6, but the script here has weight 2x6");

        Files.writeString(directory.resolve("train.py"), LOOP.replace("model = ", "torch.rand(1); model = "));
        Cli resumed = Cli.run("resume", run);
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.err()).contains("The script has changed");
        assertThat(resumed.out()).contains("The run goes on from step " + 5 * round + ", in round " + round + ".");
        assertThat(summary().get("loss").asDouble()).isCloseTo(averaged(), within(1e-6));
    }

    /** One that the rounds have ended has its optimizers and its places in the data, also after an attempt that failed. */
    @Test
    @Tag("long")
    void aLoopThatIsNotOverGetsMoreRounds() throws Exception {
        assertThat(run(LOOP, TEXT + "stop.rounds = 3\n").code()).isZero();

        String broken = LOOP.replace("optimizer.step()", "raise ValueError('no such row')");
        Files.writeString(directory.resolve("train.py"), broken);
        assertThat(Cli.run("resume", run, "--set", "stop.rounds=100").err())
                .contains("laconic: the run failed; laconic resume " + run + " continues the run after round 3");
        Files.writeString(directory.resolve("train.py"), LOOP);
        Cli resumed = Cli.run("resume", run);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.err())
                .as("the broken script has never trained")
                .doesNotContain("warning: ")
                .contains("1 warning from earlier in this run");
        assertThat(summary().get("round").asInt()).isEqualTo(6);
        assertThat(summary().get("loss").asDouble()).isCloseTo(averaged(), within(1e-6));
        try (Stream<Path> files = Files.list(run)) {
            assertThat(files.map(each -> each.getFileName().toString()))
                    .contains("end")
                    .noneMatch(name -> name.startsWith("worker-"));
        }
    }

    /** The round under way is saved, and the end is that of a run that nobody interrupted. */
    @Test
    @Tag("long")
    void anInterruptedLoopContinuesAsIfNothingHadHappened() throws Exception {
        String script = LOOP.replace("DataLoader(data, 4)", "DataLoader(data, 4, shuffle=True)")
                .replace("range(3)", "range(50)")
                .replace("        optimizer.step()\n", """
                                optimizer.step()
                                if epoch == 3 and os.environ["RANK"] == "0" and os.path.exists("interrupt"):
                                    os.kill(int(open("interrupt").read()), signal.SIGTERM)
                                    os.remove("interrupt")
                        """);
        assertThat(run(script, TEXT).code()).isZero();
        Path whole = Files.move(run, directory.resolve("whole"));
        Process process = new ProcessBuilder(ChildProcess.laconic("run", directory.resolve("mine.conf"), "--out", run))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        Files.writeString(directory.resolve("interrupt"), Long.toString(process.pid()));
        try (BufferedReader err = process.errorReader()) {
            assertThat(err.lines().toList())
                    .last()
                    .asString()
                    .matches("laconic: interrupted; laconic resume " + run + " continues the run after round [1-9].*");
        } finally {
            process.destroyForcibly().waitFor();
        }

        Cli resumed = Cli.run("resume", run);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.err()).doesNotContain("warning");
        assertThat(run.resolve("model.safetensors")).hasSameBinaryContentAs(whole.resolve("model.safetensors"));
        assertThat(summary().get("round").asInt()).isEqualTo(100);
    }

    private Map<Path, String> contents() throws IOException {
        try (Stream<Path> files = Files.walk(run)) {
            return files.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(Function.identity(), LoopRunTest::bytes));
        }
    }

    private static String bytes(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A finished loop ends the run at its current round, in every slice. */
    @Test
    @Tag("long")
    void slicesEndWithTheLoop() throws Exception {
        Cli ran = run(LOOP, TEXT + "slices = 2, stop.rounds = 100, evaluate.every = 4\n");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(summary().get("round").asInt()).isEqualTo(6);
        assertThat(summary().get("loss").asDouble()).isCloseTo(averaged(), within(1e-6));
    }

    /** The same in one process, without Laconic. */
    private double averaged() throws Exception {
        String script = MODEL + """

                from copy import deepcopy
                models = [model, deepcopy(model)]
                optimizers = [torch.optim.SGD(each.parameters(), 0.1, momentum=0.5) for each in models]
                for first in [0, 5] * 3:
                    for k in range(2):
                        model, optimizer = models[k], optimizers[k]
                        train([data[40 * k + 4 * step : 40 * k + 4 * step + 4] for step in range(first, first + 5)])
                    with torch.no_grad():
                        for p, q in zip(models[0].parameters(), models[1].parameters()):
                            p.copy_((p + q) / 2)
                            q.copy_(p)
                print(evaluate()["loss"])
                """;
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of("-c", script));
        Process python = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return Double.parseDouble(new String(python.getInputStream().readAllBytes()).trim());
    }

    @Test
    @Tag("long")
    void aProcessThatIsKilledContinuesWithItsOptimizer() throws Exception {
        String killed = LOOP.replace("import laconic\n", """
                import laconic
                import laconic._recovery.checkpoint
                laconic._recovery.checkpoint.EVERY_SECONDS = 0
                laconic._recovery.checkpoint.COST = 0
                """).replace("        optimizer.step()\n", """
                        optimizer.step()
                        if os.environ["RANK"] == "1" and inputs is not None and not os.path.exists("killed"):
                            laconic._loop.loop.current.recovery.saves.files.wait()  # A thread writes the state.
                            if os.path.exists(os.environ["LACONIC_LOOP_STATE"]):
                                open("killed", "x")
                                os.kill(os.getpid(), signal.SIGKILL)
                """);

        Cli ran = run(killed, TEXT);

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(directory.resolve("killed")).exists();
        assertThat(ran.out()).contains("Worker 1 starts its script again in round ");
        assertThat(summary().get("loss").asDouble()).isCloseTo(averaged(), within(1e-6));
    }

    @Test
    @Tag("long")
    void itsMistakesAreReported() throws IOException {
        assertThat(run(LOOP, TEXT.replace("local.steps = 5", "method.step = 0.1"))
                        .err())
                .contains("needs local.steps in the experiment, such as local.steps = 16");
        assertThat(run("import torch; torch.distributed.init_process_group('gloo') # steps(", TEXT)
                        .err())
                .contains("leave out init_process_group, whose place Laconic takes");
        assertThat(run(LOOP.replace("optimizer.step()", "raise ValueError('no such row')"), TEXT)
                        .out())
                .contains("ValueError: no such row");
    }
}
