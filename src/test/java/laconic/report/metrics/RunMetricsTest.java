package laconic.report.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Stop;
import laconic.node.event.Gpus;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import org.junit.jupiter.api.Test;

/** Tests how a run's reports update the Prometheus meters. */
class RunMetricsTest {

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private long now;
    private final RunMetrics metrics = new RunMetrics(registry, () -> now, 3);

    /** Two rounds of a server's run, of which the second is evaluated, and what happened meanwhile. */
    static void run(Consumer<Report> metrics, Runnable betweenRounds) {
        metrics.accept(new Report.Evaluated(row(0, 0.69, 0, 0)));
        betweenRounds.run();
        metrics.accept(new Report.RoundClosed(0, 4, new int[] {0, 1, 2, 3}, 800, 1600, 0));
        metrics.accept(new Report.Incident(Report.Incident.Kind.LATE, 2, 1, "an uplink of round 0"));
        betweenRounds.run();
        metrics.accept(new Report.RoundClosed(1, 4, new int[] {0, 1, 3}, 1600, 2400, 0));
        metrics.accept(new Report.Evaluated(row(2, 0.5, 80, 1)));
    }

    private static Row row(long round, double loss, long resyncBits, long resyncs) {
        return new Row()
                .set(Column.ROUND, round)
                .set(Column.LOSS, loss)
                .set(Column.GAP, loss - 0.25)
                .set(Column.GRAD_NORM_SQ, 1e-3)
                .set(Column.UP_BITS, 1600)
                .set(Column.DOWN_BITS, 2400)
                .set(Column.RESYNC_BITS, resyncBits)
                .set(Column.THEORY_BITS, 100)
                .set(Column.WIRE_BYTES, 5000)
                .set(Column.PARTICIPANTS, 4)
                .set(Column.RESPONDERS, 3)
                .set(Column.RESYNCS, resyncs);
    }

    private double value(String line) {
        return values(registry.scrape()).get(line);
    }

