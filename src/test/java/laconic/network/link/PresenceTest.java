package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PresenceTest {

    private final Presence presence = new Presence(Duration.ofSeconds(10));

    PresenceTest() {
        presence.onOpened();
    }

    private double secondsUntil(Presence.Verdict verdict) {
        int ticks = 1;
        while (presence.tick(false) != verdict) {
            ticks++;
        }
        return ticks * Presence.TICK_MILLIS / 1000.0;
    }

    /** The last heartbeat may have come 2 s before an outage of 10 s, and dialling may take 2 s after it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSilentEndIsDialledAfterFourSecondsAndLostAfterFourteen(boolean isDirect) {
        presence.onPath(isDirect);

        assertThat(secondsUntil(Presence.Verdict.INTERRUPTED)).isEqualTo(4);
        assertThat(4 + secondsUntil(Presence.Verdict.LOST)).isEqualTo(14.5);
    }

    @ParameterizedTest
    @CsvSource({"true, 3.5", "false, 14.5"})
    void aClosedConnectionMeansADeadProcessOnlyWithNothingInBetween(boolean isDirect, double seconds) {
        presence.onPath(isDirect);
        presence.onClosed();

        assertThat(secondsUntil(Presence.Verdict.LOST)).isEqualTo(seconds);
    }

    @Test
    void aLinkThatNeverGetsABulkConnectionIsLost() {
        for (int opening = 0; opening < 8; opening++) {
            assertThat(presence.tick(true)).isEqualTo(Presence.Verdict.HEARD);
            presence.onOpened();
        }

        assertThat(presence.tick(true)).isEqualTo(Presence.Verdict.LOST);
    }

    @Test
    void eachOutageHasTheWholeTime() {
        for (int outage = 0; outage < 3; outage++) {
            presence.onClosed();
            for (int tick = 0; tick < 20; tick++) {
                assertThat(presence.tick(false)).isEqualTo(Presence.Verdict.INTERRUPTED);
            }
            presence.onOpened();
            assertThat(presence.tick(false)).isEqualTo(Presence.Verdict.HEARD);
        }
    }
}
