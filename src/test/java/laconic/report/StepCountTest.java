package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalDouble;
import laconic.node.event.RunEvent;
import laconic.node.event.Tally;
import org.junit.jupiter.api.Test;

class StepCountTest {

    @Test
    void aShortfallNamesEachCause() {
        Tally tally = Tally.of(List.of(new Tally(600, 580, 1, 4, false), new Tally(600, 90, 0, 1, true)));

        assertThat(StepCount.of(tally, new RunEvent.Untrained(9, 0), OptionalDouble.empty(), false, true)
                        .shortfall())
                .containsExactly(
                        "Only 576 of 600 steps have reached the model: 20 were never taken, because the scripts have ended at step 580;"
                                + " 3 were lost with a worker that failed or was cut off, too late for the others to repeat; 1 was not finite or far too large.");
    }

    @Test
    void noWorkerIsBlamedIfNoneWasLost() {
        Tally tally = new Tally(600, 600, 0, 1, false);

        assertThat(StepCount.of(tally, new RunEvent.Untrained(2, 0), OptionalDouble.empty(), false, false)
                        .shortfall())
                .singleElement()
                .asString()
                .startsWith("Only 598 of 600 steps")
                .doesNotContain("worker");
    }

    @Test
    void earlyStoppingIsCountedButIsNoSetback() {
        Tally tally = new Tally(600, 200, 0, 1, false);

        assertThat(StepCount.of(tally, new RunEvent.Untrained(0, 0), OptionalDouble.empty(), true, false))
                .isEqualTo(new StepCount(600, 200, List.of()));
    }
}
