package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import laconic.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Searches whole jobs for violations. {@code -Dseeds=5000} searches longer, and {@code -Dseed=N} prints one job's story. */
class WholeJobTest {

    /** Fewer than one job in twenty has these, so only a long search must meet them. */
    private static final Set<Episode> RARE =
            EnumSet.of(Episode.PLACE_LOST, Episode.REFUSED_STOP, Episode.REINSTALL, Episode.ALL_CHECKPOINTS_LOST);

    private static final int LONG_SEARCH = 1000;

    private record Result(long seed, String violation, Set<Episode> episodes) {
        static Result of(long seed) {
            WholeJob job = new WholeJob(seed);
            if (job.violation() != null) { // A long search shows it at once.
                System.out.println("seed " + seed + ": " + job.violation());
            }
            return new Result(seed, job.violation(), job.story().episodes());
        }
    }

    /** On a busy machine, 5000 seeds take longer than the usual limit. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void oneLeaderCommitsNoProgressOrStepIsLostAndEveryCommandEnds() {
        int count = Seeds.of(80, 160);
        LongStream seeds = LongStream.rangeClosed(1, count);
        List<Result> results = (count < LONG_SEARCH ? seeds : seeds.parallel())
                .mapToObj(Result::of)
                .toList();
        Map<Episode, Integer> jobs = new EnumMap<>(Episode.class);
        results.forEach(each -> each.episodes.forEach(episode -> jobs.merge(episode, 1, Integer::sum)));
        System.out.println("of " + count + " jobs: " + jobs);

        List<Long> failed = results.stream()
                .filter(each -> each.violation != null)
                .map(Result::seed)
                .toList();
        if (!failed.isEmpty()) {
            WholeJob first = new WholeJob(failed.get(0));
            fail(
                    "the seeds %s fail; mvn test -Dtest='WholeJobTest#replay' -Dseed=%d replays the first: %s%n%s",
                    failed, failed.get(0), first.violation(), first.story());
        }
        assertThat(jobs.keySet())
                .containsAll(
                        count < LONG_SEARCH
                                ? EnumSet.complementOf(EnumSet.copyOf(RARE))
                                : EnumSet.allOf(Episode.class));
    }

    @Test
    void oneSeedGivesOneStory() {
        for (int seed = 1; seed <= 2; seed++) {
            assertThat(new WholeJob(seed).story())
                    .hasToString(new WholeJob(seed).story().toString());
        }
    }

    /** One site leaves a moment before the other, and the run continues. The leader's disk is lost after the result. */
    @Test
    void aStopLosesNoBatchThatWasSkippedAheadOfTheScripts() {
        assertThat(new WholeJob(244).violation()).isNull();
    }

    /** A worker is lost during the last steps, and the leader after its result. */
    @Test
    void aLastStateDoesNotSettleTheStepsOfALostWorker() {
        assertThat(new WholeJob(4188).violation()).isNull();
    }

    @Test
    void replay() {
        WholeJob job = new WholeJob(Long.getLong("seed", 1));
        if (System.getProperty("seed") != null) {
            System.out.println(job.story());
        }
        assertThat(job.violation()).isNull();
    }
}
