package laconic.script.deal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Two workers train a pass of 100 batches. The last step of each is not in the model yet. */
class LingerTest {

    private static final long MILLI = 1_000_000;
    private static final long END = 100;

    private final Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
    private final List<Hand> hands =
            List.of(new Hand(1, Numbers.Lane.BATCHES, Ledger.EMPTY), new Hand(2, Numbers.Lane.BATCHES, Ledger.EMPTY));
    private final long[] taken = new long[2];
    private final long[] last = new long[2];
    private long nanos;

    private void talk(int worker) {
        hands.get(worker).onBoard(dealer.answer(worker, hands.get(worker).note(nanos), nanos));
    }

    private void train(long stepMillis) {
        while (taken[0] + taken[1] < END) {
            nanos += stepMillis * MILLI;
            for (int worker = 0; worker < 2; worker++) {
                long number = hands.get(worker).draw(0, END, true);
                if (number >= 0) {
                    hands.get(worker).receive(number, nanos);
                    hands.get(worker).onMerged(taken[worker]++);
                    last[worker] = number;
                }
                talk(worker);
            }
        }
        talk(0);
        assertThat(hands.get(0).draw(0, END, true)).isEqualTo(Hand.OVER);
    }

    private long linger() {
        talk(0);
        return hands.get(0).linger(0, END, true, nanos);
    }

    @Test
    void aWorkerGetsTheLastBatchOfAScriptThatDies() {
        train(100);
        assertThat(linger()).isEqualTo(Hand.WAIT);

        dealer.onScriptLost(1);
        assertThat(linger()).isEqualTo(last[1]);
    }

    @Test
    void itGoesOnWhenAllStepsAreInTheModel() {
        train(100);
        hands.get(0).onMerged(taken[0]);
        assertThat(linger()).isEqualTo(Hand.WAIT);

        hands.get(1).onMerged(taken[1]);
        talk(1);
        assertThat(linger()).isEqualTo(Hand.OVER);
    }

    @Test
    void itGivesUpOnAWorkerThatReportsNothing() {
        train(100);
        long began = nanos;
        while (linger() == Hand.WAIT && nanos - began < 10_000 * MILLI) {
            nanos += 100 * MILLI;
            talk(1);
        }
        assertThat(nanos - began).isBetween(1000 * MILLI, 3000 * MILLI);
    }

    @Test
    void aShortPassIsNotWorthTheWait() {
        train(2);
        assertThat(linger()).isEqualTo(Hand.OVER);
    }
}
