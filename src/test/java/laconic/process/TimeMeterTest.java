package laconic.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Report.TimeShares.Share;
import laconic.node.Row;
import org.junit.jupiter.api.Test;

class TimeMeterTest {

    private final Recorder out = new Recorder();
    private final Map<Integer, CompletableFuture<byte[]>> open = new HashMap<>();
    private final TimeMeter meter = new TimeMeter(2, worker -> {
        assertThat(open).as("one call at a time").doesNotContainKey(worker);
        return open.computeIfAbsent(worker, absent -> new CompletableFuture<>());
    });

    /** @param spent for each worker; null for one that does not know the call */
    private void answer(TimeSpent... spent) {
        meter.poll();
        for (int worker = 0; worker < spent.length; worker++) {
            open.remove(worker).complete(spent[worker] == null ? null : spent[worker].bytes());
        }
    }

    private Map<String, Double> columns() {
        Row row = new Row();
        meter.fill(row);
        return row.further();
    }

    private Map<Integer, Share> reported() {
        out.reports.clear();
        meter.onTimer(out);
        return out.of(Report.TimeShares.class).get(0).workers();
    }

    @Test
    void aWorkerWaitsForOthersAsFarAsItsExchangeIsLongerThanTheShortest() {
        meter.onTimer(out);
        // An exchange takes 1 s and 0.5 s. So worker 0 has waited 4 × 0.5 s for worker 1.
        answer(new TimeSpent(4, 4, 4, 4), new TimeSpent(2, 3, 1, 1));

        assertThat(reported()).isEqualTo(Map.of(0, new Share(0.5, 0.25, 0.25), 1, new Share(0.75, 0.25, 0)));
        assertThat(columns())
                .isEqualTo(Map.of(
                        "train_share",
                        0.625,
                        "train_share_min",
                        0.5,
                        "link_wait_share",
                        0.25,
                        "peer_wait_share",
                        0.125));
    }

    @Test
    void anExchangeThatOverlapsWithTrainingIsNoWait() {
        meter.onTimer(out);
        answer(new TimeSpent(1, 7, 1, 6), new TimeSpent(1, 8, 0, 2));

        assertThat(reported()).isEqualTo(Map.of(0, new Share(0.875, 0, 0.125), 1, new Share(1, 0, 0)));
    }

    @Test
    void metersShowTheNewestRoundsAndColumnsAll() {
        meter.onTimer(out);
        answer(new TimeSpent(1, 1, 3, 3), new TimeSpent(1, 1, 3, 3));
        answer(new TimeSpent(1, 3, 1, 1), new TimeSpent(1, 3, 1, 1));
        answer(TimeSpent.NONE, null);

        assertThat(reported())
                .as("worker 0 is in a long round, and 1 is lost")
                .isEqualTo(Map.of(0, new Share(0.75, 0.25, 0)));
        assertThat(columns()).containsEntry("train_share", 0.5).containsEntry("link_wait_share", 0.5);
    }

    @Test
    void workersOfAnEarlierReleaseGiveNoColumns() {
        meter.onTimer(out);
        answer(null, null);
        meter.onTimer(out);
        meter.onTimer(out);

        assertThat(columns()).isEmpty();
        assertThat(out.reports).isEmpty();
    }

    @Test
    void nobodyIsAskedInVirtualTime() {
        meter.onStart(out);
        meter.poll();

        assertThat(open).isEmpty();
        assertThat(out.timers).isEmpty();
    }
}
