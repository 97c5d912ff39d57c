package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import laconic.math.ModelLayer;
import laconic.process.Script;
import laconic.script.channel.ProcessException;
import laconic.script.process.child.ChildProcesses;
import laconic.script.process.child.PythonPackage;
import laconic.script.vector.Parameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests failures of a script's process: each is recovered or reported in one sentence, and nothing is left behind. */
class ModelProcessTest {

    private static final ScriptSetup SETUP = new ScriptSetup(1, 2, ScriptSetup.Split.CONTIGUOUS, false);
    private static final float[] NONE = {};

    @TempDir
    private Path directory;

    @BeforeAll
    static void python() throws InterruptedException {
        PythonScripts.assumePython("numpy");
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(running()).isEmpty();
    }

    private List<ProcessHandle> running() {
        return PythonScripts.running(directory);
    }

    private ModelProcess start(String script, Duration timeout) throws IOException {
        return ModelProcess.start(PythonScripts.write(directory, script), SETUP, timeout);
    }

    private static List<Double> gradient(ModelProcess process, int worker, long round, float... x) {
        float[] into = new float[x.length];
        double loss = process.ask(new ScriptRequest.Gradient(worker, round), Parameters.of(x), NONE, into)
                .join()
                .get("loss");
        List<Double> answer = new ArrayList<>(List.of(loss));
        for (float each : into) {
            answer.add((double) each);
        }
        return answer;
    }

    private static float[] start(ModelDescription model) {
        float[] start = new float[(int) model.dimension()];
        model.start().values().read(0, start.length, start, 0);
        return start;
    }

    private static String sentence(CompletableFuture<?> failing) {
        Throwable thrown = catchThrowable(failing::join);
        assertThat(thrown).isInstanceOf(CompletionException.class).hasCauseInstanceOf(ProcessException.class);
        return thrown.getCause().getMessage();
    }

