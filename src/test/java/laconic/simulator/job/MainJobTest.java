package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches the simulated main job for violations. {@code -Dseeds=2000} searches longer. */
class MainJobTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRunEndsWithOneModelAndEveryStepIsTrainedOrReported(boolean hasOwnData) {
        for (int seed = 1; seed <= Seeds.of(hasOwnData ? 20 : 40); seed++) {
            MainJob job = new MainJob(seed, hasOwnData);
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thatHoldsIfTheFirstMachineTrainsNothing(boolean hasOwnData) {
        boolean hasFetchedModel = false;
        for (int seed = 1; seed <= Seeds.of(5, 10); seed++) {
            MainJob job = new MainJob(seed, hasOwnData, false);
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
            hasFetchedModel |= job.hasModelOfStop();
        }
        assertThat(hasFetchedModel).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thatHoldsIfHalfOfTheWorkersSend(boolean hasOwnData) {
        for (int seed = 1; seed <= Seeds.of(10); seed++) {
            MainJob job = new MainJob(seed, hasOwnData).withParticipation(0.5);
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gossipKeepsTheMeanAndEndsWithOneModel(boolean hasOwnData) {
        for (int seed = 1; seed <= Seeds.of(hasOwnData ? 10 : 20); seed++) {
            MainJob job = new MainJob(seed, hasOwnData, seed % 4 > 0).withGossip();
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRareNotesOfASlowLinkLoseNoStep(boolean hasOwnData) {
        for (int seed = 1; seed <= Seeds.of(10); seed++) {
            MainJob job = new MainJob(seed, hasOwnData).withMeasuredRate(30_000);
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aWorkerThatWasRemovedDuringAnOutageIsDealtNoSteps(boolean hasOwnData, boolean gossips) {
        double[] outageSeconds = {1.5, 3.5, 20};
        for (int seed = 1; seed <= Seeds.of(outageSeconds.length, 6); seed++) {
            MainJob job = MainJob.withRemoval(seed, hasOwnData, outageSeconds[seed % outageSeconds.length]);
            assertThat((gossips ? job.withGossip() : job).violation())
                    .as("seed %d: %s", seed, job)
                    .isNull();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aScriptThatRestartsHoldsUpNobody(boolean hasOwnData, boolean gossips) {
        for (int seed = 1; seed <= Seeds.of(hasOwnData || gossips ? 6 : 16); seed++) {
            MainJob job = MainJob.withRestart(seed, hasOwnData);
            assertThat((gossips ? job.withGossip() : job).violation())
                    .as("seed %d: %s", seed, job)
                    .isNull();
        }
    }

    @Test
    void mostRoundsOfAnOverlapLeaveBeforeTheirReport() {
        int early = 0;
        int all = 0;
        for (int seed = 1; seed <= Seeds.of(5, 10); seed++) {
            MainJob job = new MainJob(seed);
            job.scripts.alwaysOverlaps = true;
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
            early += job.scripts.earlyRounds;
            all += job.scripts.n * job.scripts.fragments.size();
        }
        assertThat(early).isGreaterThan(all / 2);
    }

    @Test
    void killsAtTheVeryEndLoseNoStepWithoutAWord() {
        for (int seed = 1; seed <= Seeds.of(20); seed++) {
            MainJob job = MainJob.withKillsAtEnd(seed);
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }

    @Test
    void thatHoldsWithEqualSteps() {
        for (int seed = 1; seed <= Seeds.of(4); seed++) {
            MainJob job = MainJob.withRestart(seed, false).withEqualSteps();
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
            assertThat(job.kills.hasKilled()).isTrue();
        }
    }

    @Test
    void aWorkerThatIsSilentAtTheVeryEndKeepsItsStepsAndGetsTheFinalModel() {
        for (int seed = 1; seed <= Seeds.of(10); seed++) {
            MainJob job = MainJob.withSilenceAtEnd(seed, 13);
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }

    /** In this seed a script is a round behind the other one, because two rounds are in flight. */
    @Test
    void workersMeetInOneRoundAlthoughOneIsBehind() {
        assertThat(new MainJob(1005).violation()).isNull();
    }

    /** All machines die, and one goes on from an older checkpoint. Another returns in the very round of its own, newer state. */
    @Test
    void theLedgerOfLostRoundsSettlesNoStep() {
        assertThat(new MainJob(1577).violation()).isNull();
    }

    /** In this seed the site of worker 0 leaves, and its machine is silent after the handover. */
    @Test
    void theModelWithAllSitesIsFetchedFromASiteThatStays() {
        assertThat(new MainJob(36, true, false).violation()).isNull();
    }

    /** In the first seed the site's process survives its absence, and in the second it does not. */
    @Test
    void aSiteThatReturnsWritesNoCheckpointBeforeItHearsOfThePin() {
        assertThat(new MainJob(149, true).withMeasuredRate(30_000).violation()).isNull();
        assertThat(MainJob.withRemoval(50, true, 20).violation()).isNull();
    }

    @Test
    void withEqualStepsTheRunEndsWithOneModelAndNoWorkerGetsFarAhead() {
        for (int seed = 1; seed <= Seeds.of(10); seed++) {
            MainJob job = new MainJob(seed).withEqualSteps();
            assertThat(job.violation()).as("seed %d: %s", seed, job).isNull();
        }
    }

    @Test
    void aSlowLinkCarriesFewerNotes() {
        MainJob slow = new MainJob(5).withMeasuredRate(30_000);
        MainJob fast = new MainJob(5).withMeasuredRate(1e6);

        assertThat(slow.violation()).isNull();
        assertThat(fast.violation()).isNull();
        assertThat(slow.scripts.boards).isLessThan(fast.scripts.boards / 2);
    }

    /** A slice moves just then, so a worker with unsent steps skips a round. */
    @Test
    void theLastMeetingWaitsForAWorkerThatHasSkippedARound() {
        assertThat(new MainJob(101, false, false).violation()).isNull();
    }

    @Test
    void aPeerThatReturnsAtTheVeryEndDoesNotReplaceTheOthersModels() {
        assertThat(new MainJob(601).withGossip().violation()).isNull();
    }

    @Test
    void theKeptModelHasNoStepsFromAfterASiteHasLeft() {
        assertThat(new MainJob(266, true).withGossip().violation()).isNull();
    }

    @Test
    void aPeerThatHasMissedTheFinalMeanFetchesItFromAnother() {
        assertThat(new MainJob(634).withGossip().violation()).isNull();
    }
}
