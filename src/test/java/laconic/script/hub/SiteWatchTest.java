package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;
import laconic.script.deal.Shares;
import laconic.script.deal.Turnout;
import laconic.script.message.Note;
import laconic.script.message.SiteNote;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SiteWatchTest {

    private final List<String> said = new ArrayList<>();
    private final SiteWatch watch = new SiteWatch(true, event -> said.add(event.text()));

    @BeforeEach
    void begin() {
        SiteNote note = new SiteNote(0, List.of("Oslo", "Lima"), List.of(9L, 9L), true, null, Map.of());
        watch.hear(0, new Note(Note.Status.NONE, Map.of(), null, null, note));
        lima(10, 0, false);
    }

    private void lima(long trained, long skipped, boolean isAbsent) {
        List<Ledger.Site> counts =
                List.of(new Ledger.Site(50, 0, 0, 0), new Ledger.Site(trained, skipped, skipped * 1_000_000_000, 0));
        watch.follow(new Turnout(counts, isAbsent ? List.of(1) : List.of(), List.of(), false));
    }

    @Test
    void aSiteIsBackWithItsFirstStep() {
        lima(10, 4, true);
        lima(10, 9, true);
        lima(10, 12, false);
        assertThat(said).singleElement().asString().startsWith("Lima dropped out after 10 of its batches.");

        lima(11, 12, false);
        lima(12, 12, false);
        assertThat(said).hasSize(2).endsWith("Lima is back. It has been absent for 12 s in all.");
    }

    @Test
    void aRunThatLacksASiteSaysWhetherThatSiteWasSetAside() {
        Ledger.Site count = new Ledger.Site(10, 0, 0, 0);
        watch.follow(new Turnout(List.of(count, count), List.of(1), List.of(1), true));
        assertThat(watch.lack()).isEqualTo("Lima was absent at the end");

        Hand hand = new Hand(1, Numbers.Lane.BATCHES, new Ledger(0, 0, 0, List.of()));
        hand.onSite(new Hand.Site(new Shares(1, List.of(9L, 9L)), false, -2));
        watch.hear(1, new Note(Note.Status.NONE, Map.of(1, hand.note(0)), null, null, null));
        assertThat(watch.lack()).isEqualTo("Lima was set aside after repeated bad updates");
    }

    @Test
    void noSiteDropsOutOfARunThatStops() {
        lima(10, 0, true);
        watch.expectStop(true);
        lima(10, 3, true);

        assertThat(said).isEmpty();
        assertThat(watch.pins()).isTrue();
    }
}
