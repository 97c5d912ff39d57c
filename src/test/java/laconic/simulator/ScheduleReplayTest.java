package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a run under faults equals the reference algorithm on the recorded participation, bit for bit, without needless repairs.
 * {@code -Dseeds=} runs more.
 */
class ScheduleReplayTest {

    private static final int FEW = 10;
    private static final int SEEDS = Integer.getInteger("seeds", 40);

    @Tag("long")
    @ParameterizedTest
    @EnumSource(MethodCase.class)
    void computesThePlainMethodUnderFaults(MethodCase method) {
        check(method, 1, FEW);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(MethodCase.class)
    @Tag("slow")
    void computesThePlainMethodUnderMoreFaults(MethodCase method) {
        check(method, FEW + 1, SEEDS);
    }

    private static void check(MethodCase method, int first, int last) {
        long missed = 0;
        for (long seed = first; seed <= last; seed++) {
            Swarm swarm = new Swarm(method, seed);
            assertThat(swarm.violation()).as("%s, seed %d", method, seed).isNull();
            missed += swarm.missed();
        }
        assertThat(missed)
                .as("uplinks that did not count: the faults did something")
                .isGreaterThan((last - first) / (method == MethodCase.PP_MARINA ? 10 : 1));
    }
}
