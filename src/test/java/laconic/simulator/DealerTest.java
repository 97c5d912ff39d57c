package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import laconic.Seeds;
import laconic.method.split.SplitRule;
import laconic.script.deal.Dealer;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the dealing of steps under seeded faults, and the effective workers. {@code -Dseeds=1000} tries more seeds. */
class DealerTest {

    @Test
    void everyNumberIsTrainedOnceAndAfterACrashAtLeastOnce() {
        assertThat(LongStream.rangeClosed(1, Seeds.of(40))
                        .mapToObj(seed -> seed + " " + new DealSimulation(seed).violation())
                        .filter(each -> !each.endsWith(" null")))
                .isEmpty();
    }

    @Test
    void theEffectiveWorkersAreAllSpeedsOverTheFastestAndLoseALostWorker() {
        Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
        Hand[] hands = {
            new Hand(1, Numbers.Lane.BATCHES, Ledger.EMPTY),
            new Hand(2, Numbers.Lane.BATCHES, Ledger.EMPTY),
            new Hand(3, Numbers.Lane.BATCHES, Ledger.EMPTY)
        };
        long[] stepMillis = {100, 200, 500};
        for (int worker = 0; worker < hands.length; worker++) {
            for (int step = 0; step < 4; step++) {
                hands[worker].receive(10L * worker + step, step * stepMillis[worker] * 1_000_000);
            }
            dealer.answer(worker, hands[worker].note(0), 0);
        }
        assertThat(dealer.effectiveWorkers()).isCloseTo(1.7, within(1e-9));

        dealer.onLost(1);
        dealer.answer(0, hands[0].note(1), 1);
        assertThat(dealer.effectiveWorkers()).as("without a step").isCloseTo(1.7, within(1e-9));

        hands[0].receive(4, 400_000_001);
        hands[0].receive(5, 500_000_002);
        dealer.answer(0, hands[0].note(2), 2);
        assertThat(dealer.effectiveWorkers()).isCloseTo(1.2, within(1e-6));
    }

    @Test
    void oneEffectiveWorkerIsNotDilutedAndManyGetOneAndAHalfTimesTheirMean() {
        assertThat(SplitRule.outerRate(1)).isEqualTo(1);
        assertThat(SplitRule.outerRate(2)).isCloseTo(1.1667, within(1e-4));
        assertThat(SplitRule.outerRate(8)).isEqualTo(1.5);
    }

    /** Both scripts would stop at 400, but worker 0 finds that the stream has only two numbers. */
    @Test
    void aWorkerLearnsTheEndThatAnotherHasFound() {
        Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
        Hand first = new Hand(1, Numbers.Lane.BATCHES, Ledger.EMPTY);
        Hand second = new Hand(2, Numbers.Lane.BATCHES, Ledger.EMPTY);
        first.draw(0, 400);
        first.onBoard(dealer.answer(0, first.note(0), 0));
        assertThat(List.of(first.draw(0, 400), first.draw(0, 2))).containsExactly(0L, 1L);
        dealer.answer(0, first.note(1), 1);

        second.draw(0, 400);
        second.onBoard(dealer.answer(1, second.note(2), 2));

        assertThat(second.draw(0, 400)).isEqualTo(Hand.OVER);
        assertThat(second.othersLimit(0)).isEqualTo(2);
    }

    @Test
    void aNoteThatComesTwiceIsIgnored() {
        Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
        Hand.Note note = new Hand(1, Numbers.Lane.BATCHES, Ledger.EMPTY).note(0);

        assertThat(dealer.answer(0, note, 0).held()).containsExactly(0L, 1L);
        assertThat(dealer.answer(0, note, 1)).isNull();
    }

    @Test
    void aShorterLoopAfterABreakTakesUpTheNumberThatWasNotTrained() {
        Dealer dealer = new Dealer(Numbers.Lane.STEPS);
        Hand hand = new Hand(1, Numbers.Lane.STEPS, Ledger.EMPTY);
        hand.receive(next(dealer, hand, 0, 1_000_000), 0);
        hand.undo(1);
        hand.closePass(0);

        assertThat(List.of(next(dealer, hand, 0, 1), next(dealer, hand, 0, 1), next(dealer, hand, 1, 3)))
                .containsExactly(0L, Hand.OVER, 1L);
    }

