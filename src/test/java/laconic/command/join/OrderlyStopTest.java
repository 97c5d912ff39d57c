package laconic.command.join;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.actor.host.PlannedReturn;
import laconic.compat.StoredText;
import laconic.node.Report;
import laconic.node.event.RunEvent;
import laconic.store.RunRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a continued run calls its workers stopped only after a stop. */
class OrderlyStopTest {

    private static Report warning(String how) {
        return new Report.Script(
                2, 16, StoredText.warning("All workers were " + how + " their checkpoint of round 16."));
    }

    @Test
    void aFailureOfTheLastCommandIsNoLossOfMachines(@TempDir Path directory) {
        Report lost = warning("lost. The run returns to");
        RunRecord record = new RunRecord(directory);
        record.begin("first");
        record.markFailed();

        assertThat(new PlannedReturn(record.returnsAfter()).apply(lost))
                .isEqualTo(warning("ended by the last failure. The run returns to"));
        record.begin("first");
        assertThat(new PlannedReturn(record.returnsAfter()).apply(lost)).isEqualTo(lost);
    }

    @Test
    void aNewDirectoryOfTheRunKnowsOfTheFailure(@TempDir Path kept, @TempDir Path directory) {
        new RunRecord(kept).markFailed();
        new RunRecord(directory).endAs(new RunRecord(kept));

        assertThat(new RunRecord(directory).returnsAfter()).isEqualTo(RunEvent.WentBack.After.FAILURE);
    }

    @ParameterizedTest
    @CsvSource({
        "the checkpoint of step 9 is written, stopped. The run continues from",
        "there was no time for a checkpoint, stopped. The run returns to"
    })
    void aStopExplainsOneReturn(String said, String words, @TempDir Path directory) throws IOException {
        Report lost = warning("lost. The run returns to");
        Files.writeString(directory.resolve("stopped"), said); // As release d744de27 has stored it.
        RunRecord record = new RunRecord(directory);

        PlannedReturn continued = new PlannedReturn(record.returnsAfter());
        record.begin("first");

        assertThat(continued.apply(lost)).isEqualTo(warning(words));
        assertThat(continued.apply(lost)).isEqualTo(lost);
        assertThat(new PlannedReturn(record.returnsAfter()).apply(lost)).isEqualTo(lost);
    }
}
