package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.Seeds;
import org.junit.jupiter.api.Test;

/** Searches for two leaders, a round with two results, and a run that stands still. */
class ElectionTest {

    @Test
    void noRoundHasTwoResultsAndTheRunGoesOnWheneverEnoughMachinesMeet() {
        int seeds = Seeds.of(600);
        long terms = 0;
        for (int seed = 1; seed <= seeds; seed++) {
            ElectionWorld world = new ElectionWorld(seed);
            assertThat(world.violation()).as("seed %d", seed).isNull();
            terms += world.terms();
        }
        assertThat(terms).as("the faults must cause elections").isGreaterThan(3L * seeds);
    }

    @Test
    void theSameHoldsWithStaleAddresses() {
        int seeds = Seeds.of(200);
        long resignations = 0;
        for (int seed = 1; seed <= seeds; seed++) {
            ElectionWorld world = new ElectionWorld(seed, true);
            assertThat(world.violation()).as("seed %d", seed).isNull();
            resignations += world.resignationsOfPlace();
        }
        assertThat(resignations).as("leaders must lose their addresses").isGreaterThan(seeds / 50);
    }
}
