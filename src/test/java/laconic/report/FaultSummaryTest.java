package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.report.directory.IncidentMark;
import org.junit.jupiter.api.Test;

/** Tests the sentences on injected faults. */
class FaultSummaryTest {

    private final FaultsConfig faults =
            Experiment.parse("""
            workers = 3, problem { type = quadratic, dimension = 3 }, method.type = gd
            faults.partition = [{ nodes = [worker-1], at = 20s, back = 40s }]
            faults.crash = [{ node = worker-2, at = 90s }]
            """, "test", Path.of(""), List.of()).faults();

    private static LoopProgress.Line at(double seconds, double step) {
        return new LoopProgress.Line().set(LoopProgress.Field.TIME_S, seconds).set(LoopProgress.Field.STEP, step);
    }

    @Test
    void aMachineLearnsOnlyOfItsOwnFaults() {
        assertThat(FaultSummary.planned(faults, worker -> worker == 2))
                .containsExactly("a crash of worker 2 from 90 s on");
    }

    @Test
    void aFaultCostsUntilItsWorkerIsBack() {
        List<IncidentMark> marks =
                new ArrayList<>(IncidentMark.of(faults.timed().get(0)));
        marks.add(new IncidentMark(7, 34, "worker_lost", 1));
        marks.add(new IncidentMark(30, 48, "worker_returned", 1));
        LoopProgress progress =
                new LoopProgress(List.of(at(10, 0), at(20, 300), at(40, 400), at(50, 660), at(60, 960)));

        assertThat(new FaultSummary(marks, progress).costs(faults, new Row()))
                .containsExactly(
                        "a partition of worker 1 from 20 s to 40 s: worker 1 counted as lost from 34 s to 48 s; the run took 12 steps a second, and 30 before the first timed fault.");
    }

    @Test
    void anEarlierFaultDoesNotHideALaterOnesCost() {
        LoopProgress progress =
                new LoopProgress(List.of(at(10, 0), at(20, 300), at(40, 700), at(90, 1700), at(100, 1900)));
        List<IncidentMark> marks = new ArrayList<>();
        faults.timed().forEach(each -> marks.addAll(IncidentMark.of(each)));
        FaultSummary summary = new FaultSummary(marks, progress);

        assertThat(summary.costs(faults, new Row()).get(1)).contains("20 steps a second, and 30 before");
    }

    @Test
    void aSlowStartDoesNotMakeAFaultLookLikeAGain() {
        LoopProgress progress = new LoopProgress(List.of(at(5, 0), at(10, 0), at(15, 150), at(20, 300), at(40, 800)));
        FaultSummary summary = new FaultSummary(IncidentMark.of(faults.timed().get(0)), progress);

        assertThat(summary.costs(faults, new Row()).get(0))
                .endsWith("25 steps a second, and 30 before the first timed fault.");
    }
}
