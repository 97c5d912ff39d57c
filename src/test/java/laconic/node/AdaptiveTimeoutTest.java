package laconic.node;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import org.junit.jupiter.api.Test;

/** Tests the time-out that adapts to reply times. In arbitrary units it starts at 100 and stays between 10 and 1000. */
class AdaptiveTimeoutTest {

    private final AdaptiveTimeout timeout = new AdaptiveTimeout(new RetryBounds(10, 100, 1000));

    /** The time from the last request until the retry. */
    private long waits(long asked) {
        long wait = 0;
        while (!timeout.isExpired(asked + wait)) {
            wait++;
        }
        return wait;
    }

    @Test
    void waitsLongerWithEveryRepeat() {
        timeout.onRequest(0);
        assertThat(waits(0)).isEqualTo(100);
        timeout.onRetry(100);
        assertThat(waits(100)).isEqualTo(200);
        timeout.onRetry(150); // For another reason: the connection is back.
        assertThat(waits(150)).isEqualTo(200);
        timeout.onRetry(350);
        timeout.onRetry(750);
        timeout.onRetry(1550);
        assertThat(waits(1550)).isEqualTo(1000);
    }

    @Test
    void waitsFourTimesAsLongAsTheLongestAnswerTook() {
        timeout.onRequest(0);
        timeout.onReply(50);
        assertThat(waits(0)).isEqualTo(200);
        timeout.onRequest(100);
        timeout.onReply(101);
        assertThat(waits(100)).as("a whole vector may come again").isEqualTo(200);
    }

    @Test
    void givesAMuchLargerRequestTheInitialTimeout() {
        timeout.onRequest(0, 0);
        timeout.onReply(1);
        assertThat(waits(0)).isEqualTo(10);
        timeout.onRequest(100, 64);
        assertThat(waits(100)).isEqualTo(100);
        timeout.onReply(150);
        timeout.onRequest(200, 64);
        assertThat(waits(200)).isEqualTo(200);
    }

    @Test
    void forgetsALongAnswerInTheEnd() {
        AdaptiveTimeout first = new AdaptiveTimeout(new RetryBounds(10, 1_000_000, 1_000_000));
        first.onRequest(0);
        first.onReply(100_000);
        assertThat(first.isExpired(399_999)).isFalse();
        for (long at = 0; at < 300; at++) {
            first.onRequest(at * 1_000_000);
            first.onReply(at * 1_000_000 + 1_000);
        }
        assertThat(first.isExpired(299_004_000)).isTrue();
    }

    /** A reply to a repeated request is ambiguous: it may be late for the first or early for the second. */
    @Test
    void learnsNothingFromARepeatedRequest() {
        timeout.onRequest(0);
        timeout.onReply(5);
        assertThat(waits(0)).isEqualTo(20);
        timeout.onRequest(100);
        timeout.onRetry(120);
        timeout.onReply(150);
        assertThat(waits(120)).as("the repeat was too soon").isEqualTo(40);
        timeout.onRequest(200);
        timeout.onRetry(240);
        timeout.onReply(244);
        assertThat(waits(240)).as("the first was lost").isEqualTo(20);
    }

    /** Ticks that a lost message has delayed somewhere do not make the next lost one cost more. */
    @Test
    void takesTheShortestTimeOfThoseThatWaitForOthers() {
        timeout.onRequest(0);
        timeout.onDependentReply(90);
        assertThat(waits(0)).as("a step may have begun before the run").isEqualTo(100);
        timeout.onRequest(100);
        timeout.onDependentReply(125);
        assertThat(waits(100)).isEqualTo(500);
        timeout.onRequest(130);
        timeout.onDependentReply(140);
        assertThat(waits(130)).isEqualTo(160);
        timeout.onRequest(150);
        timeout.onDependentReply(900);
        assertThat(waits(150)).isEqualTo(160);
    }

    @Test
    void isSavedAndStaysWithinTheBoundsOfTheRun() throws DecodeException {
        timeout.onRequest(0);
        timeout.onReply(50);
        StateWriter out = new StateWriter();
        timeout.save(out);
        AdaptiveTimeout same = new AdaptiveTimeout(new RetryBounds(10, 100, 1000));
        same.load(new StateReader(out.saved()));
        same.onRequest(0);
        assertThat(same.isExpired(199)).isFalse();
        assertThat(same.isExpired(200)).isTrue();
        AdaptiveTimeout steady = new AdaptiveTimeout(RetryBounds.fixed(30));
        steady.load(new StateReader(out.saved()));
        steady.onRequest(0);
        steady.onReply(1000);
        assertThat(steady.isExpired(29)).isFalse();
        assertThat(steady.isExpired(30)).isTrue();
    }
}
