package laconic.script.choice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Identity;
import laconic.compress.Senders;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.slice.SliceLayout;
import laconic.objective.Layer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the automatic settings on a model of two machines, whose exchange takes a latency plus its bits divided by the link's rate. */
class CalibrationTest {

    private static final int PARAMETERS = 125_000_000;

    private double seconds;
    private double latency = 0.02;
    private double rate = 100e6;
    private double step = 0.25;
    private double pausePerModel = 0.05;
    private double extraPause;
    private long round;
    private double longestExchange;
    private int disagreements;
    private int smallestRounds;
    private boolean stepless;
    /** An exchange takes up to this share more or less. */
    private double jitter;
    /** This share of the exchanges takes a second longer, as after a lost packet. */
    private double stalls;

    /** The bits of a message that take no time. */
    private double burst;

    private final Random random = new Random(1);
    private final BitSet lost = new BitSet();
    private final List<String> announced = new ArrayList<>();
    private final List<String> told = new ArrayList<>();
    private final List<SettingsSchedule> machines = new ArrayList<>(List.of(machine(), machine()));

    private Calibration hub = hub(0);

    private static SettingsSchedule machine() {
        return new SettingsSchedule(SliceLayout.equal(2, 2), PARAMETERS, UplinkFactors.NONE, true);
    }

    private static Calibration hub(long process) {
        return new Calibration(ServerRule.mean(2), SliceLayout.equal(2, 2), PARAMETERS, UplinkFactors.NONE, process);
    }

    /** A worker's note, and the next boards. */
    private void onRound(int worker, RoundSettings.Times times) {
        Optional.ofNullable(machines.get(worker).onRound(worker, times)).ifPresent(news -> told.add(news.text()));
        if (hub.onTimings(worker, machines.get(worker).take(worker), false, (long) (seconds * 1e9))
                instanceof RunEvent.Chosen chosen) {
            announced.add(chosen.keys());
        }
        IntStream.of(0, 1).filter(each -> !lost.get(each)).forEach(each -> machines.get(each)
                .follow(hub.decision()));
    }

    private void expectLink(double measured) {
        machines.get(0).expectLinks(() -> new MeasuredLinks(measured, measured, Double.NaN, latency));
    }

    private AutomaticChoice at(int machine) {
        SettingsSchedule settings = machines.get(machine);
        int bits = settings.compressor(round) instanceof BlockSigns signs ? signs.bits() : 32;
        return new AutomaticChoice(settings.steps(round), settings.fragments(round), bits);
    }

    private double exchange(AutomaticChoice choice) {
        double bits = choice.bits() == 32 ? 32 : choice.bits() * 17 / 16.0;
        return latency + Math.max(0, bits * PARAMETERS / choice.fragments() - burst) / rate;
    }

    /** Returns the settings of the last round. Worker 0 reports earlier than worker 1, so its exchanges look longer. */
    private AutomaticChoice train(double duration) {
        AutomaticChoice choice = null;
        for (double end = seconds + duration; seconds < end; round++) {
            choice = at(lost.get(1) ? 0 : 1);
            disagreements += lost.get(0) || choice.equals(at(0)) ? 0 : 1;
            smallestRounds += choice.fragments() > 60_000 ? 1 : 0;
            double exchange = exchange(choice) * (1 + jitter * (2 * random.nextDouble() - 1));
            exchange += stalls > 0 && random.nextDouble() < stalls ? 1 : 0;
            int steps = stepless ? 0 : Math.max(choice.steps(), (int) Math.ceil(exchange / step));
            longestExchange = Math.max(longestExchange, exchange);
            seconds += Math.max(exchange, steps * step);
            for (int worker = lost.get(1) ? 0 : 1; worker >= (lost.get(0) ? 1 : 0); worker--) {
                double waited = worker == 0 && !lost.get(1) ? step / 2 : 0;
                onRound(
                        worker,
                        new RoundSettings.Times(
                                round,
                                steps,
                                steps * step,
                                pausePerModel / choice.fragments() + extraPause,
                                exchange + waited));
            }
        }
        return choice;
    }

    private AutomaticChoice oneRound() {
        return train(1e-9);
    }

    /** The rounds without steps until a whole turn has had the same fragments, as in {@code run.average()}. */
    private int roundsOfMeeting() {
        stepless = true;
        long began = round;
        for (int fragments = 0, unsent = 1; unsent > 0; unsent--) {
            int now = oneRound().fragments();
            unsent = now == fragments ? unsent : now;
            fragments = now;
        }
        stepless = false;
        return (int) (round - began);
    }

