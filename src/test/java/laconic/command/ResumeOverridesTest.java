package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Catalogue;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests extending a finished run with {@code laconic resume --set stop.rounds=…}. */
class ResumeOverridesTest {

    private static final String TEXT = """
            workers = 4
            problem { type = least-squares, data { type = synthetic, rows = 80, features = 8 }, batch = 5 }
            method { type = gd }
            evaluate { every = 7 }
            stop { rounds = 40 }
            optimum = none
            """;

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        file = directory.resolve("mine.conf");
        Files.writeString(file, TEXT);
    }

    /** Runs the experiment; the run directory. */
    private Path run(String name, List<String> changes) {
        Path run = directory.resolve(name);
        List<Object> arguments = new ArrayList<>(List.of("run", file, "--out", run, "--quiet"));
        changes.forEach(change -> arguments.addAll(List.of("--set", change)));
        Cli ended = Cli.run(arguments.toArray());
        assertThat(ended.code()).as(ended.err()).isZero();
        return run;
    }

    private static Cli resume(Path run, String... changes) {
        List<Object> arguments = new ArrayList<>(List.of("resume", run));
        List.of(changes).forEach(change -> arguments.addAll(List.of("--set", change)));
        return Cli.run(arguments.toArray());
    }

    private static void checkEqual(Path run, Path other) throws IOException {
        assertThat(rows(run)).isEqualTo(rows(other));
        assertThat(run.resolve("model.npz")).hasSameBinaryContentAs(other.resolve("model.npz"));
        assertThat(Files.readString(run.resolve("experiment.conf")).replaceFirst("# goes on with .*\n", ""))
                .isEqualTo(Files.readString(other.resolve("experiment.conf")));
    }

    /** The rows without their times. */
    private static List<String> rows(Path run) throws IOException {
        return Files.readAllLines(run.resolve("rounds.csv")).stream()
                .map(line -> line.replaceFirst(",[^,]*", ""))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mcm", "ef21", "marina-p", "scaffold", "2direction", "choco-sgd", "beer"})
    void isAsLongAsIfItHadBeenSoFromTheStart(String method) throws IOException {
        List<String> how = new ArrayList<>(Catalogue.exampleOverrides(method));
        Path run = run("run", how);

        assertThat(resume(run, "stop.rounds=61").code()).isZero();
        Cli again = resume(run, "stop.rounds=90");

        assertThat(again.code()).as(again.err()).isZero();
        assertThat(again.out()).contains("continuing after round 61");
        how.add("stop.rounds=90");
        checkEqual(run, run("whole", how));
    }

    @Test
    void isAsLongWithAScriptsModel() throws Exception {
        PythonScripts.assumePython("numpy");
        Files.writeString(directory.resolve("train.py"), """
                import numpy as np
                import laconic

                def gradient(x, inputs, targets):
                    errors = inputs @ x - targets
                    return errors @ errors / 2 / len(errors), inputs.T @ errors / len(errors)

                rows = np.random.RandomState(1).randn(80, 6)
                laconic.serve(gradient=gradient, start=np.ones(6), train=(rows, rows[:, 0]), batch_size=4)
                """);
        Files.writeString(file, """
                workers = 4
                problem { type = process, script = train.py }
                method { type = ef-sgd, step = 0.05, up { type = top-k, k = 2 } }
                evaluate { every = 7 }
                keep { best = loss }
                stop { metric = loss, patience = 5, rounds = 40 }
                """);
        Path run = run("run", List.of());

        Cli resumed = resume(run, "stop.rounds=90");

        assertThat(resumed.code()).as(resumed.err()).isZero();
        Path whole = run("whole", List.of("stop.rounds=90"));
        assertThat(rows(run)).isEqualTo(rows(whole));
        for (String model : List.of("model.safetensors", "model-best.safetensors")) {
            assertThat(run.resolve(model)).hasSameBinaryContentAs(whole.resolve(model));
        }
    }

    @Test
    void takesOtherStepsInTheRoundsToCome() throws IOException {
        String steps = "method.step={ type = steps, size = 0.05, at = [60] }";
        Path run = run("run", List.of("method.step=0.05"));

        Cli refused = resume(run, "stop.rounds=90", "method.step=0.04");
        Cli resumed = resume(run, "stop.rounds=90", steps);

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("round 0 would have had the step 0.04 instead of 0.05");
        assertThat(resumed.code()).as(resumed.err()).isZero();
        checkEqual(run, run("whole", List.of("stop.rounds=90", steps)));
    }

    @Test
    void refusesAScheduleThatIsOver() {
        Path run = run("run", List.of("method.step={ type = cosine, size = 0.05, rounds = 40 }"));

        Cli resumed = resume(run, "stop.rounds=90");

        assertThat(resumed.code()).isEqualTo(2);
        assertThat(resumed.err()).contains("method.step is 0 from round 40 on");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "stop.rounds=40 | stop.rounds = 40: the run has done 40 rounds",
                "seed=2 | --set seed: it stays as it is",
                "method.momentum=0.9 | --set method.momentum: it stays as it is",
                "stop.rounds=x | stop.rounds = x is not allowed"
            })
    void refusesWhatWouldBeAnotherRun(String change, String sentence) throws IOException {
        Path run = run("run", List.of());
        String before = Files.readString(run.resolve("experiment.conf"));

        Cli resumed = resume(run, change);

        assertThat(resumed.code()).isEqualTo(2);
        assertThat(resumed.err()).contains(sentence);
        assertThat(run.resolve("experiment.conf")).hasContent(before);
    }

    /** Another criterion than the rounds has ended it, and would at once again. */
    @Test
    void asksForTheCriterionThatWasMet() {
        Path run = run("run", List.of("stop.total-bits=20000"));

        Cli refused = resume(run, "stop.rounds=90");
        Cli resumed = resume(run, "stop.total-bits=30000");

        assertThat(refused.err()).contains("the run has ended by stop.total-bits = 20000, which --set");
        assertThat(resumed.out()).contains("stopped by total-bits");
    }

    @Test
    void reportsAMissingCheckpoint() {
        Path run = run("run", List.of("keep.state=false"));

        assertThat(run.resolve("end")).doesNotExist();
        assertThat(resume(run, "stop.rounds=90").err())
                .contains("its run has ended")
                .contains("keep.state");
    }
}
