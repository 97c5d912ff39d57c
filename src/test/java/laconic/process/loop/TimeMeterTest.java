package laconic.process.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import laconic.node.LoopProgress;
import laconic.node.LoopProgress.Field;
import laconic.node.Message;
import laconic.node.Recorder;
import laconic.node.Row;
import laconic.node.SliceMessage;
import laconic.process.TimeSpent;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import org.junit.jupiter.api.Test;

/** Tests how a training loop's time is divided into computation, transfer and waiting. */
class TimeMeterTest {

    private final Recorder out = new Recorder();
    private final Map<Integer, CompletableFuture<byte[]>> open = new HashMap<>();
    private final LinkClock hub = new LinkClock();
    private final List<LinkClock> clocks = List.of(new LinkClock(), new LinkClock());
    private final Map<Integer, String[]> calls = new HashMap<>();
    private final double[] held = new double[2];
    private final TimeMeter meter = new TimeMeter(2, hub, worker -> held[worker], out::nanos, (worker, topic) -> {
        assertThat(open).as("one call at a time").doesNotContainKey(worker);
        calls.put(worker, topic.split(" "));
        return open.computeIfAbsent(worker, absent -> new CompletableFuture<>());
    });

    private record Share(double train, double linkWait, double peerWait) {}

    private static TimeSpent spent(long rounds, double train, double waiting, double exchange) {
        return new TimeSpent(rounds, train, waiting, exchange, Map.of());
    }

    /** @param spent for each worker; null for one that does not know the call */
    private void answer(TimeSpent... spent) {
        meter.poll();
        for (int worker = 0; worker < spent.length; worker++) {
            open.remove(worker)
                    .complete(
                            spent[worker] == null ? null : clocks.get(worker).answer(spent[worker], calls.get(worker)));
        }
    }

    private Map<String, Double> columns() {
        Row row = new Row();
        meter.fill(row);
        return row.further();
    }

    private List<LoopProgress.Line> lines() {
        out.reports.clear();
        meter.onTimer(0, out);
        return LoopProgress.NONE.after(out.reports.get(0)).lines();
    }

    private Map<Integer, Share> reported() {
        return lines().stream()
                .collect(Collectors.toMap(
                        LoopProgress.Line::worker,
                        line -> new Share(
                                line.get(Field.TRAIN_SHARE),
                                line.get(Field.LINK_WAIT_SHARE),
                                line.get(Field.PEER_WAIT_SHARE))));
    }

    /** A worker's clock is ahead of the hub's by so many seconds. Its steps take one. */
    private void exchange(int worker, long round, double ahead, double down, double up) {
        Message downlink = new Message.Downlink(0, 0, round, 0, 0, List.of(), 0);
        Message uplink = new Message.Uplink(0, round, new long[0], List.of(), 0, 0);
        hub.note(worker, downlink, true, (long) (1e9 * 4 * round));
        clocks.get(worker).note(2, downlink, false, (long) (1e9 * (4 * round + down + ahead)));
        hub.note(worker, downlink, true, (long) (1e9 * (4 * round + down + 0.5))); // a retry
        clocks.get(worker).note(2, uplink, true, (long) (1e9 * (4 * round + down + 1 + ahead)));
        hub.note(worker, uplink, false, (long) (1e9 * (4 * round + down + 1 + up)));
    }

    @Test
    void aSlowLinkIsDistinguishedFromWaitingDespiteClockSkew() {
        meter.onTimer(0, out);
        for (long round = 0; round < 5; round++) {
            exchange(0, round, 1000, 0.25, 0.25);
            exchange(1, round, -77, 1, 2);
        }
        answer(TimeSpent.NONE, TimeSpent.NONE);
        meter.onTimer(0, out);
        // Both wait 3 s in each round of 4 s. Worker 0's link takes 0.5 s of them, and worker 1's all.
        answer(spent(4, 4, 12, 12), spent(4, 4, 12, 12));

        List<LoopProgress.Line> lines = lines();
        assertThat(lines).extracting(line -> line.get(Field.LINK_BUSY_SHARE)).containsExactly(0.125, 0.75);
        assertThat(lines).extracting(line -> line.get(Field.LINK_WAIT_SHARE)).containsExactly(0.125, 0.75);
        assertThat(lines).extracting(line -> line.get(Field.PEER_WAIT_SHARE)).containsExactly(0.625, 0.0);
    }

    private static Message uplink(int bytes) {
        return new Message.Uplink(0, 0, new long[0], List.of(new Increment(0, new byte[bytes])), 0, 0);
    }

    @Test
    void aWorkerSendsItsUplinksAndTheDownlinksOfItsSlice() {
        CatchUp offer = new CatchUp.Replay(0, List.of(new Increment(0, new byte[250_000])));
        Message downlink = new Message.Downlink(0, 0, 0, 0, 0, List.of(offer), 0);
        meter.onTimer(0, out);
        clocks.get(0).note(1, uplink(125_000), true, 0);
        clocks.get(0).note(1, uplink(999_999), false, 0);
        answer(TimeSpent.NONE, TimeSpent.NONE);
        meter.onTimer(0, out); // The round is not over, so its first megabit must wait.
        clocks.get(0).note(1, new SliceMessage.Addressed(0, 1, downlink), true, 0);
        answer(spent(1, 1, 1, 1), spent(1, 1, 1, 1));
        assertThat(lines())
                .extracting(line -> line.get(Field.SENT_MBIT_PER_S))
                .as("3 Mbit in 2 s")
                .containsExactly(1.5, 0.0);

        clocks.get(0).note(1, uplink(125_000), true, 0);
        answer(TimeSpent.NONE, TimeSpent.NONE);
        assertThat(lines().get(0).get(Field.SENT_MBIT_PER_S)).as("repeated").isEqualTo(1.5);

        answer(spent(1, 5, 5, 5), TimeSpent.NONE);
        assertThat(lines().get(0).get(Field.SENT_MBIT_PER_S))
                .as("1 Mbit in 10 s")
                .isEqualTo(0.1);
    }

