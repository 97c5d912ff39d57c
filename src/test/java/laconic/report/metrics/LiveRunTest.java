package laconic.report.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Stop;
import laconic.node.event.RunEvent;
import laconic.node.event.Wording;
import laconic.node.event.WorkerNames;
import org.junit.jupiter.api.Test;

/** Tests the summary of a running run that the live page shows. */
class LiveRunTest {

    private final LiveRun live = new LiveRun(() -> 0);

    private static Row row(long round, double loss) {
        return new Row()
                .set(Column.ROUND, round)
                .set(Column.TIME_S, round)
                .set(Column.LOSS, loss)
                .set(Column.UP_BITS, 10 * round);
    }

    @SuppressWarnings("unchecked")
    private List<Double> curve(String name) {
        return ((Map<String, List<Double>>) live.view().get("curves")).get(name);
    }

    @SuppressWarnings("unchecked")
    private List<Map<String, Object>> events() {
        return (List<Map<String, Object>>) live.view().get("events");
    }

    private void incident(Report.Incident.Kind kind, int node) {
        live.accept(new Report.Incident(kind, node, 7, "why"));
    }

    @Test
    void oneKillIsOneLossAndScriptsThatFinishAreNone() {
        live.begins(RunOutline.unknown(3, false));
        incident(Report.Incident.Kind.WORKER_LOST, 1);
        for (int node : new int[] {0, 2}) {
            live.accept(new Report.Incident(
                    Report.Incident.Kind.WORKER_LOST,
                    node,
                    9,
                    "it has left: " + Wording.LOOP_OVER,
                    0,
                    Report.Incident.Cause.END_OF_LOOP));
        }

        assertThat(events())
                .extracting(event -> event.get("kind") + " " + event.get("count"))
                .containsExactly("script finished 2", "worker lost 1", "begins 1");
    }

    @Test
    void aWarningIsListedOnceWithItsWorkersName() {
        live.begins(RunOutline.unknown(2, false));
        live.accept(new Report.Script(0, 0, new WorkerNames(Map.of(1, new WorkerNames.Name("b", "Lima")))));
        live.accept(new Report.Script(1, 1, new RunEvent.Warning("Worker 1 trains on the CPU.")));
        live.accept(new Report.Script(1, 2, new RunEvent.Warning("Worker 1 trains on the CPU.")));

        assertThat(live.view()).containsEntry("warnings", List.of("Lima trains on the CPU."));
    }

    @Test
    void aPlaceForALaterMachineIsNoLoss() {
        live.begins(RunOutline.unknown(4, false));
        live.reachable(BitSet.valueOf(new long[] {0b0011}));
        live.reachable(BitSet.valueOf(new long[] {0b0001}));
        incident(Report.Incident.Kind.WORKER_LOST, 1);
        incident(Report.Incident.Kind.WORKER_LOST, 2);

        assertThat(live.view()).containsEntry("vacant", List.of(2, 3));
        assertThat(events()).extracting(event -> event.get("node")).containsExactly(1, -1);
    }

    @Test
    void workersHaveTheNamesOfTheirSitesOrMachines() {
        live.begins(RunOutline.unknown(2, false));
        live.accept(new Report.Script(
                2,
                0,
                new WorkerNames(Map.of(0, new WorkerNames.Name("a", null), 1, new WorkerNames.Name("b", "Lima")))));

        assertThat(live.view()).containsEntry("names", List.of("a", "Lima"));
    }

    @Test
    void theNewestChoiceIsShown() {
        live.begins(RunOutline.unknown(2, false));
        for (String words : List.of("this", "that")) {
            live.accept(new Report.Script(0, 0, new RunEvent.Chosen(words, "local.steps = 2\n")));
        }

        assertThat(live.view()).containsEntry("choice", "Laconic has chosen that");
    }

    @Test
    void nothingIsShownBeforeTheFirstRun() {
        assertThat(live.view()).isEmpty();
    }

    @Test
    void longCurveKeepsItsShapeInBoundedSize() {
        live.begins(RunOutline.unknown(3, false));
        for (int k = 0; k < 5_000; k++) {
            live.accept(new Report.Evaluated(row(k, 5_000 - k)));
        }
        List<Double> rounds = curve("round");
        assertThat(rounds).hasSizeBetween(200, 401).isSorted().startsWith(0.0);
        assertThat(rounds.get(rounds.size() - 1)).isGreaterThan(4_900);
        assertThat(curve("loss").get(10)).isEqualTo(5_000 - rounds.get(10));
        assertThat(curve("gap")).as("unknown").containsOnly((Double) null);
        assertThat(live.view()).containsEntry("loss", 1.0).containsEntry("bits", 49_990.0);
    }

    @Test
    void saysHowFastItIsAndWhatIsLeft() {
        live.begins(new RunOutline("r", "gd", 3, false, 0, List.of(), 0, Double.NaN, Stop.after(100)));
        assertThat(live.view()).containsEntry("rounds_per_second", null);
        for (int k = 0; k <= 10; k++) {
            live.accept(new Report.Evaluated(row(2 * k, 1).set(Column.TIME_S, k)));
        }
        assertThat(live.view()).containsEntry("rounds_per_second", 2.0);
        assertThat(live.view().get("stop"))
                .isEqualTo(Map.of("criterion", "rounds", "at", 100.0, "share", 0.2, "left", 40.0));
    }

    @Test
    void nodesAreLiveLateOrDead() {
        live.begins(RunOutline.unknown(4, false));
        live.accept(new Report.RoundClosed(5, 4, new int[] {0, 1, 3}, 1, 1, 0));
        assertThat(live.view()).containsEntry("states", List.of("live", "live", "late", "live"));
        BitSet reachable = new BitSet();
        reachable.set(1, 5);
        live.reachable(reachable);
        assertThat(live.view()).containsEntry("states", List.of("dead", "live", "late", "live"));
        live.accept(new Report.RoundClosed(6, 2, new int[] {1}, 1, 1, 0));
        assertThat(live.view())
                .as("only some are asked")
                .containsEntry("states", List.of("dead", "live", "live", "live"));
    }

    @Test
    void peersAreLostAndReturn() {
        live.begins(RunOutline.unknown(2, true));
        incident(Report.Incident.Kind.PEER_LOST, 1);
        assertThat(live.view()).containsEntry("states", List.of("live", "dead"));
        incident(Report.Incident.Kind.PEER_RETURNED, 1);
        assertThat(live.view()).containsEntry("states", List.of("live", "live"));
    }

    @Test
    void stormOfOneKindIsOneEvent() {
        live.begins(RunOutline.unknown(4, false));
        incident(Report.Incident.Kind.GAP, 0);
        for (int k = 0; k < 100; k++) {
            incident(Report.Incident.Kind.LATE, k % 4);
            incident(Report.Incident.Kind.ASKED_AGAIN, 4);
        }
        assertThat(events()).extracting(it -> it.get("kind")).containsExactly("asked again", "late", "gap", "begins");
        assertThat(events().get(1)).containsEntry("count", 100).containsEntry("node", 3);
        for (int k = 0; k < 100; k++) {
            live.notice("notice " + String.join("", Collections.nCopies(k, "x")));
        }
        assertThat(events()).hasSize(40);
    }
}