    /** The samples of a scrape, by name and labels. */
    static Map<String, Double> values(String scrape) {
        Map<String, Double> values = new TreeMap<>();
        scrape.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            int space = line.lastIndexOf(' ');
            values.put(line.substring(0, space), Double.parseDouble(line.substring(space + 1)));
        });
        return values;
    }

    @Test
    void reportsOfARunBecomeMeters() {
        run(metrics, () -> now += TimeUnit.MILLISECONDS.toNanos(250));
        assertThat(value("laconic_run_active")).isEqualTo(1);
        assertThat(value("laconic_rounds_total")).isEqualTo(2);
        assertThat(value("laconic_round_seconds_count")).isEqualTo(2);
        assertThat(value("laconic_round_seconds_sum")).isCloseTo(0.5, within(1e-12));
        assertThat(value("laconic_loss")).isEqualTo(0.5);
        assertThat(value("laconic_gap")).isEqualTo(0.25);
        assertThat(value("laconic_gradient_norm_squared")).isEqualTo(1e-3);
        assertThat(value("laconic_accuracy")).isNaN();
        assertThat(value("laconic_payload_bytes_total{direction=\"up\"}")).isEqualTo(200);
        assertThat(value("laconic_payload_bytes_total{direction=\"down\"}")).isEqualTo(300);
        assertThat(value("laconic_payload_bytes_total{direction=\"gossip\"}")).isZero();
        assertThat(value("laconic_resync_payload_bytes_total")).isEqualTo(10);
        assertThat(value("laconic_resyncs_total{cause=\"repeated\"}")).isEqualTo(1);
        assertThat(value("laconic_participants")).isEqualTo(4);
        assertThat(value("laconic_responders")).isEqualTo(3);
        assertThat(value("laconic_incidents_total{kind=\"late\"}")).isEqualTo(1);
        assertThat(value("laconic_incidents_total{kind=\"digest_mismatch\"}")).isZero();
    }

    @Test
    void aGrantOfSeveralTicksCountsEveryTick() {
        metrics.accept(new Report.Evaluated(row(0, 0.69, 0, 0)));
        now += TimeUnit.SECONDS.toNanos(5);
        metrics.accept(new Report.RoundClosed(99, 2, new int[] {0, 1}, 0, 0, 320));
        assertThat(value("laconic_rounds_total")).isEqualTo(100);
        assertThat(value("laconic_round_seconds_count")).isEqualTo(100);
        assertThat(value("laconic_round_seconds_sum")).isCloseTo(5, within(1e-9));
        assertThat(value("laconic_round_seconds_max")).isCloseTo(0.05, within(1e-9));
        assertThat(value("laconic_payload_bytes_total{direction=\"gossip\"}")).isEqualTo(40);
    }

    @Test
    void countersContinueFromRunToRun() {
        for (int k = 0; k < 2; k++) {
            run(metrics, () -> now += 1);
            metrics.accept(new Report.Finished(Report.Outcome.STOPPED, "rounds", new double[1]));
        }
        assertThat(value("laconic_run_active")).isZero();
        assertThat(value("laconic_runs_total{outcome=\"stopped\"}")).isEqualTo(2);
        assertThat(value("laconic_payload_bytes_total{direction=\"up\"}")).isEqualTo(400);
        assertThat(value("laconic_payload_bytes_total{direction=\"down\"}")).isEqualTo(600);
        assertThat(value("laconic_resyncs_total{cause=\"repeated\"}")).isEqualTo(2);
    }

    /** Nobody is to be woken for it. */
    @Test
    void aRunThatSomebodyEndedHasNotFailed() {
        Consumer<Report> listener = metrics.follow(RunOutline.unknown(4, false));
        listener.accept(new Report.RoundClosed(0, 2, new int[] {0, 1}, 0, 0, 320));
        assertThat(value("laconic_run_active")).isEqualTo(1);
        listener.accept(new Report.Finished(Report.Outcome.FAILED, Report.Finished.CANCELLED, new double[0]));
        listener.accept(new Report.RoundClosed(1, 2, new int[] {0, 1}, 0, 0, 640)); // it was under way
        assertThat(value("laconic_run_active")).isZero();
        assertThat(value("laconic_runs_total{outcome=\"cancelled\"}")).isEqualTo(1);
        assertThat(value("laconic_runs_total{outcome=\"failed\"}")).isZero();
    }

    @Test
    void ratioComparesWithOneVectorAMessage() {
        metrics.begins(new RunOutline("r", "mcm", 4, false, 3200, List.of(), 0, Double.NaN, Stop.after(9)));
        run(metrics, () -> {});
        // Two rounds: 4 downlinks and 4 uplinks, then 4 and 3, of 3200 bits each; 4000 bits went.
        assertThat(value("laconic_compression_ratio")).isCloseTo(15 * 3200 / 4000.0, within(1e-12));
        assertThat(value("laconic_response_rate")).isCloseTo(0.98 + 0.02 * 0.75, within(1e-12));
        assertThat(value("laconic_theory_payload_bytes_total")).isEqualTo(12);
        assertThat(value("laconic_run_wire_bytes_total")).isEqualTo(5000);
        assertThat(value("laconic_spectral_gap")).isNaN();
    }

    @Test
    void ticksOfPeersCountTheirMessages() {
        metrics.begins(new RunOutline("r", "choco-sgd", 2, true, 64, List.of(), 2, 0.5, Stop.after(9)));
        metrics.accept(new Report.RoundClosed(9, 2, new int[] {0, 1}, 0, 0, 320));
        assertThat(value("laconic_compression_ratio")).isCloseTo(10 * 2 * 64 / 320.0, within(1e-12));
        assertThat(value("laconic_spectral_gap")).isEqualTo(0.5);
        assertThat(value("laconic_node_responses_total{node=\"1\"}")).isEqualTo(10);
    }

    @Test
    void nodesBeyondTheLimitHaveNoSeries() {
        metrics.begins(RunOutline.unknown(5, false));
        run(metrics, () -> {});
        assertThat(value("laconic_node_responses_total{node=\"2\"}")).isEqualTo(1);
        assertThat(value("laconic_node_behind{node=\"2\"}")).isEqualTo(1);
        assertThat(values(registry.scrape()).keySet()).noneMatch(line -> line.contains("node=\"3\""));
    }

    /** These workers have the same numbers. */
    static Report progress(int... workers) {
        String lines = Arrays.stream(workers)
                .mapToObj(worker -> "5," + worker + ",20,0.5,0.1,,2.5,10,640,0.25,0.5,0.375,0.125,0.75,4\n")
                .collect(Collectors.joining());
        return new Report.Script(4, 0, LoopProgress.parse(lines));
    }

    @Test
    void roundsAndTrafficRiseBetweenEvaluationsAndNeverFall() {
        metrics.begins(RunOutline.unknown(4, false));
        for (int round : new int[] {30, 70}) {
            String line = "5,1,20,,,,,,,0.25,0.5,,,,4,3,,,12,1,2," + round + ",1,900000,\n";
            metrics.accept(new Report.Script(4, 0, LoopProgress.parse(line)));
            assertThat(value("laconic_rounds_total")).isEqualTo(round);
        }
        metrics.accept(new Report.RoundClosed(59, 4, new int[] {1}, 16_000_000, 8, 0));

        assertThat(value("laconic_rounds_total")).isEqualTo(70);
        assertThat(value("laconic_payload_bytes_total{direction=\"up\"}")).isEqualTo(2e6);
        assertThat(value("laconic_payload_bytes_total{direction=\"down\"}")).isEqualTo(2e6);
        assertThat(value("laconic_node_traffic_bytes_total{direction=\"sent\",node=\"1\"}"))
                .isEqualTo(3e6);
        assertThat(value("laconic_node_steps_total{node=\"1\"}")).isEqualTo(16);
        assertThat(value("laconic_node_memory_bytes{node=\"1\"}")).isEqualTo(900_000);
        assertThat(value("laconic_script_turn_steps")).isEqualTo(12);
    }

    @Test
    void accidentsAreCountedFromZeroForEachWorker() {
        String setAside = "laconic_node_accidents_total{node=\"2\",outcome=\"set_aside\"}";
        metrics.begins(RunOutline.unknown(4, false));
        assertThat(value(setAside)).isZero();

        metrics.accept(new Report.Script(2, 0, new RunEvent.Accident(false)));
        metrics.accept(new Report.Script(2, 0, new RunEvent.Accident(true)));
        metrics.accept(new Report.Script(4, 0, new RunEvent.LossAlarm(true)));

        assertThat(value(setAside)).isOne();
        assertThat(value(setAside.replace("set_aside", "repaired"))).isOne();
        assertThat(value("laconic_script_loss_alarm")).isOne();
    }

    static Report.Script gpuOf(int worker, long usedBytes) {
        return new Report.Script(
                4, 0, new Gpus(Map.of(worker, List.of(new Gpus.Gpu("NVIDIA H200", "a", usedBytes, 90)))));
    }

    @Test
    void theSeriesOfAGpuFollowItsMemoryAndEndWithItsWorker() {
        String tags = "{device=\"NVIDIA H200\",gpu=\"0\",node=\"1\"}";
        metrics.begins(RunOutline.unknown(4, false));
        for (long used : new long[] {10, 30}) {
            metrics.accept(gpuOf(1, used));
            assertThat(value("laconic_node_gpu_used_bytes" + tags)).isEqualTo(used);
        }
        assertThat(value("laconic_node_gpu_size_bytes" + tags)).isEqualTo(90);

        metrics.accept(new Report.Script(4, 0, Gpus.NONE));
        assertThat(registry.scrape()).doesNotContain("H200");
    }

    @Test
    void aWorkerHasOnlyItsNewestName() {
        metrics.begins(RunOutline.unknown(2, false));
        metrics.accept(new Report.Script(2, 0, new WorkerNames(Map.of(1, new WorkerNames.Name("gpu-b", "Pune")))));

        assertThat(values(registry.scrape()).keySet())
                .filteredOn(each -> each.startsWith("laconic_node_info"))
                .containsExactlyInAnyOrder(
                        "laconic_node_info{name=\"worker 0\",node=\"0\"}",
                        "laconic_node_info{name=\"Pune\",node=\"1\"}");
    }

    @Test
    void aWorkerIsLostFromTheMomentInWhichTheHubGivesItUp() {
        metrics.begins(RunOutline.unknown(4, false));
        metrics.accept(progress(0, 2));

        metrics.accept(new Report.Incident(Report.Incident.Kind.WORKER_LOST, 2, 5, "it is silent"));
        assertThat(value("laconic_workers_lost")).isOne();

        metrics.accept(new Report.Incident(Report.Incident.Kind.WORKER_RETURNED, 2, 9, ""));
        assertThat(value("laconic_workers_lost")).isZero();
    }

    @Test
    void aPlaceThatNoMachineHasTakenIsNoLostWorker() {
        metrics.begins(RunOutline.unknown(4, false));
        metrics.accept(new Report.Incident(Report.Incident.Kind.WORKER_LOST, 3, 0, "it is unreachable"));
        metrics.accept(new Report.RoundClosed(0, 4, new int[] {0, 1, 2}, 800, 1600, 0));
        assertThat(value("laconic_workers_lost")).isZero();

        metrics.accept(new Report.Incident(Report.Incident.Kind.WORKER_LOST, 2, 1, "it is silent"));
        assertThat(value("laconic_workers_lost")).isOne();
    }

    @Test
    void sharesOfTimeAreThoseOfTheNewestReport() {
        metrics.begins(RunOutline.unknown(4, false));
        metrics.accept(progress(0, 2, 3));
        metrics.accept(progress(2, 3));
        assertThat(value("laconic_script_tokens_per_second")).isEqualTo(2 * 640);
        assertThat(value("laconic_node_step_seconds{node=\"2\"}")).isEqualTo(0.25);
        assertThat(value("laconic_node_link_busy_share{node=\"2\"}")).isEqualTo(0.75);
        assertThat(value("laconic_node_time_share{node=\"2\",state=\"train\"}")).isEqualTo(0.5);
        assertThat(value("laconic_node_time_share{node=\"2\",state=\"link_wait\"}"))
                .isEqualTo(0.375);
        assertThat(value("laconic_node_time_share{node=\"2\",state=\"peer_wait\"}"))
                .isEqualTo(0.125);
        assertThat(value("laconic_node_time_share{node=\"0\",state=\"train\"}")).isNaN();
        assertThat(values(registry.scrape()).keySet()).noneMatch(line -> line.contains("node=\"3\""));
    }

    @Test
    void repairsHaveTheCauseThatTheWorkerGave() {
        metrics.begins(RunOutline.unknown(3, false));
        metrics.accept(new Report.Incident(Report.Incident.Kind.GAP, 1, 4, "version 3"));
        metrics.accept(new Report.Incident(Report.Incident.Kind.JOINED, 1, 5, "incarnation 1"));
        metrics.accept(new Report.Incident(Report.Incident.Kind.JOINED, 1, 9, "incarnation 2"));
        metrics.accept(new Report.Evaluated(row(10, 0.5, 80, 5)));
        assertThat(value("laconic_resyncs_total{cause=\"gap\"}")).isEqualTo(1);
        assertThat(value("laconic_resyncs_total{cause=\"restarted\"}")).isEqualTo(1);
        assertThat(value("laconic_resyncs_total{cause=\"repeated\"}")).isEqualTo(3);
        assertThat(value("laconic_incarnation_max")).isEqualTo(2);
    }
}
