package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import laconic.job.training.ExperimentOptions;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a command says about a script that it gets in place of an experiment file. */
class ExperimentOptionsTest {

    @TempDir
    private Path directory;

    private Path script() throws IOException {
        return Files.writeString(directory.resolve("train.py"), "with laconic.sync(\n");
    }

    private ExperimentOptions options(List<String> overrides) throws IOException {
        return ExperimentOptions.of(script().toString(), overrides);
    }

    /** @param loop the script's first answer */
    private Optional<String> whyNot(List<String> overrides, boolean loop) throws IOException {
        List<String> answered = new ArrayList<>(overrides);
        answered.add("problem.loop=" + loop);
        return options(overrides).whyNotAutomatic(options(answered).readForCluster());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stop.rounds=9 seed=2                      | stop.rounds                         |
            participation.quorum=0.8                  | participation.quorum                |
            local.steps=8                             | local.steps                         | local.steps
            evaluate.every=5 participation.deadline=2s | participation.deadline | participation.deadline
            """)
    void theKeysThatTurnTheAutomaticSettingsOffAreNamedWithTheWayBack(String typed, String keys, String leftOut)
            throws IOException {
        List<String> overrides = new ArrayList<>(List.of(typed.split(" ")));

        assertThat(options(overrides).readForCluster().isAutomatic()).isFalse();
        assertThat(whyNot(overrides, true))
                .hasValue("--set " + keys
                        + " turns the automatic settings off, so nothing is compressed. To get them back, "
                        + (leftOut == null ? "" : "leave out " + leftOut + " and ") + "add --set local.steps=auto");

        overrides.removeIf(each -> each.startsWith(leftOut + "="));
        overrides.add("local.steps=auto");
        assertThat(options(overrides).readForCluster().isAutomatic()).isTrue();
        assertThat(whyNot(overrides, true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"seed=2", "slice-shares=[1,1,1,0]", "method.type=ef-sgd"})
    void otherKeysAndAChosenMethodNeedNoWord(String override) throws IOException {
        assertThat(whyNot(List.of(override), true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"evaluate.every=5", "stop.seconds=60", "keep.every=100"})
    void aKeyThatSaysNothingOfTheExchangeLeavesTheSettingsAutomatic(String override) throws IOException {
        assertThat(options(List.of(override)).readForCluster().isAutomatic()).isTrue();
    }

    @Test
    void aServedModelNeedsNoWord() throws IOException {
        assertThat(whyNot(List.of("stop.rounds=9"), false)).isEmpty();
    }

    @Test
    void aCountOfRoundsCountsRoundsOfSixteenStepsWhateverTheScriptAnswers() throws IOException {
        ExperimentOptions options = options(List.of("stop.rounds=9"));

        assertThat(options.readForCluster().localSteps()).isEqualTo(16);
        assertThat(options.ifServed()).isNull();
    }

    @Test
    void aSweepSaysHowAScriptGetsItsArguments() throws IOException {
        Cli ran = Cli.run("sweep", "--over", "seed=1..2", script(), "--epochs", 1);

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("--set 'problem.arguments=[\"--epochs\",\"1\"]'");
    }

    @Test
    void aMisspeltScriptIsCalledAScript() {
        Path none = directory.resolve("trian.py");

        assertThat(Cli.run("run", none).err())
                .isEqualTo("laconic: " + none + " does not exist: a Python script is needed\n");
    }

    @Test
    void aSyntaxErrorNamesNoOptionThatWasNotTyped() throws IOException, InterruptedException {
        PythonScripts.assumePython("numpy");

        assertThat(Cli.run("run", "--out", directory.resolve("run"), script()).err())
                .contains("laconic: the script cannot be used: train.py ended with exit code 1: SyntaxError")
                .doesNotContain("--set");
    }
}
