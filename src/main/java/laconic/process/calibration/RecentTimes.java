package laconic.process.calibration;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Holds one worker's times of its last rounds, and combines those of all workers into a {@link Measurement}. */
final class RecentTimes {

    /** The most rounds of a measurement. */
    static final int ROUNDS = 9;

    /** An exchange counts as at most this many times the only host's. A longer one has waited for that worker's steps. */
    private static final double HIDDEN_MAX = 3;

    private static final int RETAINED = 8 * ROUNDS;
    private static final int BYTES = Byte.BYTES + Integer.BYTES + 3 * Float.BYTES;

    private final TreeMap<Long, RoundSettings.Times> rounds = new TreeMap<>();

    /** The first round's pause does not count, because the loop loads the whole model in that round. */
    void add(RoundSettings.Times times) {
        double pause = rounds.isEmpty() ? 0 : times.pause();
        rounds.tailMap(times.round()).clear(); // The run has returned to a checkpoint.
        rounds.put(
                times.round(),
                new RoundSettings.Times(times.round(), times.steps(), times.trained(), pause, times.exchange()));
        if (rounds.size() > RETAINED) {
            rounds.pollFirstEntry();
        }
    }

    /** The times of {@code count} rounds from {@code from} on, as far as they are known. */
    byte[] bytes(long from, int count) {
        Map<Long, RoundSettings.Times> wanted = rounds.subMap(from, from + count);
        ByteBuffer out = ByteBuffer.allocate(BYTES * wanted.size());
        wanted.forEach((round, times) -> out.put((byte) (round - from))
                .putInt(times.steps())
                .putFloat((float) times.trained())
                .putFloat((float) times.pause())
                .putFloat((float) times.exchange()));
        return out.array();
    }

    private static List<RoundSettings.Times> read(byte[] bytes) {
        List<RoundSettings.Times> all = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.remaining() >= BYTES; ) {
            all.add(new RoundSettings.Times(in.get(), in.getInt(), in.getFloat(), in.getFloat(), in.getFloat()));
        }
        return all;
    }

    /**
     * Takes medians over the rounds.
     *
     * @param replies each worker's {@link #bytes}; null from a worker that is lost
     * @param onlyHost the worker that serves the whole model; −1 for none
     */
    static Measurement combine(AutomaticChoice choice, List<byte[]> replies, int onlyHost) {
        List<List<RoundSettings.Times>> workers = replies.stream()
                .map(reply -> reply == null ? List.<RoundSettings.Times>of() : read(reply))
                .toList();
        double[] exchanges =
                known(LongStream.range(0, ROUNDS).mapToDouble(round -> exchange(workers, round, onlyHost)));
        return new Measurement(
                choice,
                slowest(workers, times -> times.steps() == 0 ? Double.NaN : times.trained() / times.steps()),
                median(Arrays.stream(exchanges)),
                exchanges.length == 0 ? Double.NaN : exchanges[0],
                slowest(workers, RoundSettings.Times::pause),
                workers.stream()
                        .allMatch(
                                own -> own.isEmpty() || own.get(own.size() - 1).steps() == 0));
    }

    /**
     * A worker that reports early waits for the others, so a round's shortest exchange counts. But the only host's exchange uses no link.
     * If that worker reports last, its exchange is too short by about as much as the next one is too long.
     */
    private static double exchange(List<List<RoundSettings.Times>> workers, long round, int onlyHost) {
        double ofHost = shortest(workers, round, worker -> worker == onlyHost);
        double ofOthers = shortest(workers, round, worker -> worker != onlyHost);
        if (Double.isNaN(ofOthers)) {
            return ofHost;
        }
        return ofHost < ofOthers ? Math.min((ofHost + ofOthers) / 2, HIDDEN_MAX * ofHost) : ofOthers;
    }

    private static double shortest(List<List<RoundSettings.Times>> workers, long round, IntPredicate among) {
        return IntStream.range(0, workers.size())
                .filter(among)
                .mapToObj(workers::get)
                .flatMap(List::stream)
                .filter(times -> times.round() == round)
                .mapToDouble(RoundSettings.Times::exchange)
                .min()
                .orElse(Double.NaN);
    }

    private static double slowest(List<List<RoundSettings.Times>> workers, ToDoubleFunction<RoundSettings.Times> of) {
        return workers.stream()
                .mapToDouble(own -> median(own.stream().mapToDouble(of)))
                .filter(seconds -> !Double.isNaN(seconds))
                .max()
                .orElse(Double.NaN);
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