    /** The share of the time in which the link carries the model. */
    private double linkShare(AutomaticChoice choice) {
        return (exchange(choice) - latency) / (choice.steps() * step);
    }

    @ParameterizedTest
    @CsvSource({"2e6", "20e6", "100e6", "200e6"})
    void fillsTheLinkWithShortRoundsAndSmallTrials(double link) {
        rate = link;

        AutomaticChoice choice = train(60);

        assertThat(linkShare(choice)).isBetween(0.5, 1.0);
        assertThat(choice.steps()).isLessThanOrEqualTo(link < 10e6 ? 5 : 3);
        assertThat(longestExchange).isLessThanOrEqualTo(1);
        assertThat(announced).singleElement().asString().contains("fragments = " + choice.fragments(), "step = 1.25");
        assertThat(disagreements).isZero();
    }

    /** Copying limits a round to a quarter of the model. With two bits that would take 74 % of the round, or 34 % on the faster link. */
    @ParameterizedTest
    @CsvSource({"400e6, 1", "1e9, 2"})
    void moreBitsNeedMuchRoom(double link, int bits) {
        rate = link;
        pausePerModel = 0.0875;

        assertThat(train(60)).isEqualTo(new AutomaticChoice(1, 4, bits));
    }

    @Test
    void aFastLinkGetsNoCompression() {
        rate = 100e9;
        pausePerModel = 0.001;

        assertThat(train(60)).isEqualTo(new AutomaticChoice(1, 1, 32));
        assertThat(machines.get(0).compressor(round)).isEqualTo(new Identity());
    }

    /** Copying the model takes 0.25 s, which is 10 % of 10 steps. */
    @Test
    void slowCopiesLengthenTheTurnAndTheLinkCarriesMoreBits() {
        rate = 1e9;
        pausePerModel = 0.25;

        AutomaticChoice choice = train(60);

        assertThat(choice.steps() * choice.fragments()).isBetween(10, 12);
        assertThat(choice.bits()).isGreaterThan(1);
    }

    /** As when TCP has lost its estimate of the rate, just while the run tries shorter rounds. */
    @Test
    void aTrialDuringADisturbanceReturnsToTheChoiceBefore() {
        latency = 0.15;
        AutomaticChoice before = train(60);
        latency = 0.02;
        while (oneRound().equals(before)) {
            assertThat(seconds).isLessThan(120);
        }
        rate /= 3;

        assertThat(train(12)).isEqualTo(before);
    }

    /** A token bucket lets small messages pass faster than the link's rate, so larger ones always look promising. */
    @Test
    void aTrialThatFailsIsRepeatedEverMoreRarely() {
        burst = 8e6;
        rate = 30e6;
        AutomaticChoice usual = train(600);
        int trials = 0;
        for (AutomaticChoice last = usual; seconds < 1200; ) {
            AutomaticChoice now = oneRound();
            trials += last.equals(usual) && !now.equals(usual) ? 1 : 0;
            last = now;
        }

        assertThat(trials).isBetween(1, 5);
    }

    @Test
    void choosesAgainWhenTheLinkChangesForGood() {
        train(60);

        for (double link : new double[] {10e6, 100e6}) {
            rate = link;
            assertThat(linkShare(train(60))).isBetween(0.5, 1.0);
        }

        assertThat(announced).hasSize(3);
    }

    @Test
    void choosesAgainWhenTheStepChanges() {
        AutomaticChoice before = train(60);
        step = 1;

        assertThat(train(120).load()).isGreaterThanOrEqualTo(3 * before.load());
    }

    @Test
    void choosesAgainWhenCopyingGetsFaster() {
        pausePerModel = 0.5;
        AutomaticChoice before = train(60);
        pausePerModel = 0.05;

        assertThat(before.steps() * before.fragments()).isGreaterThan(20);
        AutomaticChoice after = train(60);
        assertThat(after.steps() * after.fragments()).isLessThanOrEqualTo(10);
    }

    /** The first round loads the whole model. With one stall, two of the first measurement's three pauses are long. */
    @Test
    void theFirstLoadAndOneStallDoNotLengthenTheRounds() {
        for (double pause : new double[] {0.4, 1}) {
            extraPause = pause;
            oneRound();
        }
        extraPause = 0;

        assertThat(linkShare(train(15))).isBetween(0.5, 1.0);
    }

    @Test
    void aShortDisturbanceChangesNothing() {
        AutomaticChoice before = train(60);
        rate /= 4;
        train(3);
        rate *= 4;

        assertThat(train(60)).isEqualTo(before);
        assertThat(announced).hasSize(1);
    }

