package laconic.command.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsFile;
import laconic.job.setup.SharedSettings;
import laconic.job.training.ExperimentOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a file of faults becomes a part of a script's experiment. */
class FaultsOptionTest {

    @TempDir
    private Path directory;

    static List<Path> scenarios() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("cluster-config", "faults"))) {
            return files.filter(each -> !each.endsWith("run.inc.conf")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void aShippedScenarioTravelsAndKeepsTheAutomaticSettings(Path file) throws IOException {
        if (file.getFileName().toString().startsWith("server-crash")) {
            assertThatThrownBy(() -> FaultsFile.override(file, 3))
                    .hasMessageEndingWith("only laconic simulate injects");
            return;
        }
        String script = Files.writeString(directory.resolve("train.py"), "").toString();
        List<String> sent = SharedSettings.checked(List.of("workers=3", FaultsFile.override(file, 3)));

        Experiment experiment = ExperimentOptions.of(script, sent).readForCluster();

        assertThat(experiment.isAutomatic()).isTrue();
        assertThat(experiment.faults().none()).isFalse();
        assertThat(experiment.faults().timed()).noneMatch(each -> each.workers().contains(0));
    }

    @Test
    void aMistakeIsNamedWithItsLine() throws IOException {
        Path file =
                Files.writeString(directory.resolve("mine.conf"), "\nfaults.crash = [{ node = worker-3, at = 1s }]");
        assertThat(FaultsFile.override(file, 4)).isEqualTo("faults={ crash = [{ node = worker-3, at = 1s }] }");
        assertThatThrownBy(() -> FaultsFile.override(file, 3))
                .hasMessageContaining("mine.conf, line 2: faults.crash[0].node = worker-3 does not exist");

        Files.writeString(file, "loss = 0.1");
        assertThatThrownBy(() -> FaultsFile.override(file, 3)).hasMessageContaining("has no section faults");
    }
}
