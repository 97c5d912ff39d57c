package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that every slot of a run is placed on a member despite lost messages and crashes. */
class PlacementTest {

    private static final int SEEDS = 1000;

    @Test
    void everyRunContinuesOrEndsByName() {
        assertThat(LongStream.rangeClosed(1, SEEDS)
                        .mapToObj(seed -> {
                            String violation = PlacementSwarm.violation(seed);
                            return violation == null ? null : "seed " + seed + ": " + violation;
                        })
                        .filter(violation -> violation != null))
                .isEmpty();
    }

    /** Seeds that only ever ended would show nothing. */
    @Test
    void mostRunsContinue() {
        assertThat(PlacementSwarm.ends(200).getOrDefault("runs", 0)).isGreaterThan(100);
    }
}
