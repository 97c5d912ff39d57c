package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import laconic.compat.StoredText;
import laconic.node.Report;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import laconic.report.directory.IncidentMark;
import org.junit.jupiter.api.Test;

/** Tests which absences count as a loss, and the share of the rows that were trained. */
class SetbacksTest {

    private static IncidentMark mark(int round, String kind, int node) {
        return new IncidentMark(round, Double.NaN, kind, node);
    }

    private static Report.Incident lost(int worker, int round) {
        return new Report.Incident(Report.Incident.Kind.WORKER_LOST, worker, round, "it cannot be reached");
    }

    @Test
    void onlyAWorkerThatWasThereIsLost() {
        Absences absences = new Absences(List.of(
                mark(0, "worker_vacant", 2),
                mark(0, "worker_vacant", 3),
                mark(10, "worker_lost", 1),
                mark(12, "worker_lost", 1), // A restarted server reports it again.
                mark(25, "worker_returned", 1),
                mark(30, "worker_returned", 2),
                mark(99, "worker_lost", 2)));

        assertThat(Setbacks.of(
                                List.of(),
                                absences.missedRounds(100, List.of(new Report.Absent(2, 99))),
                                OptionalDouble.empty())
                        .suffered())
                .containsExactly(
                        "Rows were not trained, because workers were absent: worker 1 for 15 rounds, worker 2 for 1 round.");
        assertThat(absences.isVacancy(lost(3, 50), 2)).isTrue();
        assertThat(absences.isVacancy(lost(2, 100), 2)).isFalse();
    }

    @Test
    void theFewestWorkersAreNeverVacant() {
        assertThat(new Absences(List.of()).isVacancy(lost(1, 0), 2)).isFalse();
        assertThat(new Absences(List.of()).isVacancy(lost(2, 0), 2)).isTrue();
        assertThat(Setbacks.of(List.of(), Map.of(), OptionalDouble.of(0.5)).suffered())
                .isEmpty();
    }

    private static LoopProgress.Line line(int worker, double window, double trainShare, double step) {
        return new LoopProgress.Line()
                .set(Field.WORKER, worker)
                .set(Field.WINDOW_S, window)
                .set(Field.TRAIN_SHARE, trainShare)
                .set(Field.STEP_S, step);
    }

    /** Two workers take 100 steps, one takes 40, and one never comes: 240 of 400. */
    @Test
    void theShareOfTheRowsFollowsTheSteps() {
        LoopProgress progress = new LoopProgress(List.of(
                line(0, 5, 1, 0.1),
                line(0, 10, 0.5, 0.1),
                line(0, 0, 0.5, 0.1),
                line(1, 20, 1, 0.2),
                line(2, 5, 0.8, 0.1)));
        assertThat(Setbacks.rowsTrained(progress, 4)).hasValue(0.6);
    }

    @Test
    void noShareIsStatedIfTheFirstStepsAreInAnotherDirectory() {
        LoopProgress.Line fifty = line(0, 5, 1, 0.1);
        assertThat(Setbacks.rowsTrained(new LoopProgress(List.of(fifty.set(Field.STEP, 50))), 2))
                .hasValue(0.5);
        assertThat(Setbacks.rowsTrained(new LoopProgress(List.of(fifty.set(Field.STEP, 550))), 2))
                .isEmpty();
    }

    @Test
    void aDamagedStateCountsOnlyIfNoOtherHasReplacedIt() {
        String lost = "Damaged files in /a have cost worker 1 its place in the training: these begin anew.";
        List<RunEvent.Trouble> events = List.of(
                StoredText.warning("Worker 0 has found damaged files in /b, and has taken an intact state."),
                StoredText.warning(lost));

        assertThat(Setbacks.of(events, Map.of(), OptionalDouble.empty())
                        .withLostStates(events)
                        .suffered())
                .containsExactly(lost);
    }

    @Test
    void repeatedBatchesAreSummedApartFromWhatIsWarnedOf() {
        List<RunEvent.Trouble> events = List.of(new RunEvent.Batches(false, 1, 1), new RunEvent.Batches(false, 2, 3));
        Setbacks warned = Setbacks.of(events, Map.of(), OptionalDouble.empty());

        assertThat(warned.suffered()).isEmpty();
        assertThat(warned.withBatches(events).suffered())
                .containsExactly("Batches were trained twice, because workers were absent: 3.");
    }
}