    /** The reported round trip after a call that takes so long. */
    private double roundTripAfter(long millis) {
        meter.poll();
        out.now += millis * 1_000_000;
        answer(spent(1, 1, 1, 1), null);
        return lines().get(0).get(Field.ROUND_TRIP_S);
    }

    @Test
    void theRoundTripIsTheShortestOfTwelveCalls() {
        meter.onTimer(0, out);
        assertThat(roundTripAfter(900)).isEqualTo(0.9);
        assertThat(roundTripAfter(40)).isEqualTo(0.04);
        for (int call = 0; call < 11; call++) {
            assertThat(roundTripAfter(700)).isEqualTo(0.04);
        }
        assertThat(roundTripAfter(800)).isEqualTo(0.7);
    }

    /** Four rounds of two steps carry a quarter of the model each, and four rounds of three steps an eighth. */
    @Test
    void theTurnIsTheStepsDividedByTheModelsSent() {
        meter.onTimer(0, out);
        answer(new TimeSpent(4, 2, 0, 1, Map.of("steps", 8.0, TimeSpent.TURNS, 1.0)), TimeSpent.NONE);
        answer(new TimeSpent(4, 3, 0, 1, Map.of("steps", 12.0, TimeSpent.TURNS, 0.5)), TimeSpent.NONE);

        assertThat(lines().get(0).text()).endsWith(",13.333\n");
    }

    @Test
    void theBitsAreLeftOutBetweenReleases() {
        meter.onTimer(0, out);
        meter.poll();
        out.now += 30_000_000;
        byte[] earlier = clocks.get(0).answer(spent(1, 1, 1, 1), "spent", "-1");
        assertThat(earlier).as("an int, three floats, nine doubles and a long").hasSize(96);
        open.remove(0).complete(earlier);

        assertThat(lines().get(0).text()).endsWith(",2,,0.03,,\n");
    }

    @Test
    void countsAreAddedAndThePlaceIsTheNewest() {
        meter.onTimer(0, out);
        answer(
                new TimeSpent(
                        1,
                        1,
                        1,
                        1,
                        Map.of("steps", 1.0, "step", 7.0, "tokens", 100.0, "loss_sum", 5.0, "loss_steps", 1.0)),
                null);
        answer(
                new TimeSpent(
                        1,
                        2,
                        0,
                        1,
                        Map.of("steps", 3.0, "step", 10.0, "tokens", 300.0, "loss_sum", 3.0, "loss_steps", 3.0)),
                null);

        assertThat(lines())
                .extracting(LoopProgress.Line::text)
                .containsExactly("0,0,10,,,,2,,100,0.75,0.75,0.25,0,,4,0,0,,\n");
    }

    @Test
    void aWorkerWaitsForOthersAsFarAsItsExchangeIsLongerThanTheShortest() {
        meter.onTimer(0, out);
        // An exchange takes 1 s and 0.5 s. So worker 0 has waited 4 × 0.5 s for worker 1.
        answer(spent(4, 4, 4, 4), spent(2, 3, 1, 1));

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
        meter.onTimer(0, out);
        answer(spent(1, 7, 1, 6), spent(1, 8, 0, 2));

        assertThat(reported()).isEqualTo(Map.of(0, new Share(0.875, 0, 0.125), 1, new Share(1, 0, 0)));
    }

    /** A round takes 3 s, and worker 1's exchange 2 s. Worker 0 could train all the time, but is held after one step of 1 s. */
    @Test
    void aWorkerThatIsHeldWaitsForTheOthersAndNotForTheLink() {
        meter.onTimer(0, out);
        held[0] = 8;
        answer(spent(4, 4, 8, 12), spent(4, 12, 0, 8));

        assertThat(reported().get(0)).isEqualTo(new Share(0.33333, 0, 0.66667));
    }

    @Test
    void metersShowTheNewestRoundsAndColumnsAll() {
        meter.onTimer(0, out);
        answer(spent(1, 1, 3, 3), spent(1, 1, 3, 3));
        reported();
        answer(spent(1, 3, 1, 1), spent(1, 3, 1, 1));
        answer(TimeSpent.NONE, null);

        assertThat(reported())
                .as("worker 0 is in a long round, and 1 is lost")
                .isEqualTo(Map.of(0, new Share(0.75, 0.25, 0)));
        assertThat(columns()).containsEntry("train_share", 0.5).containsEntry("link_wait_share", 0.5);
    }

    @Test
    void workersOfAnEarlierReleaseGiveNoColumns() {
        meter.onTimer(0, out);
        answer(null, null);
        meter.onTimer(0, out);
        meter.onTimer(0, out);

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