    @Test
    void aProcessSaysWhatItsModelIs() throws IOException {
        try (ModelProcess process = start(PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            ModelDescription model = process.begun().join();
            assertThat(start(model)).containsExactly(0, 0.125f, 0.25f, 0.375f);
            assertThat(model.layers()).containsExactly(new ModelLayer("x", 0, 1, 4));
            assertThat(model.rows()).containsExactly(500, 500);
            assertThat(model.test()).isZero();
            Map<String, Double> evaluation = process.ask(
                            new ScriptRequest.Evaluate(ScriptRequest.Evaluate.Part.TRAIN, OptionalInt.of(1), 10),
                            model.start().values(),
                            NONE,
                            NONE)
                    .join();
            assertThat(evaluation).containsEntry("rows", 10.0).containsKey("loss");
        }
    }

    /** 1: killed, 2: stopped, 3: ended with exit code 0, 4: asleep; each by the first process that is asked. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void theNextProcessAnswersTheSame(int misfortune) throws IOException {
        try (ModelProcess process = start(PythonScripts.SERVING, Duration.ofSeconds(4))) {
            List<Double> answer = gradient(process, 1, 7, misfortune, 2, 3, 4);
            assertThat(directory.resolve("" + misfortune)).exists();
            assertThat(gradient(process, 1, 7, misfortune, 2, 3, 4)).isEqualTo(answer);
            assertThat(gradient(process, 0, 7, misfortune, 2, 3, 4)).isNotEqualTo(answer);
            assertThat(gradient(process, 1, 8, misfortune, 2, 3, 4)).isNotEqualTo(answer);
        }
    }

    @Test
    void aProcessThatDiesUnaskedIsReplacedWhenAsked() throws IOException {
        try (ModelProcess process = start(PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            List<Double> answer = gradient(process, 1, 7, 0, 2, 3, 4);
            assertThat(running()).hasSize(1).allMatch(ProcessHandle::destroyForcibly);
            assertThat(gradient(process, 1, 7, 0, 2, 3, 4)).isEqualTo(answer);
        }
    }

    @Test
    void aProcessThatRestsIsThereAgainWhenAsked() throws IOException {
        try (ModelProcess process = start(PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            List<Double> answer = gradient(process, 1, 7, 0, 2, 3, 4);
            process.suspend();
            await().atMost(Duration.ofMinutes(2)).untilAsserted(this::nothingIsLeft);
            assertThat(gradient(process, 1, 7, 0, 2, 3, 4)).isEqualTo(answer);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "11 | train.py: ValueError: no such row (train.py, line 21)",
                "12 | train.py: gradient must return arrays of the shapes of x, {'x': (4,)}, it returned {'x': (3,)}",
                "14 | train.py was killed by signal 9, 4 times in a row when asked for the"
                        + " gradient of worker 1 in round 7",
            })
    void aRequestFailsInOneSentenceAndTheNextIsAnswered(int misfortune, String sentence) throws IOException {
        try (ModelProcess process = start(PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            float[] x = {misfortune, 2, 3, 4};
            assertThat(sentence(process.ask(new ScriptRequest.Gradient(1, 7), Parameters.of(x), NONE, new float[4])))
                    .isEqualTo(sentence);
            assertThat(gradient(process, 1, 7, 0, 2, 3, 4)).hasSize(5);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "import no_such_thing | train.py ended with exit code 1:"
                        + " ModuleNotFoundError: No module named 'no_such_thing' for PYTHON; LACONIC_PYTHON can name another"
                        + " Python",
                "print('done') | train.py ended with exit code 0 and had not called laconic.sync,"
                        + " laconic.steps or laconic.serve: put its training loop into a block of"
                        + " laconic.sync(model, optimizer)",
                "import time; time.sleep(1000) | train.py did nothing for 3 s and had not called laconic.sync,"
                        + " laconic.steps or laconic.serve: put its training loop into a block of"
                        + " laconic.sync(model, optimizer)",
                "import laconic; laconic.serve(gradient=abs) | train.py: serve needs gradient=f, start=x0 and"
                        + " train=(inputs, targets)",
            })
    void aScriptThatDoesNotServeIsNamed(String script, String sentence) throws IOException {
        String expectedMessage = sentence.replace("PYTHON;", String.join(" ", PythonScripts.PYTHON) + ";");
        try (ModelProcess process = start(script, Duration.ofSeconds(3))) {
            assertThat(sentence(process.begun())).isEqualTo(expectedMessage);
            assertThat(sentence(process.ask(new ScriptRequest.Gradient(0, 0), Parameters.of(NONE), NONE, NONE)))
                    .isEqualTo(expectedMessage);
        }
    }

    @Test
    void aProcessThatIsKilledWhileItStartsIsStartedAgain() throws IOException {
        String killed = """
                import os, signal, sys
                with open(f"{sys.path[0]}/started", "a") as file:
                    print(file=file)
                if os.path.getsize(f"{sys.path[0]}/started") <= COUNT:
                    os.kill(os.getpid(), signal.SIGKILL)
                """;
        try (ModelProcess process = start(killed.replace("COUNT", "2") + PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            assertThat(start(process.begun().join())).containsExactly(0, 0.125f, 0.25f, 0.375f);
        }
        Files.delete(directory.resolve("started"));
        try (ModelProcess process = start(killed.replace("COUNT", "9") + PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            assertThat(sentence(process.begun()))
                    .isEqualTo("train.py was killed by signal 9 before it called laconic.sync,"
                            + " laconic.steps or laconic.serve");
        }
        assertThat(directory.resolve("started")).hasSize(4);
    }

    @Test
    void everyRequestIsUnderstood() throws IOException {
        try (ModelProcess process = start(PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            float[] x = {0, 2, 3, 4};
            for (ScriptRequest.Evaluate.Part part : ScriptRequest.Evaluate.Part.values()) {
                for (OptionalInt worker : List.of(OptionalInt.empty(), OptionalInt.of(1))) {
                    assertThat(process.ask(new ScriptRequest.Evaluate(part, worker, 10), Parameters.of(x), NONE, NONE)
                                    .join())
                            .containsEntry("rows", part == ScriptRequest.Evaluate.Part.TRAIN ? 10.0 : 0.0);
                }
            }
            Path file = directory.resolve("model.safetensors");
            assertThat(process.ask(new ScriptRequest.Export(file), Parameters.of(x), NONE, NONE)
                            .join())
                    .isEmpty();
            assertThat(file).exists();
            assertThat(sentence(process.ask(
                            new ScriptRequest.Steps(1, 7, 3, Map.of()), Parameters.of(x), NONE, new float[4])))
                    .isEqualTo("train.py: NotImplementedError: the reply to begin says so");
        }
    }

    /** What a program must do that has no package for its language: the lines and the file of package-info. */
    @Test
    void whoeverSpeaksTheProtocolServes() throws IOException {
        String script = """
                import json, os, socket
                channel = socket.socket(socket.AF_UNIX)
                channel.connect(os.environ["LACONIC_SOCKET"])
                lines = channel.makefile("rw")
                def say(**answer):
                    print(json.dumps(answer), file=lines, flush=True)
                with open(json.loads(lines.readline())["vectors"], "wb") as vectors:
                    vectors.write(bytes(4 * (2 + 2 + 1)))
                say(progress=True)
                say(dimension=2, layers=[{"name": "a", "shape": []}, {"name": "b", "shape": [1]}], rows=[1, 1], test=0,
                    state=1, digest="", software="none")
                for question in lines:
                    say(progress=True)
                    say(progress=True)
                    say(loss=float("nan"))
                """;
        try (ModelProcess process = start(script, ModelProcess.TIMEOUT)) {
            assertThat(process.begun().join().layers())
                    .containsExactly(new ModelLayer("a", 0, 1, 1), new ModelLayer("b", 1, 1, 1));
            float[] into = {1, 1};
            float[] state = {5};
            assertThat(process.ask(new ScriptRequest.Gradient(0, 0), Parameters.of(new float[2]), state, into)
                            .join())
                    .containsExactly(Map.entry("loss", Double.NaN));
            assertThat(into).containsExactly(0, 0);
            assertThat(state).containsExactly(5);
        }
    }

    @Test
    void aPythonThatIsNotThereIsNamed() throws IOException {
        Script script = PythonScripts.write(directory, PythonScripts.SERVING);
        Script wrong = new Script(List.of("no-python"), script.file(), List.of(), directory, Map.of(), script.output());
        try (ModelProcess process = ModelProcess.start(wrong, SETUP, ModelProcess.TIMEOUT)) {
            assertThat(sentence(process.begun()))
                    .startsWith("train.py cannot be started: Cannot run program \"no-python\"");
        }
    }

    @Test
    void dataThatOneProcessDrewAreNotMixedWithAnothers() throws IOException {
        String script = PythonScripts.SERVING.replace("train=(np.arange(1000),)", "train=(np.random.rand(1000),)");
        try (ModelProcess process = start(script, ModelProcess.TIMEOUT)) {
            assertThat(sentence(process.ask(
                            new ScriptRequest.Gradient(0, 0),
                            Parameters.of(new float[] {1, 0, 0, 0}),
                            NONE,
                            new float[4])))
                    .isEqualTo("train.py came with another model or other data than before: seed what draws them");
        }
    }

    @Test
    void whatAScriptPrintsDisturbsNothing() throws IOException {
        try (ModelProcess process = start(PythonScripts.SERVING, ModelProcess.TIMEOUT)) {
            assertThat(gradient(process, 0, 0, 15, 2, 3, 4)).hasSize(5);
            assertThat(Files.readString(directory.resolve("printed")))
                    .startsWith("a line\na line\n")
                    .endsWith("\n{}\n");
        }
    }

    @Test
    void whatNobodyKeepsIsDeletedAtTheEnd() throws IOException {
        Script outputScript = PythonScripts.write(
                directory,
                "import os\nopen('where', 'x').write(os.readlink('/proc/self/fd/1'))\n" + PythonScripts.SERVING);
        Script script = new Script(outputScript.python(), outputScript.file(), List.of(), directory, Map.of(), null);
        try (ModelProcess process = ModelProcess.start(script, SETUP, ModelProcess.TIMEOUT)) {
            process.begun().join();
            assertThat(Path.of(Files.readString(directory.resolve("where")))).exists();
        }
        assertThat(Path.of(Files.readString(directory.resolve("where")))).doesNotExist();
    }

    @Test
    void closingFailsWhatWaits() throws IOException {
        ModelProcess process = start(PythonScripts.SERVING, ModelProcess.TIMEOUT);
        process.begun().join();
        CompletableFuture<?> computing = process.ask(
                new ScriptRequest.Gradient(0, 0), Parameters.of(new float[] {16, 0, 0, 0}), NONE, new float[4]);
        CompletableFuture<?> waiting =
                process.ask(new ScriptRequest.Gradient(1, 0), Parameters.of(new float[4]), NONE, new float[4]);
        process.close();
        for (CompletableFuture<?> each : List.of(
                computing, waiting, process.ask(new ScriptRequest.Gradient(1, 0), Parameters.of(NONE), NONE, NONE))) {
            assertThat(sentence(each)).isEqualTo("train.py was ended before it had answered");
        }
    }

    /** As in a notebook, the process exists before the run and outlives it. The folder's path is too long for a socket address. */
    @ParameterizedTest
    @ValueSource(ints = {1, 200})
    void aProcessThatIsThereIsAttached(int length) throws IOException, InterruptedException {
        directory = Files.createDirectory(directory.resolve("a".repeat(length)));
        Path socket = directory.resolve("socket");
        String script = PythonScripts.SERVING.replace(
                "batch_size=3)", "batch_size=3, attach=sys.path[0] + '/socket')\nonce('went on')");
        Script notebook = PythonScripts.write(directory, script);
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.add(notebook.file().toString());
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("PYTHONPATH", PythonPackage.path().toString());
        Process running = builder.start();
        try (ModelProcess process = ModelProcess.attach(socket, SETUP, ModelProcess.TIMEOUT)) {
            assertThat(gradient(process, 1, 7, 0, 2, 3, 4)).hasSize(5);
        } finally {
            assertThat(running.waitFor()).isZero();
        }
        assertThat(directory.resolve("went on")).exists();
    }

    @Test
    void nobodyAtTheNamedSocketIsReported() throws IOException {
        Path socket = directory.resolve("socket");
        try (ModelProcess process = ModelProcess.attach(socket, SETUP, Duration.ofMillis(1))) {
            assertThat(sentence(process.begun()))
                    .isEqualTo("nobody waits at " + socket + ": start the script with LACONIC_ATTACH=" + socket
                            + " in its environment");
        }
    }

    /** In the midst of an answer, and while it loads its data. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                PythonScripts.SERVING,
                "import laconic, sys, time\nopen(sys.path[0] + '/busy', 'x')\ntime.sleep(1000)"
            })
    void aProcessEndsWithAKilledJvm(String script) throws IOException, InterruptedException {
        PythonScripts.write(directory, script);
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Killed.class.getName(),
                        directory.toString())
                .inheritIO()
                .start();
        await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(directory.resolve("busy")));
        jvm.destroyForcibly().waitFor();
        await().atMost(Duration.ofMinutes(2)).untilAsserted(this::nothingIsLeft);
    }

    /** Asks what is never answered. */
    static final class Killed {

        public static void main(String[] directory) throws IOException {
            Path folder = Path.of(directory[0]);
            Script script = PythonScripts.write(folder, Files.readString(folder.resolve("train.py")));
            ModelProcess process = ModelProcess.start(script, SETUP, ModelProcess.TIMEOUT);
            process.ask(new ScriptRequest.Gradient(0, 0), Parameters.of(new float[] {16, 0, 0, 0}), NONE, new float[4])
                    .join();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {(1L << 31) - 1, 1L << 31, 1L << 32})
    void aMessageOfTwoGibibytesIsRefused(long length) throws IOException {
        String script = """
                import os, socket
                channel = socket.socket(socket.AF_UNIX)
                channel.connect(os.environ["LACONIC_SOCKET"])
                channel.makefile().readline()
                channel.sendall(b'{"progress": true, "publish": "buffers", "round": 0, "bytes": %d}\\n')
                """.formatted(length);
        try (ModelProcess process = start(script, ModelProcess.TIMEOUT)) {
            assertThat(sentence(process.begun()))
                    .isEqualTo("train.py sends " + length
                            + " bytes of buffers or state in one message: less than 2 GiB are possible");
        }
    }

    @ParameterizedTest
    @CsvSource({"shop/train.py, shop/train.py", "/home/a/shop/train.py, shop/train.py", "../b/train.py, train.py"})
    void aScriptIsNamedAsTheUserHasTypedIt(Path file, String name) {
        assertThat(ChildProcesses.nameOf(file, Path.of("/home/a"))).isEqualTo(name);
    }
}