    /** A turn has about ten rounds. A search may have just begun, and its smallest messages take five rounds more. */
    @Test
    void aMeetingTakesAboutOneTurnWheneverItBegins() {
        for (int before = 0; before < 60; before++) {
            CalibrationTest run = new CalibrationTest();
            run.latency = 0.25;
            run.jitter = 0.3;
            run.train(60);
            run.rate = 50e6;
            for (int each = 0; each < before; each++) {
                run.oneRound();
            }

            assertThat(run.roundsOfMeeting()).as("after %d rounds", before).isLessThanOrEqualTo(30);
        }
    }

    @Test
    void aMeetingBeginsNoSearch() {
        AutomaticChoice before = train(60);
        smallestRounds = 0;
        rate /= 4;
        train(9);
        int searched = smallestRounds;
        stepless = true;

        assertThat(train(60)).isEqualTo(before);
        assertThat(smallestRounds).isEqualTo(searched).isZero();
    }

    @Test
    void aFirstMachineThatReturnsDuringAMeetingLeavesTheSmallestMessages() {
        train(60);
        machines.set(0, machine());
        hub = hub(1);

        assertThat(roundsOfMeeting()).isLessThanOrEqualTo(30);
    }

    @Test
    void aFirstMachineThatReturnsKeepsTheChoiceUntilTheLinkChanges() {
        AutomaticChoice before = train(60);
        smallestRounds = 0;
        lost.set(0);
        assertThat(train(60)).as("without worker 0").isEqualTo(before);
        lost.clear();
        machines.set(0, machine());
        hub = hub(1);

        assertThat(train(60)).isEqualTo(before);
        assertThat(at(0)).isEqualTo(before);
        assertThat(smallestRounds).isZero();
        assertThat(announced).hasSize(1);
        rate /= 10;
        assertThat(linkShare(train(60))).isBetween(0.5, 1.0);
    }

    /** Every other exchange takes a second longer. A search has four rounds with the smallest messages. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aLossyLinkGetsItsChoiceSoonAndFewFurtherSearches(int seed) {
        random.setSeed(7919 * seed + 13);
        latency = 0.1;
        jitter = 0.3;
        stalls = 0.5;

        train(70);
        assertThat(announced).isNotEmpty();
        smallestRounds = 0;
        train(1800);

        assertThat(smallestRounds).isLessThanOrEqualTo(4 * 4);
    }

    @Test
    void aLossyLinkNeverKeepsSmallMessages() {
        for (int seed = 0; seed < 200; seed++) {
            CalibrationTest run = new CalibrationTest();
            run.random.setSeed(7919 * seed + 13);
            run.latency = 0.1;
            run.jitter = 0.3;
            run.stalls = 0.5;
            run.expectLink(seed % 2 == 0 ? run.rate : Double.NaN);

            // At one of the two moments a new search may have just begun.
            int fragments = Math.min(run.train(300).fragments(), run.train(100).fragments());

            assertThat(fragments).as("seed %d", seed).isLessThan(100);
        }
    }

    @Test
    void aWorkerThatComesLaterGetsTheChoiceWithoutASearch() {
        lost.set(1);
        AutomaticChoice before = train(60);
        lost.clear();
        train(4);
        smallestRounds = 0;

        assertThat(linkShare(before)).isBetween(0.5, 1.0);
        assertThat(train(60)).isEqualTo(before);
        assertThat(smallestRounds).isZero();
    }

    @ParameterizedTest
    @CsvSource({"20e6, 0.05, 0.15", "100e6, 0.05, 0.15", "400e6, 0.05, 0.15", "100e9, 0.001, 0.9"})
    void aSteadyLinkWithJitterGetsNoFurtherSearch(double link, double pause, double share) {
        rate = link;
        pausePerModel = pause;
        jitter = share;
        train(120);
        smallestRounds = 0;

        train(3600);

        assertThat(smallestRounds).isZero();
    }

    @Test
    void theHubChoosesWithoutTheFirstWorker() {
        lost.set(0);

        assertThat(linkShare(train(90))).isBetween(0.5, 1.0);
    }

    @ParameterizedTest
    @CsvSource({"2e6", "20e6", "100e6"})
    void aMeasuredLinkIsInUseFromTheFifthRound(double link) {
        rate = link;
        expectLink(link);

        train(4 * step);

        assertThat(linkShare(oneRound())).isBetween(0.2, 1.0);
        assertThat(linkShare(train(10))).isBetween(0.5, 1.0);
        assertThat(longestExchange).isLessThanOrEqualTo(1);
    }

    /** An uplink of a tenth may take 70 % of the downlink's time: 10 / 0.7 turns. In a meeting it may take three times as long. */
    @Test
    void aSlowUplinkIsSpreadOverTurnsAndTheRunSaysSo() {
        expectLink(rate);
        machines.get(1).expectLinks(() -> new MeasuredLinks(rate, rate, rate / 10, latency));

        train(60);

        assertThat(machines.get(0).turns(round)).isEqualTo(1);
        assertThat(machines.get(1).turns(round)).isEqualTo(15);
        stepless = true;
        oneRound();
        oneRound();
        assertThat(machines.get(1).turns(round)).as("a short wait").isEqualTo(15);
        train(2);
        assertThat(machines.get(1).turns(round)).isEqualTo(5);
        assertThat(told)
                .containsExactly(
                        "Worker 1 has a slow uplink, or was busy when it connected: 10.0 Mbit/s, where the slowest downlink has 100."
                                + " It gets every answer, and sends only as much as its link allows.");
    }

