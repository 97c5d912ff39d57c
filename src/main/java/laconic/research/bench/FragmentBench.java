package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.math.PassThreads;
import laconic.research.bench.FragmentPasses.Pass;
import laconic.research.bench.FragmentPasses.Settings;

/** The benchmark {@code bench fragment}: nanoseconds for each entry in each pass of a fragment's way, beside a plain copy of the same memory. */
public record FragmentBench(boolean json, PrintStream out) {

    /** The vectors of such a model do not fit the processor's cache. */
    public static final int DIMENSION = 100_000_000;

    private static final long WARM_UP_NANOS = 10_000_000_000L;
    private static final long THREADS_WARM_UP_NANOS = 1_000_000_000L;
    private static final int ROUNDS = 9;

    private static final String TABLE = "%-58s %10s %10s %10s%n";
    private static final String JSON = "{\"pass\":\"%s\",\"automatic_ns\":%s,\"own_data_ns\":%s,\"fixed_ns\":%s}%n";

    public void run(int dimension) throws IOException, InterruptedException, DecodeException {
        if (!json) {
            out.printf(TABLE, "nanoseconds an entry, with two workers", "automatic", "own data", "fixed");
        }
        int[] threads = IntStream.concat(
                        IntStream.iterate(2, count -> count < PassThreads.count(), count -> 2 * count),
                        IntStream.of(PassThreads.count()).filter(count -> count > 1))
                .toArray();
        double[][] times = new double[Settings.values().length][];
        double[][] totals = new double[Settings.values().length][threads.length];
        double[] script;
        try (FragmentPasses passes = new FragmentPasses(dimension)) {
            script = Children.numbersOfScript("fragment", passes.dimension, FragmentPasses.FRAGMENTS);
            print("script: copies its model to the window", settings -> script[0]);
            for (Settings settings : Settings.values()) {
                passes.begin(settings);
                times[settings.ordinal()] = PassThreads.using(1, () -> medians(passes, WARM_UP_NANOS));
                for (int k = 0; k < threads.length; k++) {
                    totals[settings.ordinal()][k] =
                            total(PassThreads.using(threads[k], () -> medians(passes, THREADS_WARM_UP_NANOS)));
                }
            }
        }
        for (Pass pass : List.of(Pass.values()).subList(0, Pass.COPY.ordinal())) {
            print(pass.text, settings -> times[settings.ordinal()][pass.ordinal()]);
        }
        print("script: adds the window to its model", settings -> script[1]);
        print("all passes of the first JVM", settings -> total(times[settings.ordinal()]));
        IntStream.range(0, threads.length)
                .forEach(k -> print("all passes, on " + threads[k] + " threads", it -> totals[it.ordinal()][k]));
        print(Pass.COPY.text, settings -> times[settings.ordinal()][Pass.COPY.ordinal()]);
    }

    private static double total(double[] passes) {
        return Arrays.stream(passes, 0, Pass.COPY.ordinal()).sum();
    }

    private static double[] medians(FragmentPasses passes, long warmUpNanos) throws DecodeException {
        for (long began = System.nanoTime(); System.nanoTime() - began < warmUpNanos; ) {
            passes.round();
        }
        double[][] rounds = new double[ROUNDS][];
        for (int k = 0; k < ROUNDS; k++) {
            rounds[k] = passes.round();
        }
        return IntStream.range(0, Pass.values().length)
                .mapToDouble(pass -> RoundsBench.median(
                        Arrays.stream(rounds).mapToDouble(each -> each[pass]).toArray()))
                .toArray();
    }

    private void print(String pass, ToDoubleFunction<Settings> nanos) {
        List<String> cells = Arrays.stream(Settings.values())
                .map(each -> String.format(Locale.ROOT, "%.2f", nanos.applyAsDouble(each)))
                .toList();
        out.printf(json ? JSON : TABLE, pass, cells.get(0), cells.get(1), cells.get(2));
    }
}
