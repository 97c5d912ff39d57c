package laconic.script.deal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the dealer's rule for equal steps with real hands. A round requests one step, and a board comes one round late. */
class EqualStepsTest {

    private final Hand[] hands = {hand(0), hand(1), hand(2)};
    private final Hand.Board[] travelling = new Hand.Board[3];
    private final long[] steps = new long[3];
    private Dealer dealer = new Dealer(Numbers.Lane.STEPS);
    private int fragments = 10;
    private int missing = -1;
    private long round;

    private static Hand hand(long process) {
        return new Hand(process, Numbers.Lane.STEPS, Ledger.EMPTY);
    }

    /** Each worker has time for so many steps in a round. With 0 only its hand still sends notes. Returns the steps that had to wait. */
    private int train(int rounds, int... speeds) {
        int refused = 0;
        for (long end = round + rounds; round < end; round++) {
            for (int worker = 0; worker < speeds.length; worker++) {
                int taken = 0;
                while (taken < speeds[worker] && draws(worker, 1)) {
                    steps[worker]++;
                    taken++;
                }
                refused += speeds[worker] - taken;
                if (taken > 0) {
                    draws(worker, taken);
                }
                if (travelling[worker] != null) {
                    hands[worker].onBoard(travelling[worker]);
                }
                travelling[worker] = dealer.answer(worker, hands[worker].note(round), round);
            }
        }
        return refused;
    }

    private boolean draws(int worker, int length) {
        return hands[worker].draw(steps[worker], new Hand.Stride("", round, length, fragments, worker != missing))
                != Hand.WAIT;
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "10, 10", "5000, 36"})
    void aFasterWorkerGetsATurnAheadAndThenKeepsThePace(int count, long turn) {
        fragments = count;
        long most = 0;
        while (round < 100) {
            train(1, 3, 1);
            most = Math.max(most, steps[0] - steps[1]);
        }

        assertThat(most).isBetween(turn + 1, turn + 6);
        assertThat(steps[1]).isEqualTo(100);
        assertThat(steps[0]).isBetween(100L, 102L);
        assertThat(dealer.awaited()).isEqualTo(1);
    }

    @Test
    void equalWorkersDoNotWaitInLongRoundsOrAfterALateAnswer() {
        steps[0] = 9;

        assertThat(train(20, 10, 10) + train(1, 30, 30) + train(20, 10, 10)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stalls", "is lost", "misses rounds"})
    void nobodyWaitsForAWorkerThat(String event) {
        assertThat(train(50, 3, 1)).isPositive();
        switch (event) {
            case "stalls" -> train(7, 3, 0);
            case "is lost" -> {
                dealer.onLost(1);
                train(2, 3);
            }
            default -> {
                missing = 1;
                train(3, 3, 1);
            }
        }

        assertThat(train(20, 3)).isZero();
    }

    @Test
    void aLimitEndsWithoutFurtherBoards() {
        train(50, 3, 1);
        steps[0] += 100;
        assertThat(draws(0, 1)).isFalse();

        round += 6;
        assertThat(draws(0, 1)).isTrue();
    }

    @Test
    void workersAreLevelAgainAfterRestartsPausesAndLostBoards() {
        Random random = new Random(1);
        for (int trial = 0; trial < 400; trial++) {
            int[] speeds = random.ints(3, 1, 5).toArray();
            int worker = random.nextInt(3);
            train(1 + random.nextInt(30), speeds);
            switch (random.nextInt(4)) {
                case 0 -> dealer = new Dealer(Numbers.Lane.STEPS);
                case 1 -> hands[worker] = hand(3 + trial);
                case 2 -> travelling[worker] = null;
                default -> train(random.nextInt(20), random.ints(3, 0, 3).toArray());
            }
            long before = Arrays.stream(steps).min().orElseThrow();
            train(200, speeds);

            long lowest = Arrays.stream(steps).min().orElseThrow();
            long pace = Arrays.stream(speeds).min().orElseThrow();
            assertThat(lowest - before).as("trial " + trial).isGreaterThanOrEqualTo(190 * pace);
            assertThat(Arrays.stream(steps).max().orElseThrow() - lowest)
                    .as("trial " + trial)
                    .isLessThanOrEqualTo(fragments * pace + 12);
        }
    }
}