    /** With rows of 10 entries a direction adds 4.25 / 10 bits to the 17 / 16 of an entry. So 10 / 0.7 turns become just over 20. */
    @Test
    void withOwnDataTheChoiceNamesTheFactorsAndASlowUplinkCountsThem() {
        List<Layer> layers = List.of(new Layer("w", 0, PARAMETERS / 10, 10));
        LocalStepPlan plan = new LocalStepPlan(
                LocalStepPlan.AUTO,
                LocalStepPlan.AUTO,
                true,
                LocalStepPlan.AUTO,
                SliceLayout.equal(2, 2),
                ServerRule.SPLIT,
                Senders.ALL);
        machines.replaceAll(each -> (SettingsSchedule) plan.automatic(layers, true));
        hub = plan.calibration(layers, true, 0);
        expectLink(rate);
        machines.get(1).expectLinks(() -> new MeasuredLinks(rate, rate, rate / 10, latency));

        train(60);

        assertThat(machines.get(1).turns(round)).isEqualTo(21);
        assertThat(machines.get(1).uplinkRank()).isEqualTo(1);
        assertThat(plan.automatic(layers, false).uplinkRank()).isZero();
        assertThat(announced.get(0))
                .contains("up { type = low-rank-signs, rank = 1, bits = 1 }", "down { type = block-signs, bits = 1 }");
    }

    @Test
    void aSlowUplinkSendsEverythingIfTheStepsAreLongEnough() {
        step = 60;
        machines.get(1).expectLinks(() -> new MeasuredLinks(rate, rate, rate / 10, latency));

        train(20 * step);

        assertThat(machines.get(1).turns(round)).isEqualTo(1);
        assertThat(told).isEmpty();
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
        step = 4;
        expectLink(rate);
        train(3 * step);

        assertThat(oneRound().fragments()).isLessThanOrEqualTo(2);
        assertThat(train(3 * step).fragments()).isEqualTo(1);
        assertThat(longestExchange).isLessThan(step);
        assertThat(disagreements).isZero();
    }

    @Test
    void aLargeModelHasLargeFragmentsOnlyIfTheyGainMuch() {
        RoundCosts shortSteps = new RoundCosts(0.25, 0, 0.25, 5, 0, 0);
        RoundCosts longSteps = new RoundCosts(10, 0, 0.25, 5, 0, 0);

        assertThat(AutomaticChoice.of(shortSteps, 20_000_000, 32).fragments()).isLessThan(12);
        assertThat(AutomaticChoice.of(shortSteps, 480_000_000, 32).fragments()).isGreaterThanOrEqualTo(12);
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

        assertThat(RoundCosts.through(measured, measured, 0.25).expectedSteps(2, choice.load()))
                .isCloseTo(expected, within(0.1));
    }

    @Test
    void theFirstChoiceIsSoonCorrectedWhenTheRunHasWarmedUp() {
        rate = 70e6;
        while (announced.isEmpty()) {
            assertThat(seconds).isLessThan(60);
            oneRound();
        }
        double cold = oneRound().turn();
        rate = 100e6;

        assertThat(train(6).turn()).isLessThan(cold);
    }

    @Test
    void aRoundOfTheChosenSettingsIsGivenOnce() {
        train(0.3);
        assertThat(hub.takeChosenRound()).isNull();

        AutomaticChoice choice = train(120);

        assertThat(hub.takeChosenRound().bits()).isEqualTo(PARAMETERS * choice.load());
        assertThat(hub.takeChosenRound()).isNull();
    }
}
