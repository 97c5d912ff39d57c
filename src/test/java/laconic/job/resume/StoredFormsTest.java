package laconic.job.resume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import laconic.experiment.Experiment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredFormsTest {

    /** These runs have begun with the default of their release, {@code evaluate.every = 500}. */
    @ParameterizedTest
    @ValueSource(strings = {"join/runs/train-20270109-065441", "gossip/runs/train-20270109-065622"})
    void theDefaultCommandFindsARunWithTheFormerDefault(String run) throws IOException {
        Properties record = new Properties();
        try (Reader in =
                Files.newBufferedReader(Path.of("src/test/resources/released/88ec26c3", run, "checkpoint/record"))) {
            record.load(in);
        }
        String text = record.getProperty("experiment");
        String stored = parsed(text).text();

        assertThat(parsed(text, "evaluate.every=null").text()).contains("every = auto");
        assertThat(RunChoice.storedForms(parsed(text, "evaluate.every=null"))).contains(stored);
        assertThat(RunChoice.storedForms(parsed(text, "evaluate.every=7"))).doesNotContain(stored);
    }

    private static Experiment parsed(String text, String... overrides) {
        return Experiment.parse(text, "record", Path.of(""), List.of(overrides));
    }
}
