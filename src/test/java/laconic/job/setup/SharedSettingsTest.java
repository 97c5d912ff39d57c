package laconic.job.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.job.MemberRange;
import laconic.job.training.ExperimentOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which settings travel from the first machine, and what that machine prints about them. */
class SharedSettingsTest {

    @TempDir
    private Path directory;

    private JoinTraining typed(String... overrides) throws IOException {
        Path script = Files.writeString(directory.resolve("train.py"), "");
        return new JoinTraining(
                ExperimentOptions.of(script.toString(), List.of(overrides)), List.of(), false, new MemberRange(2, 2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "problem.script=other.py",
                "problem.arguments=[x]",
                "topology.edges=graph.txt",
                "topology={ \"ed\"\"ges\" = graph.txt }",
                "faults={ include \"other.conf\" }",
                "seed=${SEED}",
                "seed=1\nproblem.script=other.py"
            })
    void theReceiverRefusesPathsAndCode(String override) {
        assertThatThrownBy(() -> SharedSettings.checked(List.of("seed=2", override)))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("which this machine does not take");
    }

    @Test
    void theOthersTypeOnlyWhatDoesNotTravel() throws IOException {
        JoinTraining first = typed("local.steps=8", "problem.processes-per-worker=2", "faults={ loss = 0.1 }");
        assertThat(" " + first.wordsOfOthers()).doesNotContain("--set").contains(" --processes-per-worker 2 ");
        assertThat(first.training()).as("the stored form").contains("--set problem.processes-per-worker=2");
    }

    @Test
    void aChangedChoiceIsKnownBeforeTheScriptStarts() throws IOException {
        assertThat(typed("seed=2").options(List.of()).changeOfChoice()).isEmpty();
        assertThat(typed("local.steps=8").options(List.of()).changeOfChoice().orElseThrow())
                .startsWith("--set local.steps turns the automatic settings off");
        assertThat(typed("method.aggregation=mean").options(List.of()).changeOfChoice())
                .contains("--set method.aggregation replaces a part of the automatic choice");
    }
}
