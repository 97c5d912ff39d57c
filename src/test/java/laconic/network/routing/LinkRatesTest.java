package laconic.network.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.Stream;
import laconic.network.link.LinkMeter.Rate;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.MeasuredLinks.Capacity;
import org.junit.jupiter.api.Test;

/** Tests which link sets the turn, and which uplink counts as slow. */
class LinkRatesTest {

    private final LinkRates rates = new LinkRates();

    private void link(String endpoint, double up, double down) {
        rates.onReport(endpoint, "first", new Rate(up, true));
        rates.onReport("first", endpoint, new Rate(down, true));
    }

    private MeasuredLinks of(String endpoint, String... joined) {
        return LinkRates.read(LinkRates.bytes(rates.of(endpoint, "first", Set.of(joined), 0.02)));
    }

    @Test
    void theLogTellsAnAssumedRateFromAMeasuredOne() {
        assertThat(LinkRates.described(new Rate(2e6, true))).isEqualTo("carries 2000 kbit/s");
        assertThat(LinkRates.described(new Rate(2e6, false))).isEqualTo("carries at least 2000 kbit/s");
        assertThat(LinkRates.described(RateReporter.LOCAL)).contains("not measured");
    }

    @Test
    void aSlowUplinkIsNotTheSlowestLink() {
        link("office", 15, 20);
        link("home", 2, 50);

        assertThat(of("home", "office", "home")).isEqualTo(new MeasuredLinks(15, 20, 2, 0.02));
        assertThat(of("home", "office", "home").hasSlowUplink()).isTrue();
        assertThat(of("office", "office", "home").hasSlowUplink()).isFalse();
        assertThat(of("first", "office", "home").hasSlowUplink()).isFalse();
    }

    @Test
    void aLowerBoundMakesNoUplinkSlowAndLowersNoRate() {
        rates.onReport("busy", "first", new Rate(12, false));
        rates.onReport("first", "busy", new Rate(25, false));
        assertThat(of("busy", "busy")).isEqualTo(new MeasuredLinks(25, 25, 12, 0.02, false, false));
        assertThat(of("busy", "busy").hasSlowUplink()).isFalse();

        link("busy", 90, 95);
        rates.onReport("busy", "first", new Rate(1, false));

        assertThat(of("busy", "busy")).isEqualTo(new MeasuredLinks(90, 95, 90, 0.02, true, true));
    }

    @Test
    void aMachinesCapacityIsTheSumOfItsFullLinks() {
        link("office", 15, 20);
        link("home", 2, 50);
        rates.onReport("busy", "first", new Rate(1, false));
        rates.onReport("first", "busy", new Rate(5, true));
        MeasuredLinks first = MeasuredLinks.UNKNOWN.with(rates.capacity("first"));

        assertThat(LinkRates.read(LinkRates.bytes(first)).own()).isEqualTo(new Capacity(75, 18));
        assertThat(LinkRates.isNews(first, MeasuredLinks.UNKNOWN)).isTrue();
        assertThat(LinkRates.isNews(first, first)).isFalse();
        assertThat(rates.capacity("busy")).isEqualTo(new Capacity(Double.POSITIVE_INFINITY, 5));
        assertThat(rates.capacity("absent")).isEqualTo(Capacity.UNKNOWN);
    }

    @Test
    void linksThatShareALineHaveItsCapacityTogether() {
        link("office", 4, 4);
        link("home", 4, 4);
        rates.onReport("first", "office", new Rate(4, true, 2));
        rates.onReport("first", "home", new Rate(4, true, 2));

        assertThat(rates.capacity("first").up()).isEqualTo(4);
    }

    @Test
    void onlyAFullLinkGetsASmallerSlice() {
        link("office", 90, 95);
        link("home", 4, 50);
        rates.onReport("busy", "first", new Rate(2, false));
        rates.onReport("first", "busy", new Rate(5, false));

        assertThat(Stream.of("first", "office", "home", "busy", "absent").map(rates::hopedRate))
                .containsExactly(96.0, 90.0, 4.0, 96.0, 0.0);
    }

    @Test
    void aForgottenEndpointLeavesTheSums() {
        link("office", 15, 20);
        rates.onReport("office", "home", new Rate(4, true));

        rates.forget("home");

        assertThat(of("office", "office").uplink()).isEqualTo(15);
    }

    @Test
    void throughARelayAnUplinkIsSlowOnlyBesideAFasterOne() {
        link("home", 4, 50);
        link("office", 5, 40);
        link("phone", 1, 30);
        Set<String> all = Set.of("home", "office", "phone");

        assertThat(rates.relayed("home", all, 0.02)).isEqualTo(new MeasuredLinks(2, 5, 4, 0.04));
        assertThat(all)
                .filteredOn(endpoint -> rates.relayed(endpoint, all, 0.02).hasSlowUplink())
                .containsExactly("phone");
    }

    @Test
    void anEndpointThatHasLeftDoesNotCount() {
        link("office", 15, 100);
        link("phone", 3, 4);

        assertThat(of("office", "office", "phone")).isEqualTo(new MeasuredLinks(3, 4, 15, 0.02));
        assertThat(of("office", "office")).isEqualTo(new MeasuredLinks(100, 100, 15, 0.02));
    }

    @Test
    void aNewReportReplacesTheEarlierOneInTheSums() {
        link("office", 15, 20);
        rates.onReport("office", "home", new Rate(4, true));
        assertThat(of("office", "office")).isEqualTo(new MeasuredLinks(15, 20, 19, 0.02));

        link("office", 30, 25);

        assertThat(of("office", "office")).isEqualTo(new MeasuredLinks(25, 25, 34, 0.02));
    }
}
