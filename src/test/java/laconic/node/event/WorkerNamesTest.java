package laconic.node.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import laconic.compat.StoredText;
import laconic.compress.coding.Records;
import laconic.node.Report;
import laconic.node.event.WorkerNames.Name;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerNamesTest {

    private static final WorkerNames NAMES =
            new WorkerNames(Map.of(0, new Name("gpu-a", null), 1, new Name("gpu-b", "Lima $1")));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Worker 1 continues, as worker 0 does. | Lima $1 continues, as worker 0 (gpu-a) does.
            Peer 0 cannot write a checkpoint.     | Peer 0 (gpu-a) cannot write a checkpoint.
            It was lost with worker 1.            | It was lost with Lima $1.
            worker 10 and worker-1.state          | worker 10 and worker-1.state
            workers 0, 1 and 2                    | workers 0 (gpu-a), 1 (Lima $1) and 2
            workers 2, 3, 4 and 1 more            | workers 2, 3, 4 and 1 more
            gpu-a, which ran worker 0, has left   | gpu-a, which ran worker 0, has left
            the machine at b runs worker 1 again  | the machine at b runs worker 1 again
            """)
    void aSingleWorkerGetsItsNameOnce(String plain, String named) {
        assertThat(NAMES.in(plain)).isEqualTo(named);
        assertThat(NAMES.in(named)).isEqualTo(named);
    }

    @Test
    void theNameOfAMachineThatHasAllWorkersSaysNothing() {
        WorkerNames names = new WorkerNames(Map.of(0, new Name("a", null), 1, new Name("a", null)));
        assertThat(names.in("Worker 1 is slow.")).isEqualTo("Worker 1 is slow.");
    }

    @Test
    void aMachineHasTheSharesOfAllItsWorkers() {
        var names = new WorkerNames(Map.of(0, new Name("a", null), 1, new Name("a", null), 2, new Name("b", null)));
        assertThat(names.sum(Map.of(0, 0.25, 1, 0.25, 2, 0.5))).isEqualTo(Map.of("a", 0.5, "b", 0.5));
        assertThat(names.label(1)).isEqualTo("worker 1 (a)");
        assertThat(names.label(2)).isEqualTo("b");
    }

    @Test
    void percentagesAddUpToAHundred() {
        assertThat(Percentages.of(Map.of("a", 0.336, "b", 0.337, "c", 0.327)))
                .isEqualTo(Map.of("a", 33L, "b", 34L, "c", 33L));
        assertThat(Percentages.of(Map.of("a", 1 / 3.0, "b", 1 / 3.0, "c", 1 / 3.0)))
                .isEqualTo(Map.of("a", 34L, "b", 33L, "c", 33L));
    }

    @Test
    void aWarningGetsTheNameAndAScriptsOutputDoesNot() {
        assertThat(NAMES.in(new RunEvent.Warning("Worker 1 is set aside."))).isEqualTo("Lima $1 is set aside.");
        assertThat(NAMES.in(new RunEvent.Output("worker 1 is done"))).isEqualTo("worker 1 is done");
    }

    @Test
    void theReasonOfAFinishedRunStaysReadable() {
        Report.Finished end = new Report.Finished(
                Report.Outcome.STOPPED, "worker 1 has left: " + Wording.LOOP_OVER, Report.Finished.Cause.TRAINED);
        assertThat(StoredText.cause(end.named(NAMES).reason())).isEqualTo(Report.Finished.Cause.TRAINED);
        assertThat(end.failed("worker 1: no batch").named(NAMES).reason()).isEqualTo("Lima $1: no batch");
    }

    @Test
    void theNamesTravelAsARecord() throws Exception {
        assertThat(Records.decode(RunEvent.class, Records.encode(RunEvent.class, NAMES)))
                .isEqualTo(NAMES);
    }
}
