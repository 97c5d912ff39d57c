package laconic.script.choice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.compress.Identity;
import laconic.compress.Senders;
import laconic.math.ModelLayer;
import laconic.node.event.MeasuredLinks;
import laconic.node.slice.SliceLayout;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the automatic settings on {@link TwoMachines}. */
class CalibrationTest {

    private final TwoMachines run = new TwoMachines();

    /** The share of the next ten seconds in which the link carries the model. */
    private double linkShareAfter(double seconds) {
        run.train(seconds);
        return run.measure(10).linkShare();
    }

    @ParameterizedTest
    @CsvSource({"2e6", "20e6", "100e6", "200e6"})
    void fillsTheLinkWithShortRoundsAndSmallTrials(double link) {
        run.rate = link;

        AutomaticChoice choice = run.train(60);

        assertThat(linkShareAfter(0)).isBetween(0.5, 1.0);
        assertThat(choice.steps()).isLessThanOrEqualTo(link < 10e6 ? 5 : 3);
        assertThat(run.longestExchange).isLessThanOrEqualTo(1);
        assertThat(run.announced)
                .singleElement()
                .asString()
                .contains("fragments = " + choice.fragments(), "step = 1.25");
        assertThat(run.disagreements).isZero();
    }

    /** Copying limits a round to a quarter of the model. With two bits that would take 74 % of the round, or 34 % on the faster link. */
    @ParameterizedTest
    @CsvSource({"400e6, 1", "1e9, 2"})
    void moreBitsNeedMuchRoom(double link, int bits) {
        run.rate = link;
        run.pausePerModel = 0.0875;

        assertThat(run.train(60)).isEqualTo(new AutomaticChoice(1, 4, bits));
    }

    @Test
    void aFastLinkGetsNoCompression() {
        run.rate = 100e9;
        run.pausePerModel = 0.001;

        assertThat(run.train(60)).isEqualTo(new AutomaticChoice(1, 1, 32));
        assertThat(run.machines.get(0).compressor(run.round)).isEqualTo(new Identity());
    }

    /** Copying the model takes 0.25 s, which is 10 % of 10 steps. */
    @Test
    void slowCopiesLengthenTheTurnAndTheLinkCarriesMoreBits() {
        run.rate = 1e9;
        run.pausePerModel = 0.25;

        AutomaticChoice choice = run.train(60);

        assertThat(choice.steps() * choice.fragments()).isBetween(10, 12);
        assertThat(choice.bits()).isGreaterThan(1);
    }

    /** As when TCP has lost its estimate of the rate, just while the run tries shorter rounds. */
    @Test
    void aDisturbanceJustAfterAChangeDoesNotMislead() {
        run.latency = 0.15;
        AutomaticChoice before = run.train(60);
        run.latency = 0.02;
        while (run.oneRound().equals(before)) {
            assertThat(run.seconds).isLessThan(120);
        }
        run.rate /= 3;
        run.train(12);
        run.rate *= 3;

        assertThat(linkShareAfter(12)).isBetween(0.7, 1.0);
    }

    /** A token bucket lets small messages pass faster than the link's rate, so larger ones always look promising. A ninth just fits a step. */
    @Test
    void aLinkThatLetsBurstsPassGetsItsBestSizeAndFewFurtherTries() {
        run.burst = 8e6;
        run.rate = 30e6;
        AutomaticChoice usual = run.train(600);
        int trials = 0;
        for (AutomaticChoice last = usual; run.seconds < 1200; ) {
            AutomaticChoice now = run.oneRound();
            trials += last.equals(usual) && !now.equals(usual) ? 1 : 0;
            last = now;
        }

        assertThat(usual).isEqualTo(new AutomaticChoice(1, 9, 1));
        assertThat(trials).isLessThanOrEqualTo(5);
    }

    @Test
    void choosesAgainWhenTheLinkChangesForGood() {
        run.train(60);

        for (double link : new double[] {10e6, 100e6}) {
            run.rate = link;
            assertThat(linkShareAfter(60)).isBetween(0.5, 1.0);
        }

        assertThat(run.announced).hasSize(3);
    }

    @Test
    void choosesAgainWhenTheStepChanges() {
        AutomaticChoice before = run.train(60);
        run.step = 1;

        assertThat(run.train(120).load()).isGreaterThanOrEqualTo(3 * before.load());
    }

    @Test
    void choosesAgainWhenCopyingGetsFaster() {
        run.pausePerModel = 0.5;
        AutomaticChoice before = run.train(60);
        run.pausePerModel = 0.05;

        assertThat(before.steps() * before.fragments()).isGreaterThanOrEqualTo(20);
        AutomaticChoice after = run.train(60);
        assertThat(after.steps() * after.fragments()).isLessThanOrEqualTo(10);
    }

