package laconic.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Searches the simulated main job for violations. {@code -Dseeds=2000} searches longer. */
class MainJobTest {

    @Test
    void theRunEndsWithOneModelAndEveryStepIsTrainedOrReported() {
        for (int seed = 1; seed <= Integer.getInteger("seeds", 40); seed++) {
            MainJob job = new MainJob(seed);
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }
}
