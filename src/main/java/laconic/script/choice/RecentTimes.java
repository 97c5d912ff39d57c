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

    private static final int RETAINED = 8 * ROUNDS;

    private final TreeMap<Long, Times> rounds = new TreeMap<>();

    /** The first round's pause does not count, because the loop loads the whole model in that round. */
    void add(Times times) {
        if (!rounds.isEmpty() && times.round() < end()) { // The run has returned to a checkpoint.
            rounds.clear();
        }
        double pause = rounds.isEmpty() ? 0 : times.pause();
        rounds.put(times.round(), new Times(times.round(), times.steps(), times.trained(), pause, times.exchange()));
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

    /** Takes medians over the rounds before {@code to}. {@code onlyHost} is the worker that serves the whole model; −1 for none. */
    static Measurement combine(
            AutomaticChoice choice, Map<Integer, RecentTimes> all, long from, long to, int onlyHost, boolean ownPace) {
        List<List<Times>> workers = all.values().stream()
                .map(own -> List.copyOf(own.rounds.subMap(from, to).values()))
                .toList();
        double[] exchanges = known(LongStream.range(from, to).mapToDouble(round -> exchange(all, round, onlyHost)));
        double[] steps = medians(workers, times -> times.steps() == 0 ? Double.NaN : times.trained() / times.steps());
        return new Measurement(
                choice,
                last(steps),
                ownPace && steps.length > 1 ? RoundCosts.SKEW_STEPS * steps[steps.length - 2] : 0,
                median(Arrays.stream(exchanges)),
                exchanges.length == 0 ? Double.NaN : exchanges[0],
                last(medians(workers, Times::pause)),
                workers.stream().allMatch(own -> own.isEmpty() || own.getLast().steps() == 0));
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

    /** Each worker's median, ascending. */
    private static double[] medians(List<List<Times>> workers, ToDoubleFunction<Times> of) {
        return known(workers.stream().mapToDouble(own -> median(own.stream().mapToDouble(of))));
    }

    private static double last(double[] values) {
        return values.length == 0 ? Double.NaN : values[values.length - 1];
    }

    /** The median of the known values; the lower of two middle values. */
    private static double median(DoubleStream values) {
        double[] known = known(values);
        return known.length == 0 ? Double.NaN : known[(known.length - 1) / 2];
    }

    /** The values that are not NaN, ascending. */
    private static double[] known(DoubleStream values) {
        return values.filter(value -> !Double.isNaN(value)).sorted().toArray();
    }
}