    /** The first round loads the whole model. With one stall, two of the first measurement's three pauses are long. */
    @Test
    void theFirstLoadAndOneStallDoNotLengthenTheRounds() {
        for (double pause : new double[] {0.4, 1}) {
            run.extraPause = pause;
            run.oneRound();
        }
        run.extraPause = 0;

        assertThat(run.linkShare(run.train(15))).isBetween(0.5, 1.0);
    }

    @Test
    void aShortDisturbanceChangesNothing() {
        AutomaticChoice before = run.train(60);
        run.rate /= 4;
        run.train(3);
        run.rate *= 4;

        assertThat(run.train(60)).isEqualTo(before);
        assertThat(run.announced).hasSize(1);
    }

    /** A turn has about ten rounds. A search may have just begun, and its smallest messages take five rounds more. */
    @Test
    void aMeetingTakesAboutOneTurnWheneverItBegins() {
        for (int before = 0; before < 60; before++) {
            TwoMachines fresh = new TwoMachines();
            fresh.latency = 0.25;
            fresh.jitter = 0.3;
            fresh.train(60);
            fresh.rate = 50e6;
            for (int each = 0; each < before; each++) {
                fresh.oneRound();
            }

            assertThat(fresh.roundsOfMeeting()).as("after %d rounds", before).isLessThanOrEqualTo(30);
        }
    }

    @Test
    void aMeetingBeginsNoSearch() {
        AutomaticChoice before = run.train(60);
        run.smallestRounds = 0;
        run.rate /= 4;
        run.train(9);
        int searched = run.smallestRounds;
        run.stepless = true;

        assertThat(run.train(60)).isEqualTo(before);
        assertThat(run.smallestRounds).isEqualTo(searched).isZero();
    }

    @Test
    void aFirstMachineThatReturnsDuringAMeetingLeavesTheSmallestMessages() {
        run.train(60);
        run.machines.set(0, run.machine());
        run.hub = run.hub(1);

        assertThat(run.roundsOfMeeting()).isLessThanOrEqualTo(30);
    }

    @Test
    void aFirstMachineThatReturnsKeepsTheChoiceUntilTheLinkChanges() {
        AutomaticChoice before = run.train(60);
        run.smallestRounds = 0;
        run.lost.set(0);
        assertThat(run.train(60)).as("without worker 0").isEqualTo(before);
        run.lost.clear();
        run.machines.set(0, run.machine());
        run.hub = run.hub(1);

        assertThat(run.train(60)).isEqualTo(before);
        assertThat(run.at(0)).isEqualTo(before);
        assertThat(run.smallestRounds).isZero();
        assertThat(run.announced).hasSize(1);
        run.rate /= 10;
        assertThat(linkShareAfter(60)).isBetween(0.5, 1.0);
    }

