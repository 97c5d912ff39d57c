package laconic.actor.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that a client reports a pause of its own process while the pause may explain a missing reply. */
class PauseDetectorTest {

    private static final long SECOND = 1_000_000_000L;

    private final PauseDetector detector = new PauseDetector(-7 * SECOND);

    private long at(long second) {
        return detector.check(second * SECOND);
    }

    @Test
    void aPauseIsReportedWhileItMayExplainAMissingReply() {
        for (long second = -6; second < 20; second++) {
            assertThat(at(second)).isZero();
        }
        assertThat(at(24)).as("a pause of the collector").isZero();
        assertThat(at(70)).isEqualTo(46);
        assertThat(at(71)).isEqualTo(46);
        assertThat(at(76)).isEqualTo(46);
        assertThat(at(80)).isEqualTo(46);
        assertThat(at(85)).isZero();
    }
}
