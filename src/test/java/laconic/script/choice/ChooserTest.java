package laconic.script.choice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.math.SeededRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how good and how early the choice is, on {@link TwoMachines} whose model has parts, so that rounds can overlap. */
class ChooserTest {

    private static final int SHAPES = Integer.getInteger("seeds", 40);

    /** The model's signs take 3.19 s on the link, which are 12.75 steps. The processors need 2.1 s more. */
    static TwoMachines large() {
        TwoMachines run = new TwoMachines(300_000_000, 1, 8);
        run.work = 7e-9;
        run.pausePerModel = 0.16;
        run.jitter = 0.1;
        run.followLink(0.9);
        return run;
    }

    /** The first rounds are cold, one of them stalls, and the measured rate is too low. The signs take 3.6 steps on the link. */
    @ParameterizedTest
    @ValueSource(doubles = {0.1, 0.4, 1, Double.NaN})
    void aSmallModelOnASlowLinkHasItsIntervalEarly(double measuredShare) {
        TwoMachines run = new TwoMachines(900_000, 1, 3);
        run.rate = 1.33e6;
        run.step = 0.2;
        run.pausePerModel = 0.008;
        run.jitter = 0.2;
        run.followLink(measuredShare);
        for (double latency : new double[] {0.35, 0.25, 0.25, 0.25, 3, 0.3, 0.2}) {
            run.latency = latency;
            run.oneRound();
        }
        run.latency = 0.06;
        run.train(15 - run.seconds);

        double early = run.measure(5).interval();
        double last = run.measure(80).interval();

        assertThat(last).isLessThan(5);
        assertThat(early).isLessThan(1.25 * last);
    }

    /** The times are those of four machines that have shared two cores. The sizes grow while the code gets warm, which hides their cost. */
    @ParameterizedTest
    @ValueSource(doubles = {0.5, 1, 1.2})
    void aLongColdStartDoesNotPassForAFixedCost(double measuredShare) {
        Supplier<TwoMachines> shape = () -> {
            TwoMachines fresh = new TwoMachines(900_000, 1, 3);
            fresh.rate = 1.33e6;
            fresh.step = 0.137;
            fresh.latency = 0.25;
            fresh.pausePerModel = 0.01;
            fresh.jitter = 0.1;
            fresh.followLink(measuredShare);
            return fresh;
        };
        TwoMachines run = shape.get();
        for (double latency : new double[] {1.1, 1.1, 1.1, 1.1, 3, 3, 2, 1.4, 1.2, 0.9, 0.7, 0.6, 0.5, 0.4, 0.4, 0.3}) {
            run.latency = latency;
            run.oneRound();
        }
        run.latency = 0.25;
        run.train(15);

        assertThat(run.measure(30).lateness()).isLessThan(1.2 * leastLateness(shape, 1));
    }

    @Test
    void aLargeModelFillsItsLinkWithOverlappingRounds() {
        TwoMachines run = large();
        assertThat(run.train(10).overlaps()).isTrue();

        TwoMachines.Period period = run.measure(300);

        assertThat(period.linkShare()).isGreaterThan(0.75);
        assertThat(period.changes()).isLessThanOrEqualTo(1);
    }

    /** The signs take 1.06 s on the link. With long steps a second round in flight would add more delay than it saves. */
    @ParameterizedTest
    @CsvSource({"0.1, 0, true", "0.1, 1, true", "0.25, 1, true", "1, 0, false"})
    void aFastLinkIsFilledUnlessTheIntervalHasFewSteps(double step, int lag, boolean overlaps) {
        TwoMachines run = new TwoMachines(1_000_000_000, 1, 8);
        run.rate = 1e9;
        run.work = 0.5e-9;
        run.pausePerModel = 0.005;
        run.step = step;
        run.lag = lag;
        run.followLink(0.9);

        assertThat(run.train(30).overlaps()).isEqualTo(overlaps);
        assertThat(run.measure(60).linkShare()).isGreaterThan(overlaps ? 0.8 : 0.5);
    }

    /** The measured rate stays, so only the rounds show the change. Overlapping rounds on a better link no longer wait, and so hide its rate. */
    @ParameterizedTest
    @ValueSource(doubles = {0.1, 0.3, 3})
    void aLineThatChangesIsFollowedWithinSixIntervals(double factor) {
        Supplier<TwoMachines> shape = () -> {
            TwoMachines fresh = large();
            fresh.work = 1e-9;
            fresh.pausePerModel = 0.01;
            fresh.expectLink(fresh.rate);
            return fresh;
        };
        TwoMachines run = shape.get();
        run.train(60);

        for (double share : new double[] {factor, 1}) {
            run.rate = share * 100e6;
            run.train(6 * 3.19 / Math.min(1, factor));

            assertThat(run.measure(10 * 3.19 / share).lateness()).isLessThan(1.25 * leastLateness(shape, share));
        }
    }

    @Test
    void aMeetingOfOverlappingRoundsTakesOneTurnAndChangesNothing() {
        TwoMachines run = large();
        AutomaticChoice before = run.train(60);

        assertThat(run.roundsOfMeeting()).isEqualTo(before.fragments());
        assertThat(run.measure(30).changes()).isZero();
    }

