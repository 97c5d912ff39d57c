package laconic.script.deal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SiteMeetingTest {

    private final Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
    private final List<Hand> hands = List.of(hand(0), hand(1));
    private long nanos;

    private static Hand hand(int site) {
        Hand hand = new Hand(site, Numbers.Lane.BATCHES, Ledger.EMPTY);
        hand.onSite(site(site, false));
        hand.draw(0, 3);
        return hand;
    }

    private static Hand.Site site(int site, boolean meets) {
        return new Hand.Site(new Shares(site, List.of(2L, 1L)), meets, -1);
    }

    private long draw(int site) {
        for (int each : List.of(0, 1, 0, 1)) {
            hands.get(each).onBoard(dealer.answer(each, hands.get(each).note(nanos), nanos));
        }
        return hands.get(site).draw(0, 3);
    }

    /** The first site then asks for a number that it holds. */
    private void meet() {
        assertEquals(0, draw(0));
        assertEquals(1, draw(1));
        for (int site : List.of(0, 1)) {
            hands.get(site).onSite(site(site, true));
            hands.get(site).onSite(site(site, false));
        }
        assertEquals(Hand.WAIT, draw(0));
        assertEquals(Hand.WAIT, draw(0));
    }

    @Test
    void afterAMeetingASiteGoesOnWhenTheOtherOneDoes() {
        meet();
        draw(1);
        assertEquals(2, draw(0));
    }

    @Test
    void afterAMeetingASiteKnowsBeforeItsNextStepThatTheOtherOneHasStopped() {
        meet();
        Hand.Site finished = new Hand.Site(site(1, false).shares(), false, 2);
        hands.get(1).onSite(finished);
        hands.get(1).leave();
        assertEquals(2, draw(0));
        assertEquals(finished, hands.get(0).board().finished());
    }

    @Test
    void afterAMeetingASiteWaitsForAtMostASecond() {
        meet();
        nanos = 1_000_000_000;
        assertEquals(2, draw(0));
    }

    @Test
    void aSiteEndsItsPassWhileTheSiteWithTheLastNumberWaitsAtAMeeting() {
        assertEquals(0, draw(0));
        assertEquals(1, draw(1));
        assertEquals(Hand.WAIT, draw(1));
        hands.get(0).onSite(site(0, true));
        assertEquals(Hand.OVER, draw(1));
        assertEquals(2, draw(0));
    }
}
