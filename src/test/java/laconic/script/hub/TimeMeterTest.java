package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.node.Effort;
import laconic.node.Message;
import laconic.node.Row;
import laconic.node.SliceMessage;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import laconic.script.message.LinkClock;
import laconic.script.message.Note;
import laconic.script.message.TimeSpent;
import laconic.script.message.TimeSpent.Figure;
import org.junit.jupiter.api.Test;

/** Tests how a training loop's time is divided into computation, transfer and waiting. */
class TimeMeterTest {

    private final TimeMeter meter = new TimeMeter(2);
    private final LinkClock hub = meter.link();
    private final List<LinkClock> clocks = List.of(new LinkClock(), new LinkClock());
    private final double[] held = new double[2];
    private double roundTrip;

    private record Share(double train, double linkWait, double peerWait) {}

    private static TimeSpent spent(long rounds, double train, double waiting, double exchange) {
        return new TimeSpent(rounds, train, waiting, exchange, Map.of());
    }

    /** @param spent for each worker; null for one that is lost */
    private void answer(TimeSpent... spent) {
        for (int worker = 0; worker < spent.length; worker++) {
            if (spent[worker] == null) {
                meter.onLost(worker);
            } else {
                LinkClock.Reading link = clocks.get(worker).take(meter.arrivedRound());
                meter.add(
                        worker,
                        new Note.Meter(
                                spent[worker].plus(TimeSpent.of(Figure.HELD, held[worker])),
                                Effort.NONE,
                                link,
                                roundTrip,
                                List.of()));
            }
        }
    }

    private Map<String, Double> columns() {
        Row row = new Row();
        meter.fill(row);
        return row.further();
    }

    private List<LoopProgress.Line> lines() {
        return LoopProgress.parse(meter.take(0, false).text()).lines();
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
        for (long round = 0; round < 5; round++) {
            exchange(0, round, 1000, 0.25, 0.25);
            exchange(1, round, -77, 1, 2);
        }
        answer(TimeSpent.NONE, TimeSpent.NONE);
        lines();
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
        lines();
        clocks.get(0).note(1, uplink(125_000), true, 0);
        clocks.get(0).note(1, uplink(999_999), false, 0);
        answer(TimeSpent.NONE, TimeSpent.NONE);
        lines(); // The round is not over, so its first megabit must wait.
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

    @Test
    void theTrafficOfAReturnIsSpreadOverTheTimeOfThatReturn() {
        answer(spent(1, 1, 1, 1), null);
        meter.take(10_000_000_000L, false);
        clocks.get(1).note(0, uplink(2_500_000), true, 0);
        answer(spent(1, 1, 1, 1), TimeSpent.NONE);
        meter.take(20_000_000_000L, false);
        answer(spent(1, 1, 1, 1), spent(1, 0.1, 0.1, 0.1));

        LoopProgress.Line returned = meter.take(30_000_000_000L, false).lines().get(1);

        assertThat(returned.get(Field.SENT_MBIT_PER_S)).as("20 Mbit in 20 s").isEqualTo(1);
    }

    /** The reported round trip after a call that takes so long. */
    private double roundTripAfter(long millis) {
        roundTrip = millis / 1e3;
        answer(spent(1, 1, 1, 1), null);
        return lines().get(0).get(Field.ROUND_TRIP_S);
    }

    @Test
    void theRoundTripIsTheShortestOfTwelveCalls() {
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
        answer(new TimeSpent(4, 2, 0, 1, Map.of(Figure.STEPS, 8.0, Figure.TURNS, 1.0)), TimeSpent.NONE);
        answer(new TimeSpent(4, 3, 0, 1, Map.of(Figure.STEPS, 12.0, Figure.TURNS, 0.5)), TimeSpent.NONE);

        assertThat(lines().get(0).text()).endsWith(",13.333,0,0,,,,\n");
    }

    @Test
    void countsAreAddedAndThePlaceIsTheNewest() {
        answer(
                new TimeSpent(
                        1,
                        1,
                        1,
                        1,
                        Map.of(
                                Figure.STEPS,
                                1.0,
                                Figure.STEP,
                                7.0,
                                Figure.TOKENS,
                                100.0,
                                Figure.LOSS_SUM,
                                5.0,
                                Figure.LOSS_STEPS,
                                1.0)),
                null);
        answer(
                new TimeSpent(
                        1,
                        2,
                        0,
                        1,
                        Map.of(
                                Figure.STEPS,
                                3.0,
                                Figure.STEP,
                                10.0,
                                Figure.TOKENS,
                                300.0,
                                Figure.LOSS_SUM,
                                3.0,
                                Figure.LOSS_STEPS,
                                3.0)),
                null);

        assertThat(lines())
                .extracting(LoopProgress.Line::text)
                .containsExactly("0,0,10,,,,2,,100,0.75,0.75,0.25,0,,4,0,0,,,0,0,,,,\n");
    }

    @Test
    void aWorkerWaitsForOthersAsFarAsItsExchangeIsLongerThanTheShortest() {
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
        answer(spent(1, 7, 1, 6), spent(1, 8, 0, 2));

        assertThat(reported()).isEqualTo(Map.of(0, new Share(0.875, 0, 0.125), 1, new Share(1, 0, 0)));
    }

    /** A round takes 3 s, and worker 1's exchange 2 s. Worker 0 could train all the time, but is held after one step of 1 s. */
    @Test
    void aWorkerThatIsHeldWaitsForTheOthersAndNotForTheLink() {
        held[0] = 8;
        answer(spent(4, 4, 8, 12), spent(4, 12, 0, 8));

        assertThat(reported().get(0)).isEqualTo(new Share(0.33333, 0, 0.66667));
    }

    @Test
    void metersShowTheNewestRoundsAndColumnsAll() {
        answer(spent(1, 1, 3, 3), spent(1, 1, 3, 3));
        reported();
        answer(spent(1, 3, 1, 1), spent(1, 3, 1, 1));
        reported();
        answer(TimeSpent.NONE, null);

        assertThat(reported())
                .as("worker 0 is in a long round, and 1 is lost")
                .isEqualTo(Map.of(0, new Share(0.75, 0.25, 0)));
        assertThat(columns()).containsEntry("train_share", 0.5).containsEntry("link_wait_share", 0.5);
    }
}