    /** Worker 1 has trained the first pass's last number. It falls silent when all numbers of the short second pass are dealt. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void aSilentWorkersLastBatchOfAPassIsMissedOnlyIfThatWorkerIsLost(boolean isLost, long missed) {
        long second = 1L << Integer.SIZE;
        long late = 20_000_000_000L;
        Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
        Hand busy = new Hand(1, Numbers.Lane.BATCHES, Ledger.EMPTY);
        Hand silent = new Hand(2, Numbers.Lane.BATCHES, Ledger.EMPTY);
        silent.draw(0, 1);
        silent.onBoard(dealer.answer(1, silent.note(0), 0));
        silent.receive(silent.draw(0, 1), 0);
        silent.closePass(second);
        silent.onEnded(1, 1);
        dealer.answer(1, silent.note(0), 0);

        busy.draw(second, second + 1);
        for (long nanos = late; nanos < late + 3; nanos++) {
            busy.onBoard(dealer.answer(0, busy.note(nanos), nanos));
        }
        if (isLost) {
            dealer.onLost(1);
        } else {
            silent.onMerged(1);
            dealer.answer(1, silent.note(late + 3), late + 3);
        }
        dealer.answer(0, busy.note(late + 4), late + 4);

        assertThat(List.of(dealer.missed(), dealer.lost())).containsOnly(missed);
    }

    /** The checkpoint was written when the script had left a pass of ten batches, of which the model had seven. */
    @Test
    void batchesThatAStopHasCutOffTheirPassAreCounted() {
        long second = 1L << Integer.SIZE;
        Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
        Hand hand = new Hand(1, Numbers.Lane.BATCHES, new Ledger(7, 7, 0, List.of()));
        hand.onEnded(10, 10);

        assertThat(next(dealer, hand, second, second + 10)).isEqualTo(second);
        hand.leave();
        dealer.answer(0, hand.note(0), 0);
        assertThat(dealer.missed()).isEqualTo(3);
    }

    /** The saved state says that ten numbers are settled, but the workers have reported only seven. */
    @Test
    void aNumberCountsAsTrainedOnlyIfAWorkerHasReportedIt() {
        Dealer dealer = new Dealer(Numbers.Lane.STEPS);
        Hand hand = new Hand(1, Numbers.Lane.STEPS, new Ledger(10, 7, 0, List.of()));
        hand.receive(next(dealer, hand, 0, 11), 0);
        hand.onEnded(11, 11);
        dealer.answer(0, hand.note(0), 0);
        assertThat(dealer.lost()).as("while the last step travels").isEqualTo(4);

        hand.onMerged(1);
        dealer.answer(0, hand.note(0), 0);

        assertThat(dealer.answer(0, hand.note(0), 0).ledger()).isEqualTo(new Ledger(11, 8, 0, List.of()));
        assertThat(dealer.lost()).isEqualTo(3);
    }

    @Test
    void aSuspectGoesToAnotherWorkerWhichMayLeaveItOut() {
        Dealer dealer = new Dealer(Numbers.Lane.STEPS);
        Hand first = new Hand(1, Numbers.Lane.STEPS, Ledger.EMPTY);
        Hand second = new Hand(2, Numbers.Lane.STEPS, Ledger.EMPTY);
        first.receive(next(dealer, first, 0, 9), 0);
        dealer.answer(1, second.note(0), 0);
        first.undo(1);
        first.blame(List.of(0L), List.of());
        first.onBoard(dealer.answer(0, first.note(0), 0));
        second.onBoard(dealer.answer(1, second.note(0), 0));
        assertThat(second.board().suspects()).containsExactly(0L);

        second.receive(second.draw(0, 9), 0);
        second.undo(1);
        second.blame(List.of(), List.of(0L));
        dealer.answer(1, second.note(0), 0);

        assertThat(next(dealer, first, 0, 9)).isEqualTo(1);
        assertThat(first.board().lastLeftOut()).containsExactly(0L);
        assertThat(first.board().ledger()).isEqualTo(new Ledger(1, 0, 1, List.of()));
    }

    /** Worker 1's script stands still in the first of four epochs of 20 batches, while its JVM sends notes. */
    @Test
    void aStalledScriptGetsNoBatchesOfLaterEpochsUntilItAsksAgain() {
        Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
        Hand busy = new Hand(1, Numbers.Lane.BATCHES, Ledger.EMPTY);
        Hand stalled = new Hand(2, Numbers.Lane.BATCHES, Ledger.EMPTY);
        stalled.draw(0, 20);
        stalled.closePass(0);
        Set<Long> epochsDealt = new TreeSet<>();
        long nanos = 0;
        for (long first = 0; first < 4L << Integer.SIZE; first += 1L << Integer.SIZE) {
            for (long number = 0; number != Hand.OVER; nanos += 100_000_000) {
                stalled.onBoard(dealer.answer(1, stalled.note(nanos), nanos));
                Numbers.unpacked(stalled.board().held()).forEach(each -> epochsDealt.add(each >> Integer.SIZE));
                number = busy.draw(first, first + 20);
                if (number >= 0) {
                    busy.receive(number, nanos);
                }
                busy.onBoard(dealer.answer(0, busy.note(nanos), nanos));
            }
        }
        assertThat(epochsDealt).containsExactly(0L, 1L);

        long fifth = 4L << Integer.SIZE;
        stalled.draw(fifth, fifth + 20);
        stalled.onBoard(dealer.answer(1, stalled.note(nanos), nanos));
        assertThat(stalled.draw(fifth, fifth + 20)).isGreaterThanOrEqualTo(fifth);
    }

    private static long next(Dealer dealer, Hand hand, long from, long limit) {
        long number = hand.draw(from, limit);
        hand.onBoard(dealer.answer(0, hand.note(0), 0));
        return number == Hand.WAIT ? hand.draw(from, limit) : number;
    }
}
