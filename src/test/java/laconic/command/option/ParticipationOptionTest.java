package laconic.command.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.compress.Senders;
import laconic.experiment.Experiment;
import laconic.job.training.ExperimentOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests what {@code --participation} means for a script, and for other experiments. */
class ParticipationOptionTest {

    private static ExperimentOptions options(String share, String file, String... overrides) {
        return CommandLine.populateCommand(new ParticipationOption(), "--participation", share)
                .applyTo(ExperimentOptions.of(file, List.of(overrides)));
    }

    @Test
    void aScriptKeepsTheAutomaticSettings(@TempDir Path directory) throws IOException {
        String script = Files.createFile(directory.resolve("train.py")).toString();
        Experiment stored =
                Experiment.parse(options("0.5", script).readForCluster().text(), "stored", directory, List.of());

        assertThat(stored.isAutomatic()).isTrue();
        assertThat(stored.senders()).isEqualTo(new Senders(2, 4));
        assertThat(options("0.5", script, "workers=1").read().senders()).isEqualTo(Senders.ALL);
        assertThatThrownBy(() -> options("0.5", script, "local.steps=8"))
                .hasMessageContaining("leave out local.steps=8");
    }

    @Test
    void theWorkersOfABuiltInProblemAreSampled() {
        assertThat(options("0.5", null).read().participation().fraction()).isEqualTo(0.5);
        assertThatThrownBy(() -> ExperimentOptions.of(null, List.of("participation.senders=0.5"))
                        .read())
                .hasMessageContaining("take fraction");
    }

    @Test
    void otherNumbersThanSharesAreRefused() {
        for (String share : List.of("0", "50", "NaN")) {
            assertThatThrownBy(() -> options(share, null)).hasMessageContaining("above 0, and at most 1");
        }
    }
}