    /** Every other exchange takes a second longer. A search has four rounds with the smallest messages. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aLossyLinkGetsItsChoiceSoonAndFewFurtherSearches(int seed) {
        run.random.setSeed(7919 * seed + 13);
        run.latency = 0.1;
        run.jitter = 0.3;
        run.stalls = 0.5;

        run.train(70);
        assertThat(run.announced).isNotEmpty();
        run.smallestRounds = 0;
        run.train(1800);

        assertThat(run.smallestRounds).isLessThanOrEqualTo(4 * 4);
    }

    @Test
    void aLossyLinkNeverKeepsSmallMessages() {
        for (int seed = 0; seed < 200; seed++) {
            TwoMachines fresh = new TwoMachines();
            fresh.random.setSeed(7919 * seed + 13);
            fresh.latency = 0.1;
            fresh.jitter = 0.3;
            fresh.stalls = 0.5;
            fresh.expectLink(seed % 2 == 0 ? fresh.rate : Double.NaN);

            // At one of the two moments a new search may have just begun.
            int fragments =
                    Math.min(fresh.train(300).fragments(), fresh.train(100).fragments());

            assertThat(fragments).as("seed %d", seed).isLessThan(100);
        }
    }

    @Test
    void aWorkerThatComesLaterGetsTheChoiceWithoutASearch() {
        run.lost.set(1);
        AutomaticChoice before = run.train(60);
        run.lost.clear();
        run.train(4);
        run.smallestRounds = 0;

        assertThat(run.linkShare(before)).isBetween(0.5, 1.0);
        assertThat(run.train(60)).isEqualTo(before);
        assertThat(run.smallestRounds).isZero();
    }

    @ParameterizedTest
    @CsvSource({"20e6, 0.05, 0.15", "100e6, 0.05, 0.15", "400e6, 0.05, 0.15", "100e9, 0.001, 0.9"})
    void aSteadyLinkWithJitterGetsNoFurtherSearch(double link, double pause, double share) {
        run.rate = link;
        run.pausePerModel = pause;
        run.jitter = share;
        run.train(120);
        run.smallestRounds = 0;

        run.train(3600);

        assertThat(run.smallestRounds).isZero();
    }

    @Test
    void theHubChoosesWithoutTheFirstWorker() {
        run.lost.set(0);

        assertThat(run.linkShare(run.train(90))).isBetween(0.5, 1.0);
    }

    @ParameterizedTest
    @CsvSource({"2e6", "20e6", "100e6"})
    void aMeasuredLinkIsInUseFromTheFifthRound(double link) {
        run.rate = link;
        run.expectLink(link);

        run.train(4 * run.step);

        assertThat(run.measure(1e-9).linkShare()).isBetween(0.2, 1.0);
        assertThat(linkShareAfter(10)).isBetween(0.5, 1.0);
        assertThat(run.longestExchange).isLessThanOrEqualTo(1);
    }

    /** An uplink of a tenth may take 70 % of the downlink's time: 10 / 0.7 turns. In a meeting it may take three times as long. */
    @Test
    void aSlowUplinkIsSpreadOverTurnsAndTheRunSaysSo() {
        run.expectLink(run.rate);
        run.machines.get(1).expectLinks(() -> new MeasuredLinks(run.rate, run.rate, run.rate / 10, run.latency));

        run.train(60);

        assertThat(run.machines.get(0).turns(run.round)).isEqualTo(1);
        assertThat(run.machines.get(1).turns(run.round)).isEqualTo(15);
        run.stepless = true;
        run.oneRound();
        run.oneRound();
        assertThat(run.machines.get(1).turns(run.round)).as("a short wait").isEqualTo(15);
        run.train(2);
        assertThat(run.machines.get(1).turns(run.round)).isEqualTo(5);
        assertThat(run.told)
                .containsExactly("Worker 1 has a slow uplink: 10.0 Mbit/s, where the slowest downlink has 100."
                        + " It gets every answer, and sends only as much as its link allows.");
    }

    /** With rows of 10 entries a direction adds 4.25 / 10 bits to the 17 / 16 of an entry. So 10 / 0.7 turns become just over 20. */
    @Test
    void withOwnDataTheChoiceNamesTheFactorsAndASlowUplinkCountsThem() {
        List<ModelLayer> layers = List.of(new ModelLayer("w", 0, TwoMachines.PARAMETERS / 10, 10));
        LocalStepPlan plan = new LocalStepPlan(
                LocalStepPlan.AUTO,
                LocalStepPlan.AUTO,
                true,
                LocalStepPlan.AUTO,
                SliceLayout.equal(2, 2),
                ServerRule.SPLIT,
                Senders.ALL);
        run.machines.replaceAll(each -> (SettingsSchedule) plan.automatic(layers, true));
        run.hub = plan.calibration(layers, true, 0);
        run.expectLink(run.rate);
        run.machines.get(1).expectLinks(() -> new MeasuredLinks(run.rate, run.rate, run.rate / 10, run.latency));

        run.train(60);

        assertThat(run.machines.get(1).turns(run.round)).isEqualTo(21);
        assertThat(run.machines.get(1).uplinkRank()).isEqualTo(1);
        assertThat(plan.automatic(layers, false).uplinkRank()).isZero();
        assertThat(run.announced.get(0))
                .contains("up { type = low-rank-signs, rank = 1, bits = 1 }", "down { type = block-signs, bits = 1 }");
    }

    @Test
    void aSlowUplinkSendsEverythingIfTheStepsAreLongEnough() {
        run.step = 60;
        run.machines.get(1).expectLinks(() -> new MeasuredLinks(run.rate, run.rate, run.rate / 10, run.latency));

        run.train(20 * run.step);

        assertThat(run.machines.get(1).turns(run.round)).isEqualTo(1);
        assertThat(run.told).isEmpty();
    }