    @Test
    void aNewHubKeepsOverlappingRounds() {
        TwoMachines run = large();
        AutomaticChoice before = run.train(60);
        run.machines.set(0, run.machine());
        run.followLink(0.9);
        run.hub = run.hub(1);
        run.train(5);

        assertThat(run.measure(60).changes()).isZero();
        assertThat(run.at(0)).isEqualTo(before);
    }

    /** A time of 0.2 s plus 1 s for each unit. The assumption of 0.01 s is wrong, and the link then loses half of its rate. */
    @Test
    void aChangeOfSizeShowsTheFixedCostAndAChangeOfTheLinkLeavesIt() {
        CostLine line = new CostLine();
        line.add(Timing.sum(0.1), 0.3, 0.01);
        line.add(Timing.sum(1), 1.2, 0.01);
        assertThat(line.fixed()).isCloseTo(0.2, within(0.03));
        IntStream.range(0, 3).forEach(each -> line.add(Timing.sum(1), 1.2, 0.01));

        line.add(Timing.sum(1), 2.2, 0.01);

        assertThat(line.fixed()).isCloseTo(0.2, within(0.03));
        assertThat(line.perUnit()).isCloseTo(2, within(0.03));
    }

    /** Each drawn shape is compared with the best fixed settings, which are found by running them. Its link then changes fivefold. */
    @Test
    void drawnShapesComeCloseToTheBestFixedSettings() {
        double[][] ratios = new double[3][SHAPES];
        for (int k = 0; k < SHAPES; k++) {
            int seed = 1000 + k;
            double factor = k % 2 == 0 ? 5 : 0.2;
            double best = leastLateness(() -> shape(seed), 1);
            double bestAfter = leastLateness(() -> shape(seed), factor);
            TwoMachines run = shape(seed);
            // About a sync interval.
            double unit = Math.max(1, best * run.step / 1.5);
            double unitAfter = Math.max(1, bestAfter * run.step / 1.5);
            IntStream.range(0, 20).forEach(each -> run.oneRound());
            ratios[0][k] = run.measure(3 * unit).lateness() / best;
            TwoMachines.Period steady = run.measure(60 * unit);
            ratios[1][k] = steady.lateness() / best;
            run.rate *= factor;
            run.train(5 * Math.max(unit, unitAfter));
            ratios[2][k] = run.measure(5 * unitAfter).lateness() / bestAfter;

            assertThat(steady.pauseShare()).as("seed %d", seed).isLessThan(0.13);
            assertThat(steady.changes()).as("seed %d", seed).isLessThan(15);
        }
        for (double[] each : ratios) {
            Arrays.sort(each);
            assertThat(each[SHAPES / 2]).isLessThan(1.1);
            assertThat(each[SHAPES * 9 / 10]).isLessThan(1.4);
            assertThat(each[SHAPES - 1]).isLessThan(2.5);
        }
    }

    static TwoMachines shape(int seed) {
        Random random = new Random(SeededRandomness.mix(seed));
        int parameters = (int) between(random, 1e5, 2e9);
        int hosts = random.nextInt(3) == 0 ? 2 : 1;
        TwoMachines run = new TwoMachines(parameters, hosts, Math.clamp(parameters / 500_000, 1, 8 / hosts));
        run.step = between(random, 0.03, 2);
        run.rate = Math.clamp(parameters / run.step / between(random, 0.5, 60), 1e6, 1e10);
        run.latency = between(random, 0.005, 0.3);
        run.work = between(random, 0.3e-9, 10e-9);
        boolean hasGpu = random.nextBoolean();
        run.pausePerModel = parameters * (hasGpu ? 0.01e-9 : between(random, 0.3e-9, 1.5e-9));
        run.extraPause = between(random, 0.0003, 0.003);
        run.lag = hasGpu ? random.nextInt(2) : 0;
        run.jitter = between(random, 0.03, 0.4);
        run.stalls = random.nextInt(4) == 0 && run.step > 0.2 ? 0.03 : 0;
        run.followLink(random.nextInt(5) == 0 ? Double.NaN : between(random, 0.1, 1));
        run.random.setSeed(seed);
        return run;
    }

    /** The logarithm is uniform. */
    private static double between(Random random, double least, double most) {
        return least * Math.pow(most / least, random.nextDouble());
    }

    /** Of signs, with a pause of at most 10 %, and with the link's rate times a factor. */
    private static double leastLateness(Supplier<TwoMachines> shape, double factor) {
        double least = Double.POSITIVE_INFINITY;
        for (int fragments = 1; 1.5 * fragments < least; fragments += 1 + fragments / 8) {
            for (boolean overlaps : new boolean[] {false, fragments > 1}) {
                TwoMachines run = shape.get();
                run.rate *= factor;
                double pause = run.extraPause + run.pausePerModel / fragments;
                for (int steps : new int[] {1, (int) Math.ceil(pause / 0.1 / run.step)}) {
                    run.fixed = new AutomaticChoice(steps, fragments, 1, overlaps);
                    IntStream.range(0, 2).forEach(each -> run.oneRound());
                    double began = run.seconds;
                    IntStream.range(0, 4).forEach(each -> run.oneRound());
                    TwoMachines.Period period = run.measure(15 * (run.seconds - began));
                    least = period.pauseShare() <= 0.1 ? Math.min(least, period.lateness()) : least;
                }
            }
        }
        return least;
    }
}
