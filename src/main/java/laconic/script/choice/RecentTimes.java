package laconic.script.choice;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import laconic.script.choice.RoundSettings.Times;

/** Holds one worker's times of its last rounds, and combines those of all workers into a {@link Measurement}. */
final class RecentTimes {

    /** The most rounds of a measurement. */
    static final int ROUNDS = 9;

    /** An exchange counts as at most this many times the only host's. A longer one has waited for that worker's steps. */
    private static final double HIDDEN_MAX = 3;

    /** So many rounds with more steps than planned show the lag. Their requests have also waited for a step's end, so the short waits count. */
    private static final int LATE_ROUNDS = 3;

    /** The lag is that of the workers whose step takes at least this share of the slowest one. A faster worker waits less. */
    private static final double SLOW = 0.8;

    private static final int RETAINED = 8 * ROUNDS;

    private final TreeMap<Long, Times> rounds = new TreeMap<>();

    /** The first round's pause does not count, because the loop loads the whole model in that round. */
    void add(Times times) {
        if (!rounds.isEmpty() && times.round() < end()) { // The run has returned to a checkpoint.
            rounds.clear();
        }
        double pause = rounds.isEmpty() ? 0 : times.pause();
        rounds.put(
                times.round(),
                new Times(times.round(), times.steps(), times.trained(), pause, times.exchange(), times.period()));
        if (rounds.size() > RETAINED) {
            rounds.pollFirstEntry();
        }
    }

    int count() {
        return rounds.size();
    }

    /** The round after the last one with times. */
    long end() {
        return rounds.lastKey() + 1;
    }

    /** Takes typical values of the rounds before {@code to}. {@code onlyHost} is the worker that serves the whole model; −1 for none. */
    static Measurement combine(
            AutomaticChoice choice, Map<Integer, RecentTimes> all, long from, long to, int onlyHost, boolean ownPace) {
        List<List<Times>> workers = all.values().stream()
                .map(own -> List.copyOf(own.rounds.subMap(from, to).values()))
                .toList();
        double[] exchanges = known(LongStream.range(from, to)
                .mapToDouble(round -> choice.overlaps() ? period(all, round) : exchange(all, round, onlyHost)));
        double[] steps = typical(workers, RecentTimes::step);
        double step = last(steps);
        double[] lags = known(workers.stream()
                .filter(own -> typical(own.stream().mapToDouble(RecentTimes::step)) >= SLOW * step)
                .flatMap(List::stream)
                .filter(times -> times.steps() > choice.steps())
                .mapToDouble(times -> Math.max(0, times.period() - times.exchange() - times.pause()) / step));
        return new Measurement(
                choice,
                step,
                ownPace && steps.length > 1 ? RoundCosts.skewAtOwnPace(steps.length, steps[steps.length - 2]) : 0,
                typical(Arrays.stream(exchanges)),
                exchanges.length == 0 ? Double.NaN : exchanges[0],
                last(typical(workers, Times::pause)),
                lags.length < LATE_ROUNDS ? -1 : (int) lags[lags.length / 4],
                workers.stream().allMatch(own -> own.isEmpty() || own.getLast().steps() == 0));
    }

    private static double step(Times times) {
        return times.steps() == 0 ? Double.NaN : times.trained() / times.steps();
    }

    /**
     * A worker that reports early waits for the others, so a round's shortest exchange counts. But the only host's exchange uses no link.
     * If that worker reports last, its exchange is too short by about as much as the next one is too long.
     */
    private static double exchange(Map<Integer, RecentTimes> all, long round, int onlyHost) {
        Map<Integer, Times> known = new HashMap<>();
        all.forEach((worker, own) -> known.compute(worker, (same, none) -> own.rounds.get(round)));
        double ofHost = known.containsKey(onlyHost) ? known.remove(onlyHost).exchange() : Double.NaN;
        double ofOthers =
                known.values().stream().mapToDouble(Times::exchange).min().orElse(Double.NaN);
        if (Double.isNaN(ofOthers)) {
            return ofHost;
        }
        return ofHost < ofOthers ? Math.min((ofHost + ofOthers) / 2, HIDDEN_MAX * ofHost) : ofOthers;
    }

    /** The mean over the workers that have taken steps. */
    private static double period(Map<Integer, RecentTimes> all, long round) {
        return all.values().stream()
                .map(own -> own.rounds.get(round))
                .filter(times -> times != null && times.steps() > 0)
                .mapToDouble(Times::period)
                .average()
                .orElse(Double.NaN);
    }

    /** Each worker's typical value, ascending. */
    private static double[] typical(List<List<Times>> workers, ToDoubleFunction<Times> of) {
        return known(workers.stream().mapToDouble(own -> typical(own.stream().mapToDouble(of))));
    }

    private static double last(double[] values) {
        return values.length == 0 ? Double.NaN : values[values.length - 1];
    }

    /** The mean of the known values without their highest and lowest quarters; the lower of two values. So a stall does not count. */
    private static double typical(DoubleStream values) {
        double[] known = known(values);
        int dropped = (known.length + 1) / 4;
        return Arrays.stream(known, dropped, known.length == 2 ? 1 : known.length - dropped)
                .average()
                .orElse(Double.NaN);
    }

    /** The values that are not NaN, ascending. */
    private static double[] known(DoubleStream values) {
        return values.filter(value -> !Double.isNaN(value)).sorted().toArray();
    }
}
