package laconic.research.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import laconic.network.ClusterException;

/**
 * The benchmark {@code bench peers}: compares Laconic's rounds of two workers with PyTorch's all-reduce over gloo. Laconic has three
 * processes, PyTorch two; both use the loopback.
 *
 * <p>Gloo and all methods take turns, and each keeps its best time. The compiler, a growing heap and other programs only ever add time, and
 * they last longer than one measurement.
 */
public final class PeersBench {

    /**
     * @param name in the output, and for the script
     * @param problem of the experiment
     */
    private record Case(String name, String problem, int rounds) {}

    private static final int TURNS = 3;

    private static final List<Case> CASES = List.of(
            new Case("logistic", "type = logistic, data { type = synthetic, rows = 32562, features = 123 }", 2000),
            new Case(
                    "mlp",
                    "type = mlp, hidden = [256], batch = 64, data { type = synthetic, rows = 20000, features = 784 }",
                    400),
            vectors("vector-1e6", 1_000_000),
            vectors("vector-1e7", 10_000_000));

    /** With half of the rounds of {@code bench large}, because the earlier turns warm up, too. */
    private static Case vectors(String name, int d) {
        return new Case(name, LargeBench.vectors(d), Math.max(16, LargeBench.rounds(d) / 2));
    }

    /** Milliseconds of a round, and of the all-reduce of its d numbers alone. */
    record Gloo(double round, double allReduce) {

        Gloo best(Gloo other) {
            return new Gloo(Math.min(round, other.round), Math.min(allReduce, other.allReduce));
        }
    }

    private PeersBench() {}

    /**
     * Measures and prints a line for each case and method.
     *
     * @param program the main class, whose command {@code node} starts a member
     * @param dimensions of vectors; where there are none, all cases
     */
    public static void run(Class<?> program, List<Integer> dimensions, boolean json, PrintStream out)
            throws IOException, InterruptedException, ClusterException {
        List<Case> cases = dimensions.isEmpty()
                ? CASES
                : dimensions.stream().map(d -> vectors("vector-" + d, d)).toList();
        Path directory = Files.createTempDirectory("laconic-bench-");
        Path script = directory.resolve("gloo.py");
        try (InputStream in = PeersBench.class.getResourceAsStream("gloo.py")) {
            Files.copy(in, script);
        }
        if (!json) {
            out.printf(
                    "%-14s %-21s %10s %12s %12s %8s %14s%n",
                    "case", "method", "d", "ms a round", "gloo ms", "ratio", "all-reduce ms");
        }
        try (BenchCluster cluster = new BenchCluster(program, LargeBench.WORKERS)) {
            for (Case each : cases) {
                compare(each, cluster, script, json, out);
            }
        } finally {
            Files.deleteIfExists(directory.resolve("store"));
            Files.delete(script);
            Files.delete(directory);
        }
    }

    private static void compare(Case each, BenchCluster cluster, Path script, boolean json, PrintStream out)
            throws IOException, InterruptedException, ClusterException {
        int d = LargeBench.trial(LargeBench.CASES.get(0), each.problem, each.rounds)
                .sharedProblem()
                .dimension();
        Gloo gloo = new Gloo(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);
        Map<String, Double> walls = new LinkedHashMap<>();
        for (int turn = 0; turn < TURNS; turn++) {
            gloo = gloo.best(gloo(script, each, d));
            for (LargeBench.Case method : LargeBench.CASES) {
                Stopwatch watch = new Stopwatch(each.rounds, () -> Duration.ZERO, () -> {});
                cluster.run(LargeBench.trial(method, each.problem, each.rounds), watch);
                walls.merge(method.name(), watch.wall(), Math::min);
            }
        }
        for (Map.Entry<String, Double> wall : walls.entrySet()) {
            out.println(line(json, each.name, wall.getKey(), d, wall.getValue(), gloo));
        }
        out.flush();
    }

    /** @param wall milliseconds of a round here */
    static String line(boolean json, String name, String method, int d, double wall, Gloo gloo) {
        String format = json
                ? "{\"case\":\"%s\",\"method\":\"%s\",\"d\":%d,\"ms_per_round\":%.3f,\"gloo_ms_per_round\":%.3f,\"all_reduce_ms\":%7$.3f}"
                : "%-14s %-21s %10d %12.3f %12.3f %8.2f %14.3f";
        return String.format(Locale.ROOT, format, name, method, d, wall, gloo.round, wall / gloo.round, gloo.allReduce);
    }

    private static Gloo gloo(Path script, Case each, int d) throws IOException, InterruptedException {
        Path store = script.resolveSibling("store");
        Files.deleteIfExists(store);
        double[] times =
                Children.numbersOfPython("peers", script, LargeBench.WORKERS, each.name, d, each.rounds, store);
        return new Gloo(times[0], times[1]);
    }
}
