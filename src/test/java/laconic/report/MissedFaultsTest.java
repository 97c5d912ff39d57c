package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.node.Column;
import laconic.node.Row;
import laconic.report.directory.IncidentMark;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissedFaultsTest {

    /** The loops train from 30 s to 100 s, and send 1 Mbit. A fault that has begun has a mark at the given time. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "partition = [{ nodes = [worker-1], at = 15s, back = 22s }]                    | 15 | the first step of all workers, at 30 s",
                "partition = [{ nodes = [worker-1], at = 15s, back = 32s }]                    | 15 |",
                "partition = [{ nodes = [worker-1], at = 15s, back = 22s }], from = first-step | 45 |",
                "partition = [{ nodes = [worker-1], at = 80s }], from = first-step             |    | The training ended at 70 s",
                "partition = [{ nodes = [worker-1], at = 80s }]                                |    | Its machine was away",
                "loss = 0.1, until = 20s                                                       |    | over before the first step",
                "loss = 0.1, until = 20s, from = first-step                                    |    |",
                "bandwidth = [{ nodes = [worker-1], rate = 1 Gbit, at = 40s, back = 50s }]     | 40 | (1000 Mbit/s each way). The run sends far less",
                "bandwidth = [{ nodes = [worker-1], rate = 10 kbit, at = 40s, back = 50s }]    | 40 |",
                "bandwidth = [{ nodes = [worker-1], rate = 1 Gbit, at = 0s }]                  | 0  |",
                "disk.latency = 1s                                                             |    | Only laconic simulate",
            })
    void aFaultThatHitNothingIsNamedWithTheCause(String faults, Double begun, String words) {
        Experiment experiment = Experiment.parse(
                "workers = 2, problem { type = process, script = a.py, loop = true }, faults { " + faults + " }",
                "test",
                Path.of(""),
                List.of());
        List<IncidentMark> marks = new ArrayList<>(List.of(new IncidentMark(Double.NaN, 30, "first_step", -1)));
        if (begun != null) {
            marks.add(new IncidentMark(Double.NaN, begun, faults.split(" ")[0], 1));
        }
        Row last = new Row().set(Column.TIME_S, 100).set(Column.UP_BITS, 1e6);

        List<String> sentences = new MissedFaults(experiment, marks, List.of(last), false).sentences();

        assertThat(sentences).hasSize(words == null ? 0 : 1).allMatch(each -> each.contains(words));
    }
}
