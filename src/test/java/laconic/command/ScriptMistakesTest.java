package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each common mistake in a user's script is reported in one sentence on the terminal. */
class ScriptMistakesTest {

    /** Line 10 is the mistake, made from the first step on or before. */
    private static final String SCRIPT = """
            import sys
            import numpy as np
            import laconic

            inputs = np.random.RandomState(1).randn(42, 3)

            def gradient(x, inputs):
                loss, answer = ((inputs @ x - 1) ** 2).mean(), 2 * inputs.T @ (inputs @ x - 1) / len(inputs)
                if WHEN:
                    MISTAKE
                return loss, answer

            laconic.serve(gradient=gradient, start=np.zeros(3), train=(inputs,), batch_size=4)
            """;

    private static final String TEXT = """
            workers = 1
            problem { type = process, script = train.py }
            method { type = sgd, step = 0.1 }
            evaluate { every = 5 }
            stop { rounds = 5 }
            """;

    @TempDir
    private Path directory;

    private Path run;

    @BeforeEach
    void python() throws InterruptedException {
        PythonScripts.assumePython("numpy");
        run = directory.resolve("run");
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(PythonScripts.running(directory)).isEmpty();
    }

    private Cli run(String script) throws IOException {
        return run(script, TEXT);
    }

    private Cli run(String script, String experiment) throws IOException {
        Files.writeString(directory.resolve("train.py"), script);
        return Cli.run("run", Files.writeString(directory.resolve("mine.conf"), experiment), "--out", run);
    }

    private static String script(String when, String mistake) {
        return SCRIPT.replace("WHEN", when).replace("MISTAKE", mistake);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "raise ValueError('no row') | train.py: ValueError: no row (train.py, line 10)",
                "answer = answer[:2] | train.py: gradient must return arrays of the shapes of x, {'x': (3,)}, it"
                        + " returned {'x': (2,)}",
                "loss = np.nan | train.py: the loss is nan before any training: look at the model's start and at the"
                        + " data",
                "sys.exit(0) | train.py ended with exit code 0",
            })
    void beforeTheRunLeaveNothingButTheirSentence(String mistake, String sentence) throws IOException {
        Cli ran = run(script("True", mistake));

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("the script cannot be used: " + sentence + "\n");
        assertThat(run).doesNotExist();
    }

    /** As a member finds that is asked to host workers of another one's model. */
    @Test
    void otherDataThanTheExperimentsAreRefused() throws IOException {
        String other = TEXT.replace("train.py }", "train.py, data-digest = 0123456789abcdef }");

        Cli ran = run(script("False", "pass"), other);

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err())
                .containsPattern(
                        "problem.data-digest = \"?0123456789abcdef\"?, but the script here has \"[0-9a-f]{16}\": this"
                                + " is another model, another start or other data; seed what draws them, and take equal versions");
    }

    @Test
    void aStepThatIsMissingIsReportedBeforeTheScriptStarts() throws IOException {
        Cli ran = run("exit(1)", TEXT.replace(", step = 0.1", ""));

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err())
                .contains("mine.conf, line 3: method.step is missing: theory knows no step for a script's model; give a"
                        + " number, such as 0.1")
                .doesNotContain("starting");
    }

    @Test
    void aScriptHasItsArguments() throws IOException {
        String text = TEXT.replace("train.py }", "train.py, arguments = [--rate, 0.5] }");

        Cli ran = run(script("True", "print(sys.argv[1:])"), text);

        assertThat(run.resolve("script.txt")).content().startsWith("['--rate', '0.5']\n");
        assertThat(ran.out()).contains("the script's output is in " + run.resolve("script.txt"));
    }

    @Test
    void eachRunOfASweepKeepsItsScriptsOutput() throws IOException {
        Files.writeString(directory.resolve("train.py"), script("True", "print('a step')"));
        Path file = Files.writeString(directory.resolve("mine.conf"), TEXT);

        assertThat(Cli.run("sweep", file, "--over", "seed=1,2", "--out", run).code())
                .isZero();

        assertThat(run.resolve("sgd-seed-1/script.txt")).content().startsWith("a step\n");
        assertThat(run.resolve("sgd-seed-2/script.txt")).content().startsWith("a step\n");
    }

    @Test
    void aScriptThatDoesNotServeIsReported() throws IOException {
        assertThat(run("print('trained')").err())
                .contains("the script cannot be used: train.py ended with exit code 0 and had not called laconic.sync,"
                        + " laconic.steps or laconic.serve: put its training loop into a block of"
                        + " laconic.sync(model, optimizer)\n  the script's last output:\n    trained\n");
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "raise ValueError('no row') | 3 | train.py: ValueError: no row (train.py, line 10)",
                "answer = answer * np.nan | 1 | the gradient of worker 0 in round 1 is not finite in x: a smaller step"
                        + " may help",
                "sys.exit(0) | 3 | train.py ended with exit code 0, 4 times in a row when asked for the gradient of"
                        + " worker 0 in round 1",
            })
    void duringTheRunAreReportedAtItsEndAndInItsReport(String mistake, int code, String sentence) throws IOException {
        Cli ran = run(script("x.any()", mistake));

        String failed = "in round 1, " + sentence;
        String warning =
                (code == 1 ? "Worker 0 had no answer in round 1: " + sentence : "The run did not finish: " + failed)
                        + ".";
        assertThat(ran.code()).isEqualTo(code);
        if (code == 1) {
            assertThat(ran.out()).contains("diverged: in round 1 only 0 of 1 workers had a finite gradient in");
            assertThat(ran.err()).contains("warning: " + warning + "\n");
        } else {
            assertThat(ran.out()).contains("failed: " + failed + " after");
        }
        JsonNode warnings = new ObjectMapper()
                .readTree(run.resolve("summary.json").toFile())
                .get("warnings");
        assertThat(warnings.findValuesAsText("text")).contains(warning);
        assertThat(Files.readString(run.resolve("report.html"))).contains("<li>" + warning + "</li>");
    }

    /** Evaluations take all rows, and the last batch of them is a smaller one. */
    @Test
    void aRunWithoutAnyEvaluationSaysWhy() throws IOException {
        Cli ran = run(script("len(inputs) < 4", "raise ValueError('too few')"));

        assertThat(ran.code()).isEqualTo(3);
        assertThat(ran.err())
                .contains("laconic: the run ended before its first evaluation: train.py: ValueError: too few (train.py,"
                        + " line 10)\n");
    }

    @Test
    void aLossThatIsNoNumberEndsTheRun() throws IOException {
        Cli ran = run(script("x.any()", "loss = np.nan"));

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).contains("diverged: the loss is NaN after round 5");
    }

    @Test
    void printingIsNone() throws IOException {
        Cli ran = run(script("True", "print('a batch')"));

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(run.resolve("script.txt")).content().startsWith("a batch\na batch\n");
    }

    @Test
    void whatPythonWarnsOfIsReportedAtTheEnd() throws IOException {
        Cli ran = run(script("True", "__import__('warnings').warn('these shapes differ')"));

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.err())
                .contains("warning: Python warning in the script: these shapes differ (script.txt has all of it)");
    }
}
