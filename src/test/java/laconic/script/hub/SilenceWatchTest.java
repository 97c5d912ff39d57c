package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when the rounds of four workers go on without a silent one. */
class SilenceWatchTest {

    private static final long SECOND = 1_000_000_000L;

    private final SilenceWatch watch = new SilenceWatch(4);
    private long now;

    private void hear(int seconds, int... workers) {
        for (int note = 0; note < 2 * seconds; note++) {
            now += SECOND / 2;
            for (int worker : workers) {
                watch.onMessage(worker, now);
            }
        }
    }

    @Test
    void aWorkerIsGivenUpAfterFourSecondsAndReturnsWithItsNextMessage() {
        hear(4, 0, 1, 3);
        assertThat(watch.givesUp(0.1, worker -> true)).isFalse();
        hear(1, 0, 1, 3);
        assertThat(watch.givesUp(0.1, worker -> true)).isTrue();
        assertThat(watch.reachable().stream()).containsExactly(0, 1, 3, 4);

        assertThat(watch.onMessage(2, now)).isTrue();
        assertThat(watch.reachable().cardinality()).isEqualTo(5);
    }

    @Test
    void longTurnsWaitAndSoDoAllForAWorkerThatServes() {
        hear(10, 0, 1, 3);

        assertThat(watch.givesUp(2, worker -> true)).isFalse();
        assertThat(watch.givesUp(0.1, worker -> worker != 2)).isFalse();
    }

    @Test
    void aPauseOrACutOfTheHubLosesNobody() {
        now += 10 * SECOND;
        hear(1, 0, 1, 3);
        assertThat(watch.givesUp(0.1, worker -> true)).isFalse();
        hear(10, 0);
        assertThat(watch.givesUp(0.1, worker -> true)).isFalse();
    }
}
