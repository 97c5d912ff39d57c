package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import laconic.node.Report;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import laconic.report.Shortfall.Rows;
import laconic.report.directory.IncidentMark;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which finished runs have an incomplete model. Each run has 100 rounds. */
class ShortfallTest {

    private final List<IncidentMark> marks = new ArrayList<>();
    private final List<Report.Absent> missing = new ArrayList<>();
    private final List<RunEvent.Skipped> skips = new ArrayList<>();
    private RunEvent.Lacking lacking = RunEvent.Lacking.NOBODY;
    private boolean gossips;
    private int spare;
    private long lost;
    private long skipped;
    private long leftOut;

    private void mark(int round, String kind) {
        marks.add(new IncidentMark(round, Double.NaN, kind, 1));
    }

    private void stayAway(String kind) {
        mark(90, kind);
        missing.add(new Report.Absent(1, 90));
    }

    /** @param epochs NaN for a script without a loader */
    private Shortfall run(Rows rows, double epochs) {
        LoopProgress.Line last = new LoopProgress.Line().set(Field.ROUND, 100).set(Field.EPOCH, epochs);
        return new Shortfall(
                new Shortfall.Sharing(rows, true, gossips, spare),
                new Absences(marks),
                skips,
                new Epochs(new LoopProgress(List.of(last)), 100),
                missing,
                lacking,
                lost,
                skipped,
                leftOut);
    }

    private Optional<String> sentence(Rows rows, double epochs) {
        return run(rows, epochs).sentence(node -> false, false);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 10, 20, true",
        "0.5, 10, 20, true",
        "2, 10, 20, false",
        "2, 60, 100, false",
        "2, 40, 60, true",
        "4, 20, 70, false",
        "4, 20, 80, true",
        "NaN, 10, 90, false"
    })
    void skippedBatchesAreMissingUnlessAnEpochHadAllRows(double epochs, int from, int until, boolean isIncomplete) {
        mark(from, "worker_lost");
        mark(until, "worker_returned");

        assertThat(sentence(Double.isNaN(epochs) ? Rows.UNKNOWN : Rows.FIXED, epochs)
                        .isPresent())
                .isEqualTo(isIncomplete);
        assertThat(sentence(Rows.DEALT, epochs)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "FIXED, worker_lost, 1, true",
        "FIXED, worker_vacant, 1, true",
        "FIXED, declined, 0, true",
        "FIXED, joined, 0, false",
        "BROUGHT, worker_lost, 1, true",
        "BROUGHT, worker_vacant, 1, false",
        "UNKNOWN, worker_lost, 0, true",
        "UNKNOWN, worker_lost, 1, false",
        "DEALT, worker_lost, 0, false"
    })
    void aWorkerThatStaysAwayIsLackedUnlessOthersCanDoItsWork(Rows rows, String kind, int places, boolean isLacked) {
        stayAway(kind);
        spare = places;

        assertThat(sentence(rows, rows == Rows.UNKNOWN ? Double.NaN : 10).isPresent())
                .isEqualTo(isLacked);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0.4, 0.5, true",
        "1, 0.4, 2147483647, true",
        "2, 0.4, 1, false",
        "2, 0.4, 1.1, true",
        "2, 1, 2147483647, false",
        "2, 0.9, 2147483647, true",
        "3, 0.9, 1.2, false",
        "NaN, 0, 0, false"
    })
    void theStepsThatAScriptHasSkippedAreMissingUnlessAnEpochHadAllRows(
            double epochs, double from, double until, boolean isIncomplete) {
        skips.add(new RunEvent.Skipped(1, 40, 50, from, until));

        assertThat(sentence(Double.isNaN(epochs) ? Rows.UNKNOWN : Rows.FIXED, epochs)
                        .isPresent())
                .isEqualTo(isIncomplete);
        assertThat(sentence(Rows.DEALT, epochs)).isEmpty();
    }

    @Test
    void aKilledPeerIsLackedButNotOneThatHasHandedOver() {
        gossips = true;
        stayAway("peer_lost");
        assertThat(sentence(Rows.DEALT, 10)).isEmpty();

        lacking = new RunEvent.Lacking(null, List.of(1));
        assertThat(sentence(Rows.DEALT, 10))
                .hasValue("the run has finished, but its model is incomplete: peer 1 was missing at the end,"
                        + " so the peers' mean lacks its last steps");
    }

    @Test
    void aPeerThatWasKilledUnderAnEarlierLeaderIsLackedUnlessItHasReturned() {
        gossips = true;
        mark(10, "peer_vanished");
        stayAway("peer_lost");
        assertThat(sentence(Rows.DEALT, 10)).isPresent();

        mark(92, "peer_returned");
        mark(95, "peer_lost");
        assertThat(sentence(Rows.DEALT, 10)).isEmpty();
    }

    @Test
    void anInjectedFaultExcusesOnlyItsOwnWorkers() {
        stayAway("worker_lost");
        lost = 5;
        assertThat(run(Rows.FIXED, 1).sentence(node -> node == 1, true)).isEmpty();
        assertThat(run(Rows.FIXED, 1).sentence(node -> node == 2, true)).isPresent();

        lacking = new RunEvent.Lacking("Lima was absent at the end", List.of());
        assertThat(run(Rows.DEALT, 5).sentence(node -> node == 1, true)).isEmpty();
        assertThat(run(Rows.DEALT, 5).sentence(node -> node == 2, true))
                .hasValueSatisfying(text -> assertThat(text).endsWith(": Lima was absent at the end"));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 3, 0, 0, true",
        "2, 3, 0, 0, false",
        "NaN, 3, 0, 0, true",
        "1, 0, 3, 0, true",
        "2, 0, 3, 0, false",
        "NaN, 0, 3, 0, false",
        "1, 0, 0, 1, true",
        "5, 0, 0, 5, true",
        "5, 0, 0, 2, false",
        "NaN, 0, 0, 1, false"
    })
    void dealtBatchesAreMissingUnlessTheyComeAgain(
            double epochs, long lostSteps, long skippedSteps, long badBatches, boolean isIncomplete) {
        lost = lostSteps;
        skipped = skippedSteps;
        leftOut = badBatches;

        assertThat(sentence(Rows.DEALT, epochs).isPresent()).isEqualTo(isIncomplete);
    }
}