    /** Worker 0 serves the model and reports 0.3 s late. Its exchange then seems short, and the other's long. */
    @ParameterizedTest
    @CsvSource({"0, 0.5", "-1, 0.2"})
    void theOnlyHostsExchangeDoesNotHideTheLink(int onlyHost, double expected) {
        SortedMap<Integer, RecentTimes> replies = new TreeMap<>();
        for (double exchange : new double[] {0.2, 0.8}) {
            RecentTimes times = new RecentTimes();
            times.add(new RoundSettings.Times(7, 2, 0.5, 0, exchange));
            replies.put(replies.size(), times);
        }

        assertThat(RecentTimes.combine(new AutomaticChoice(2, 4, 1), replies, 7, 8, onlyHost, false)
                        .exchange())
                .isCloseTo(expected, within(1e-6));
    }

    @Test
    void longStepsGetHalfTheModelInTheFourthRoundAndThenAll() {
        run.step = 4;
        run.expectLink(run.rate);
        run.train(3 * run.step);

        assertThat(run.oneRound().fragments()).isLessThanOrEqualTo(2);
        assertThat(run.train(3 * run.step).fragments()).isEqualTo(1);
        assertThat(run.longestExchange).isLessThan(run.step);
        assertThat(run.disagreements).isZero();
    }

    @Test
    void aLargeModelHasLargeFragmentsOnlyIfTheyGainMuch() {
        RoundCosts shortSteps = new RoundCosts(0.25, 0, 0.25, 5, 0, 0);
        RoundCosts longSteps = new RoundCosts(10, 0, 0.25, 5, 0, 0);
        RoundCosts slowLink = new RoundCosts(0.25, 0, 0.25, 15, 0, 0);

        assertThat(AutomaticChoice.of(shortSteps, 20_000_000, 32).fragments()).isLessThan(12);
        assertThat(AutomaticChoice.of(shortSteps, 480_000_000, 32).fragments()).isGreaterThanOrEqualTo(12);
        assertThat(AutomaticChoice.of(slowLink, 480_000_000, 32).fragments()).isGreaterThanOrEqualTo(480 / 17);
        assertThat(AutomaticChoice.of(longSteps, 480_000_000, 32).fragments()).isEqualTo(1);
    }

    /** The first row is from the benchmark busy. Workers that align their steps, or a much faster worker, do not delay the slowest one. */
    @ParameterizedTest
    @CsvSource({"true, 0.25, 2.45", "false, 0.25, 2", "true, 0.025, 2"})
    void stepsThatDoNotEndTogetherLengthenARound(boolean ownPace, double otherStep, double expected) {
        SortedMap<Integer, RecentTimes> replies = new TreeMap<>();
        for (double own : new double[] {0.25, otherStep}) {
            RecentTimes times = new RecentTimes();
            times.add(new RoundSettings.Times(7, 2, 2 * own, 0, 0.46));
            replies.put(replies.size(), times);
        }
        AutomaticChoice choice = new AutomaticChoice(2, 8, 1);
        Measurement measured = RecentTimes.combine(choice, replies, 7, 8, 0, ownPace);

        assertThat(new RoundCosts(0.25, measured.skew(), measured.exchange(), 0, 0, 0).expectedSteps(choice))
                .isCloseTo(expected, within(0.1));
    }

    /** The rows are from a real run of four machines, whose steps took 0.135 s. */
    @ParameterizedTest
    @CsvSource({"3, 0.095, 1.53", "1, 0.2, 2.3"})
    void aRoundOfFourWorkersWaitsForTheLastOfTheirSteps(int fragments, double exchange, double steps) {
        SortedMap<Integer, RecentTimes> replies = new TreeMap<>();
        for (int worker = 0; worker < 4; worker++) {
            replies.computeIfAbsent(worker, absent -> new RecentTimes())
                    .add(new RoundSettings.Times(7, 1, 0.135, 0, exchange));
        }
        AutomaticChoice choice = new AutomaticChoice(1, fragments, 1);
        Measurement measured = RecentTimes.combine(choice, replies, 7, 8, 0, true);

        assertThat(new RoundCosts(0.135, measured.skew(), measured.exchange(), 0, 0, 0).expectedSteps(choice))
                .isCloseTo(steps, within(0.05));
    }

    @Test
    void theFirstChoiceIsSoonCorrectedWhenTheRunHasWarmedUp() {
        run.rate = 70e6;
        while (run.announced.isEmpty()) {
            assertThat(run.seconds).isLessThan(60);
            run.oneRound();
        }
        double cold = run.oneRound().fragments();
        run.rate = 100e6;

        assertThat((double) run.train(6).fragments()).isLessThan(cold);
    }

    @Test
    void theHubSaysWhenItsSearchIsOver() {
        run.train(0.3);
        assertThat(run.hub.hasChosenForServer()).isFalse();

        run.train(120);

        assertThat(run.hub.hasChosenForServer()).isTrue();
    }
}
