package laconic.loop.deal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SiteMeetingTest {

    private final Dealer dealer = new Dealer(Numbers.Lane.BATCHES);
    private final List<Hand> hands = List.of(hand(0), hand(1));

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
            hands.get(each).onBoard(dealer.answer(each, hands.get(each).note(0), 0));
        }
        return hands.get(site).draw(0, 3);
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
