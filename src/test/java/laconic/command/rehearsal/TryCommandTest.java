package laconic.command.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.experiment.LinkRate;
import laconic.job.setup.JoinTraining;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests how the options of {@code laconic try} become the machines' training. */
class TryCommandTest {

    @TempDir
    private Path directory;

    private String script;

    @BeforeEach
    void writeScript() throws IOException {
        script = Files.writeString(directory.resolve("train.py"), "").toString();
    }

    private static TryCommand parsed(String... words) {
        TryCommand command = new TryCommand();
        new CommandLine(command).setStopAtPositional(true).parseArgs(words);
        return command;
    }

    @Test
    void aScriptGetsThreeMachinesTheAutomaticSettingsAndItsArguments() {
        JoinTraining training = parsed(script, "--link", "5").ofScript();

        assertThat(training.arguments()).containsExactly("--link", "5");
        assertThat(training.read().workers()).isEqualTo(3);
        assertThat(training.read().isAutomatic()).isTrue();
        assertThat(training.read().faults().none()).isTrue();
    }

    @Test
    void onlyTheDemonstrationHasALimitByDefault() {
        assertThat(parsed().link()).isEqualTo(new LinkRate(2e6));
        assertThat(parsed("--link", "unlimited").link()).isEqualTo(LinkRate.UNLIMITED);
        assertThat(parsed(script).link()).isEqualTo(LinkRate.UNLIMITED);
    }

    @Test
    void theLinkComesOnTopOfTheFilesFaults() throws IOException {
        Path file = Files.writeString(
                directory.resolve("faults.conf"),
                "faults { loss = 0.1, bandwidth = [{ nodes = [worker-1], rate = 500 kbit, way = out, at = 0s }] }");

        Experiment experiment = parsed("--machines=4", "--link=2Mbit", "--faults=" + file, script)
                .ofScript()
                .read();

        FaultsConfig faults = experiment.faults();
        assertThat(experiment.isAutomatic()).isTrue();
        assertThat(faults.odds().none()).isFalse();
        assertThat(faults.rate(1, FaultsConfig.Way.OUT, 0)).isEqualTo(5e5);
        assertThat(faults.rate(1, FaultsConfig.Way.IN, 0)).isEqualTo(2e6);
        assertThat(faults.rate(3, FaultsConfig.Way.OUT, 0)).isEqualTo(2e6);
    }

    @ParameterizedTest
    @CsvSource({
        "--machines=1, --machines 1 is not allowed",
        "--machines=17, --machines 17 is not allowed",
        "--link=fast, --link fast is not allowed",
        "--link=0Mbit, --link 0Mbit is not allowed",
        "--method=best, --method best is not allowed",
        "--gossip=knot, --gossip knot is not allowed",
        "--faults=missing.conf, --faults missing.conf is no file"
    })
    void badInputIsRefusedBeforeTheRunDirectoryIsMade(String option, String sentence) {
        Path out = directory.resolve("run");
        TryCommand command = parsed(option, "--out=" + out, script);

        assertThatThrownBy(command::call).isInstanceOf(BadInputException.class).hasMessageStartingWith(sentence);
        assertThat(out).doesNotExist();
    }

    @Test
    void aBuiltInProblemIsRefused() {
        assertThatThrownBy(parsed("quickstart")::ofScript).hasMessageStartingWith("quickstart has no script");
    }
}
