package laconic.node;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import org.junit.jupiter.api.Test;

/** How long a node waits, in units of no meaning: at least 10, at first 100, at most 1000. */
class AdaptiveTimeoutTest {

    private final AdaptiveTimeout timeout = new AdaptiveTimeout(new RetryBounds(10, 100, 1000));

    /** The time after the last asking at which it is time to ask again. */
    private long waits(long asked) {
        long wait = 0;
        while (!timeout.isOver(asked + wait)) {
            wait++;
        }
        return wait;
    }

    @Test
    void waitsLongerWithEveryRepeat() {
        timeout.ask(0);
        assertThat(waits(0)).isEqualTo(100);
        timeout.askAgain(100);
        assertThat(waits(100)).isEqualTo(200);
        timeout.askAgain(150); // For another reason: the connection is back.
        assertThat(waits(150)).isEqualTo(200);
        timeout.askAgain(350);
        timeout.askAgain(750);
        timeout.askAgain(1550);
        assertThat(waits(1550)).isEqualTo(1000);
    }

    @Test
    void waitsFourTimesAsLongAsTheLongestAnswerTook() {
        timeout.ask(0);
        timeout.answered(50);
        assertThat(waits(0)).isEqualTo(200);
        timeout.ask(100);
        timeout.answered(101);
        assertThat(waits(100)).as("a whole vector may come again").isEqualTo(200);
    }

    @Test
    void givesAQuestionThatIsMuchLargerTheTimeOfAFirstOne() {
        timeout.ask(0, 0);
        timeout.answered(1);
        assertThat(waits(0)).isEqualTo(10);
        timeout.ask(100, 64);
        assertThat(waits(100)).isEqualTo(100);
        timeout.answered(150);
        timeout.ask(200, 64);
        assertThat(waits(200)).isEqualTo(200);
    }

    @Test
    void forgetsALongAnswerInTheEnd() {
        AdaptiveTimeout first = new AdaptiveTimeout(new RetryBounds(10, 1_000_000, 1_000_000));
        first.ask(0);
        first.answered(100_000);
        assertThat(first.isOver(399_999)).isFalse();
        for (long at = 0; at < 300; at++) {
            first.ask(at * 1_000_000);
            first.answered(at * 1_000_000 + 1_000);
        }
        assertThat(first.isOver(299_004_000)).isTrue();
    }

    /** Which of two questions an answer answers is not known: it may be late for the first, or soon after the second. */
    @Test
    void learnsNothingFromARepeatedQuestion() {
        timeout.ask(0);
        timeout.answered(5);
        assertThat(waits(0)).isEqualTo(20);
        timeout.ask(100);
        timeout.askAgain(120);
        timeout.answered(150);
        assertThat(waits(120)).as("the repeat was too soon").isEqualTo(40);
        timeout.ask(200);
        timeout.askAgain(240);
        timeout.answered(244);
        assertThat(waits(240)).as("the first was lost").isEqualTo(20);
    }

    /** Ticks that a lost message has delayed somewhere do not make the next lost one cost more. */
    @Test
    void takesTheShortestTimeOfThoseThatWaitForOthers() {
        timeout.ask(0);
        timeout.answeredInTime(90);
        assertThat(waits(0)).as("a step may have begun before the run").isEqualTo(100);
        timeout.ask(100);
        timeout.answeredInTime(125);
        assertThat(waits(100)).isEqualTo(500);
        timeout.ask(130);
        timeout.answeredInTime(140);
        assertThat(waits(130)).isEqualTo(160);
        timeout.ask(150);
        timeout.answeredInTime(900);
        assertThat(waits(150)).isEqualTo(160);
    }

    @Test
    void isSavedAndStaysWithinTheBoundsOfTheRun() throws DecodeException {
        timeout.ask(0);
        timeout.answered(50);
        StateWriter out = new StateWriter();
        timeout.save(out);
        AdaptiveTimeout same = new AdaptiveTimeout(new RetryBounds(10, 100, 1000));
        same.load(new StateReader(out.saved()));
        same.ask(0);
        assertThat(same.isOver(199)).isFalse();
        assertThat(same.isOver(200)).isTrue();
        AdaptiveTimeout steady = new AdaptiveTimeout(RetryBounds.every(30));
        steady.load(new StateReader(out.saved()));
        steady.ask(0);
        steady.answered(1000);
        assertThat(steady.isOver(29)).isFalse();
        assertThat(steady.isOver(30)).isTrue();
    }
}
