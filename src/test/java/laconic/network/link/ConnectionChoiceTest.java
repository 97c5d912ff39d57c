package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

/** Tests the choice on a line of 100 Mbit/s with a round trip of 100 ms. */
class ConnectionChoiceTest {

    private static final IntToDoubleFunction CLEAN = connections -> 100e6;
    private static final IntToDoubleFunction LOSSY = connections -> Math.min(100e6, 2e6 * connections);

    private final ConnectionChoice choice = new ConnectionChoice();
    private long millis;
    private double estimate;

    /** Returns the share of the time with one connection. */
    private double send(int seconds, IntToDoubleFunction line, boolean isFull) {
        int withOne = 0;
        for (int k = 0; k < 2 * seconds; k++) {
            withOne += choice.connections() == 1 ? 1 : 0;
            double rate = line.applyAsDouble(choice.connections());
            estimate = choice.triesOne() ? estimate : rate;
            RateSample sample = new RateSample((long) (rate / 16), millis, 500, rate, rate, isFull);
            millis += 500;
            choice.onSample(sample, estimate, 100, millis);
        }
        return withOne / (2.0 * seconds);
    }

    @Test
    void theChoiceFollowsTheLossesInBothDirectionsAndItsTrialsAreRare() {
        assertThat(send(600, CLEAN, true)).isGreaterThan(0.99);

        send(500, LOSSY, true);
        assertThat(send(1000, LOSSY, true)).isLessThan(0.01);

        send(500, CLEAN, true);
        assertThat(send(1000, CLEAN, true)).isGreaterThan(0.99);
    }

    @Test
    void aLossyLinkHasAllConnectionsWithinThreeSeconds() {
        send(3, LOSSY, true);

        assertThat(choice.connections()).isEqualTo(32);
        assertThat(choice.isTrying()).isFalse();
    }

    @Test
    void aLinkThatIsNeverFullKeepsOneConnection() {
        assertThat(send(600, LOSSY, false)).isEqualTo(1);
    }
}
