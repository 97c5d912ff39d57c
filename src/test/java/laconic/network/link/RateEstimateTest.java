package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import laconic.network.link.Arrivals.Arrival;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link Deliveries} and {@link RateEstimate} together, on a {@link VirtualLine} whose true rate is known. */
class RateEstimateTest {

    private static void assertFull(VirtualLine line) {
        assertThat(line.estimate.rate()).isBetween(0.8 * line.rate, 1.05 * line.rate);
        assertThat(line.estimate.isFull()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1e5, 3000", "2e6, 40000", "1e8, 4000000", "1e9, 40000000"})
    void theRoundsShowTheRateAndFollowItDownAndUp(double rate, int bytes) {
        VirtualLine line = new VirtualLine(rate);
        assertFull(line.rounds(10, bytes, 200));
        assertThat(line.roundTrip()).isBetween(19.0, 26.0);

        line.rate = rate / 10;
        assertFull(line.rounds(10, bytes, 200));

        line.rate = rate;
        assertFull(line.rounds(20, bytes, 200));
    }

    @ParameterizedTest
    @ValueSource(strings = {"encoding", "encrypting", "decrypting"})
    void aBusyProcessorGivesOnlyALowerBoundAndNeverLowersTheRate(String pass) {
        VirtualLine line = new VirtualLine(100e6);
        limit(line, pass, 12e6);
        line.rounds(20, 4_000_000, 200);
        assertThat(line.estimate.rate()).isBetween(10e6, 13e6);
        assertThat(line.estimate.isFull()).isFalse();

        limit(line, pass, 2e9);
        assertFull(line.rounds(10, 4_000_000, 200));

        limit(line, pass, 12e6);
        assertFull(line.rounds(60, 4_000_000, 200));
    }

    @ParameterizedTest
    @ValueSource(strings = {"encoding", "encrypting", "decrypting"})
    void aSlowLineIsFoundBesideABusyProcessor(String pass) {
        VirtualLine line = new VirtualLine(10e6);
        limit(line, pass, 30e6);

        assertFull(line.rounds(10, 4_000_000, 200));
    }

    private static void limit(VirtualLine line, String pass, double rate) {
        switch (pass) {
            case "encoding" -> line.encoding = rate;
            case "encrypting" -> line.encrypting = rate;
            default -> line.decrypting = rate;
        }
    }

    /** In an hour the clocks drift apart by 360 ms. */
    @Test
    void smallMessagesNeverLowerTheRate() {
        VirtualLine line = new VirtualLine(100e6).rounds(10, 4_000_000, 200);

        assertFull(line.rounds(3600, 2000, 200));
    }

    @Test
    void singleStallsDoNotLowerTheRate() {
        VirtualLine line = new VirtualLine(100e6).rounds(10, 4_000_000, 200);
        for (int k = 0; k < 20; k++) {
            line.stall(5000);
            assertFull(line.rounds(7, 20_000, 200));
        }
    }

    /** Chunks of 16000 bytes arrive every 160 ms, which is 800 kbit/s. The fourth has nearly arrived when a note overtakes it. */
    @Test
    void aNoteThatOvertakesAChunkDoesNotHideIt() {
        List<RateSample> samples = new ArrayList<>();
        Deliveries deliveries = new Deliveries(moment -> 0, samples::add);
        deliveries.onWrite(100, -1000).onEncrypted(-1000);
        deliveries.onWrite(64_000, 0).onEncrypted(0);
        deliveries.onWrite(100, 600).onEncrypted(600);
        List<Arrival> arrivals = List.of(
                new Arrival(100, -1000, 0),
                new Arrival(32_100, 320, 0),
                new Arrival(48_100, 470, 0),
                new Arrival(48_200, 600, 0),
                new Arrival(64_200, 640, 0));

        deliveries.onAcknowledgement(1000, arrivals, 1000);

        assertThat(samples.getLast().least()).isBetween(760e3, 800e3);
    }

    /** The machine sends for a tenth of a second at the rate that it believes in. */
    private static void sendByEstimate(VirtualLine line, double seconds) {
        for (double end = line.millis + 1e3 * seconds; line.millis < end; ) {
            line.rounds(1, (int) (line.estimate.rate() / 8 / 10), 100);
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {2e5, 1e7})
    void aMachineThatSendsLittleFindsThatItsLineHasRecovered(double slow) {
        VirtualLine line = new VirtualLine(slow).rounds(10, (int) (slow / 8), 100);
        sendByEstimate(line, 60);
        assertFull(line);

        line.rate = 10 * slow;
        sendByEstimate(line, 30);

        assertThat(line.estimate.rate()).isBetween(7 * slow, 10.5 * slow);
    }

    /** The shaper passes the first bursts at once, which looks like five times the rate. */
    @Test
    void aShapersSavingsDoNotPassForARecovery() {
        VirtualLine line = new VirtualLine(3e5);
        line.bucket = 4000;
        line.rounds(10, 100_000, 100);
        for (int second = 0; second < 120; second++) {
            sendByEstimate(line, 1);
            assertThat(line.estimate.rate()).isBetween(2.7e5, 9e5);
        }
    }

    @Test
    void aLinkThatMostlySharesItsLineUsuallyHasItsShare() {
        RateEstimate shared = new RateEstimate();
        for (int k = 0; k < 20; k++) {
            double rate = k % 4 == 0 ? 4e6 : 2e6;
            shared.onSample(new RateSample(125_000, 1000L * k, 1e9 / rate, rate, rate, true));
        }

        assertThat(shared.rate()).isEqualTo(4e6);
        assertThat(shared.usual()).isBetween(2e6, 2.3e6);
    }
}
