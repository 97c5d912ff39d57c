package laconic.network.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import laconic.network.link.Filler;
import laconic.node.event.MeasuredLinks;
import org.junit.jupiter.api.Test;

/** Tests which link sets the turn, and which uplink counts as slow. */
class LinkRatesTest {

    private final LinkRates rates = new LinkRates();

    private void link(String endpoint, double up, double down) {
        rates.onReport("first", LinkRates.report(endpoint, up));
        rates.onReport(endpoint, LinkRates.report("first", down));
    }

    private MeasuredLinks of(String endpoint, String... joined) {
        return LinkRates.read(LinkRates.bytes(rates.of(endpoint, "first", Set.of(joined), 0.02)));
    }

    @Test
    void theLogTellsAnAssumedRateFromAMeasuredOne() {
        assertThat(LinkRates.described(2e6)).isEqualTo("carries 2000 kbit/s");
        assertThat(LinkRates.described(Filler.LOCAL_RATE)).contains("not measured");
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
        rates.onReport("home", LinkRates.report("office", 4));
        assertThat(of("office", "office")).isEqualTo(new MeasuredLinks(15, 20, 19, 0.02));

        link("office", 30, 25);

        assertThat(of("office", "office")).isEqualTo(new MeasuredLinks(25, 25, 34, 0.02));
    }
}
