package laconic.script.deal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SitesTest {

    private record Batch(int site, double time) {}

    private final Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
    private final List<Hand> hands = List.of(hand(0), hand(1));
    private final int[] taken = new int[2];
    private long nanos;

    private static Hand hand(int site) {
        Hand hand = new Hand(1, Numbers.Lane.BATCHES, Ledger.EMPTY);
        hand.onSite(new Hand.Site(new Shares(site, List.of(500L, 500L)), false, -1));
        return hand;
    }

    private void talk(int site) {
        nanos += 50_000_000;
        hands.get(site).onBoard(dealer.answer(site, hands.get(site).note(nanos), nanos));
    }

    private void train(int watched, int steps, int... present) {
        for (int turn = 0; turn < 1000 && taken[watched] < steps; turn++) {
            for (int site : present) {
                long number = hands.get(site).draw(0, 1000);
                if (number >= 0) {
                    hands.get(site).receive(number, nanos);
                    hands.get(site).onMerged(++taken[site]);
                }
                talk(site);
            }
        }
    }

    private void loseSecondSite() {
        train(1, 10, 0, 1);
        dealer.onLost(1);
        train(0, 101, 0);
    }

    @Test
    void theNumbersBeyondABreakDoNotCountAsSkipped() {
        loseSecondSite();
        hands.get(0).closePass(Numbers.nextPass(0));
        talk(0);

        assertThat(dealer.turnout().counts()).extracting(Ledger.Site::trained).containsExactly(101L, 10L);
        assertThat(dealer.turnout().counts()).extracting(Ledger.Site::skipped).containsExactly(0L, 90L);
    }

    @Test
    void aRunThatStopsSettlesNoSkippedNumberBeyondTheLastTrainedOne() {
        loseSecondSite();
        hands.get(0).leave();
        talk(0);

        // The sites take turns, so the first one's 101st batch has the number 200.
        assertThat(hands.get(0).board().ledger().settled()).isEqualTo(201);
    }

    @Test
    void theModelLacksASiteUntilThatSiteHasBeenBackForAWhile() {
        loseSecondSite();
        talk(1);
        train(1, 49, 0, 1);
        assertThat(dealer.turnout().absent()).isEmpty();
        assertThat(dealer.turnout().lacking()).containsExactly(1);

        train(1, 50, 0, 1);
        assertThat(dealer.turnout().lacking()).isEmpty();
    }

    @Test
    void aNewDealerKnowsWhichSiteTheModelLacks() {
        loseSecondSite();
        Dealer next = new Dealer(Numbers.Lane.BATCHES);
        next.answer(0, hands.get(0).note(nanos), 0);

        assertThat(next.turnout().lacking()).containsExactly(1);
    }

    @Test
    void aRestartedScriptIsAbsentFromItsLastNoteToItsNextBatch() {
        train(1, 10, 0, 1);
        long lastNote = nanos;
        nanos += 7_000_000_000L;
        Hand restarted = new Hand(2, Numbers.Lane.BATCHES, hands.get(1).board().ledger());
        restarted.onSite(new Hand.Site(new Shares(1, List.of(500L, 500L)), false, -1));
        restarted.onBoard(dealer.answer(1, restarted.note(nanos), nanos));
        nanos += 2_000_000_000L;
        restarted.receive(restarted.draw(0, 1000), nanos);
        dealer.answer(1, restarted.note(nanos), nanos);
        long back = nanos;
        talk(0);

        assertThat(dealer.turnout().counts())
                .extracting(Ledger.Site::absentNanos)
                .containsExactly(0L, back - lastNote);
    }

    @Test
    void aNewSiteBeginsWithoutCounts() {
        List<Ledger.Site> saved = List.of(new Ledger.Site(6, 0, 0, 0), new Ledger.Site(3, 1, 0, 0));
        Hand hand = new Hand(1, Numbers.Lane.BATCHES, new Ledger(15, 9, 0, saved));
        hand.onSite(new Hand.Site(new Shares(0, List.of(12L, 9L, 6L)), false, -1));
        dealer.answer(0, hand.note(0), 0);

        assertThat(dealer.turnout().counts()).extracting(Ledger.Site::trained).containsExactly(6L, 3L, 0L);
    }

    @Test
    void theDealerKnowsForWhomASiteWaits() {
        train(0, 10, 0);
        assertThat(dealer.expectedSites()).containsExactly(1);

        talk(1);
        train(0, 10, 0);
        assertThat(dealer.expectedSites()).isEmpty();
        assertThat(dealer.laggards(nanos)).containsExactly(1);
    }

    @Test
    void theOrderIsThatOfTheBatchesTimes() {
        SplittableRandom random = new SplittableRandom(1);
        for (int trial = 0; trial < 200; trial++) {
            List<Long> counts = random.longs(2 + trial % 6, 1, trial % 2 == 0 ? 8 : 200)
                    .boxed()
                    .toList();
            List<Batch> order = new ArrayList<>();
            for (int site = 0; site < counts.size(); site++) {
                for (int j = 0; j < 2 * counts.get(site); j++) {
                    order.add(new Batch(site, (j + 0.5) / counts.get(site)));
                }
            }
            order.sort(Comparator.comparingDouble(Batch::time));
            for (int place = 0; place < order.size(); place++) {
                assertThat(new Shares(0, counts).owner(Numbers.nextPass(0) + place))
                        .isEqualTo(order.get(place).site);
            }
        }
    }
}
