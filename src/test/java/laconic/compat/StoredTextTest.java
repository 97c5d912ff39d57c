package laconic.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.RunEvent;
import laconic.node.event.RunEvent.WentBack;
import org.junit.jupiter.api.Test;

/** The sentences are those of release f44fc60b. */
class StoredTextTest {

    private static final String ANEW = " The server's residual, momentum and memories begin anew there.";

    @Test
    void aStoredWarningGivesItsRecordAndThatTheSameWords() throws DecodeException {
        Map<String, RunEvent> stored = Map.of(
                "Slice 1 of the server was lost with worker 2. Worker 0 continues it in round 9, from its model of round 8."
                        + ANEW,
                new RunEvent.SliceLost(1, 2, 0, 9, 8),
                "The server was lost. The run returns to its checkpoint of round 40.",
                new WentBack(WentBack.SERVER, 40, WentBack.After.LOSS),
                "Peer 3 and its neighbours were stopped. The run returns to its start there.",
                new WentBack(3, -1, WentBack.After.HASTY_STOP),
                "All workers were stopped. The run continues from their checkpoint of round 7, without their residuals."
                        + ANEW,
                new WentBack(WentBack.WORKERS, 7, WentBack.After.ORDERLY_STOP),
                "The model may lack batches of a lost worker, whose epoch the others had left: 2 more, and 5 so far.",
                new RunEvent.Batches(true, 2, 5),
                "Worker 1 cannot write a checkpoint.",
                new RunEvent.Warning("Worker 1 cannot write a checkpoint."));
        for (Map.Entry<String, RunEvent> each : stored.entrySet()) {
            assertThat(StoredText.warning(each.getKey())).isEqualTo(each.getValue());
            assertThat(Records.decode(RunEvent.class, Records.encode(RunEvent.class, each.getValue()))
                            .text())
                    .isEqualTo(each.getValue().text());
            assertThat(StoredText.warning(each.getValue().text())).isEqualTo(each.getValue());
        }
        RunEvent first = new RunEvent.Batches(false, 4, 4);
        assertThat(StoredText.warning(first.text())).isEqualTo(first);
        assertThat(StoredText.warning(
                        "Batches of a lost worker were trained again, because the model may lack them: 4 so far."))
                .isEqualTo(first);
    }

    /** A server's log has these bytes: a flag before each object, a length before each text, and a number n as 2n. */
    @Test
    void theBytesOfAnEventStay() {
        assertThat(Records.encode(RunEvent.class, new RunEvent.Exit(7, "no")))
                .containsExactly(1, 1, 4, 'E', 'x', 'i', 't', 14, 1, 2, 'n', 'o');
    }

    @Test
    void workersThatHaveEndedTheirLoopsAreNotSaidToHaveLeft() {
        String reason = "2 of 3 workers have left: its training loop is over";

        assertThat(new Report.Finished(Report.Outcome.STOPPED, reason, StoredText.cause(reason)).ending())
                .startsWith("stopped because 2 of 3 workers have ended their training loops, and the rest were away");
    }

    @Test
    void theCauseOfAnEndSurvivesAsItsSentence() {
        Report.Finished end = new Report.Finished(Report.Outcome.STOPPED, "rounds", Cause.OTHER);

        for (Report.Finished each :
                List.of(end, end.failedAfterTraining("worker 0: it has left: x"), end.endedEarly("y"))) {
            assertThat(StoredText.cause(each.reason())).isEqualTo(each.cause());
        }
        assertThat(StoredText.cause("interrupted")).isEqualTo(Cause.INTERRUPTED);
    }
}
