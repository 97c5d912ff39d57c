package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.actor.host.EmbeddedRun;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.network.ClusterException;
import laconic.node.Report;

/**
 * The benchmark {@code bench large}: times a round of two workers with large vectors, in one JVM and on three processes. The baseline is a
 * copy of one float64 vector. Gradients cost one pass (problem type mean-estimation).
 */
public record LargeBench(int d, double copyMillis, boolean json, PrintStream out) {

    static final int WORKERS = 2;
    /** A step so small that the vectors sent never become subnormal numbers, which processors are slow with. */
    private static final double STEP = 0.01;

    private static final String TOP = "{ type = top-k, ratio = 0.01 }";
    private static final String SIGN = "{ type = scaled-sign }";
    private static final String QSGD = "{ type = qsgd, levels = 4 }";

    /**
     * @param name in the output
     * @param settings of the experiment's method, and what else it needs
     * @param nodes that hold vectors
     */
    record Case(String name, String settings, int nodes) {

        private static Case server(String method, String compressors) {
            String settings = "method { type = " + method + ", step = " + STEP + ", " + compressors + " }";
            return new Case(method, settings, WORKERS + 1);
        }

        private static Case ring(String method, String compressor) {
            return new Case(
                    method,
                    "topology.type = ring\nmethod { type = choco-sgd, step = " + STEP
                            + ", consensus-step = 0.1, gossip " + compressor + " }",
                    WORKERS);
        }

        private Case named(String other) {
            return new Case(other, settings, nodes);
        }
    }

    /** Nothing compressed; then one per cent of the coordinates, nine levels of each, or their signs. */
    static final List<Case> CASES = List.of(
            Case.server("gd", ""),
            Case.server("ef-sgd", "up " + TOP),
            Case.server("double-squeeze", "up " + TOP + ", down " + TOP),
            Case.server("ef21", "up " + TOP),
            Case.server("mcm", "up " + QSGD + ", down " + QSGD),
            Case.ring("choco-sgd", TOP),
            Case.server("ef-sgd", "up " + SIGN).named("ef-sgd, signs"),
            Case.server("double-squeeze", "up " + SIGN + ", down " + SIGN).named("double-squeeze, signs"),
            Case.ring("choco-sgd, signs", SIGN));

    /**
     * Measures at every dimension and prints two lines for each method.
     *
     * @param program the main class, whose command {@code node} starts a member
     */
    public static void run(Class<?> program, int[] dimensions, boolean json, PrintStream out)
            throws IOException, InterruptedException, ClusterException {
        if (!json) {
            out.printf(
                    "%-21s %-8s %10s %11s %13s %9s %6s %10s  %s%n",
                    "method",
                    "host",
                    "d",
                    "ms a round",
                    "processor ms",
                    "ns a node",
                    "bytes",
                    "memcpy ms",
                    "ns by stage");
        }
        try (BenchCluster cluster = new BenchCluster(program, WORKERS)) {
            for (int d : dimensions) {
                LargeBench bench = new LargeBench(d, copy(d), json, out);
                // Not measured: the first run has the heaps grow and the code compiled.
                Trial warm = trial(CASES.get(0), vectors(d), rounds(d));
                EmbeddedRun.run(warm.n(), warm, report -> {});
                cluster.run(warm, report -> {});
                for (Case each : CASES) {
                    bench.embedded(each);
                    int rounds = rounds(d);
                    cluster.order(BenchMember.RECORD);
                    Stopwatch watch =
                            new Stopwatch(rounds, cluster::processorTime, () -> cluster.order(BenchMember.MARK));
                    cluster.run(trial(each, vectors(d), rounds), watch);
                    bench.print(each, "cluster", watch, Double.NaN, cluster.stages());
                }
            }
        }
    }

    /** Fewer for long vectors. Small rounds need many, because the JIT compiler is busy during the first thousands. */
    static int rounds(int d) {
        return Math.max(16, Math.min(20_000, 400_000_000 / d));
    }

    /** A problem whose gradients cost one pass. */
    static String vectors(int d) {
        return "type = mean-estimation, dimension = " + d;
    }

    /** An experiment that evaluates its model at the start, in the middle and at the end. */
    static Trial trial(Case each, String problem, int rounds) {
        return Trial.of(Experiment.parse(
                "seed = 1, workers = " + WORKERS + "\noptimum = none\nproblem { " + problem + " }\n" + each.settings(),
                each.name(),
                Path.of("").toAbsolutePath(),
                List.of("evaluate.every=" + rounds / 2, "stop.rounds=" + rounds)));
    }

    private void embedded(Case each) throws InterruptedException, IOException {
        int rounds = rounds(d);
        CpuProfile stages = new CpuProfile();
        Stopwatch watch = new Stopwatch(rounds, CpuProfile::processorTime, stages::mark);
        Trial trial = trial(each, vectors(d), rounds);
        double[] bytes = {0};
        EmbeddedRun.run(trial.n(), trial, report -> {
            watch.accept(report);
            if (report instanceof Report.Finished) {
                System.gc();
                bytes[0] = Runtime.getRuntime().totalMemory()
                        - Runtime.getRuntime().freeMemory();
            }
        });
        print(each, "one-jvm", watch, bytes[0] / d, stages.close());
    }

    /** @param shares the processor time of each stage, in any unit */
    private void print(Case each, String host, Stopwatch watch, double bytes, Map<CpuProfile.Stage, Double> shares) {
        double processor = watch.processor();
        double nanos = processor * 1e6 / d / each.nodes();
        double all = shares.values().stream().reduce(0.0, Double::sum);
        String form = json ? "\"%s\":%.2f" : "%s %.1f";
        String stages = shares.entrySet().stream()
                .map(stage ->
                        String.format(Locale.ROOT, form, stage.getKey(), all == 0 ? 0 : stage.getValue() / all * nanos))
                .collect(Collectors.joining(json ? "," : ", "));
        String format = json
                ? "{\"method\":\"%s\",\"host\":\"%s\",\"d\":%d,\"ms_per_round\":%.3f,\"processor_ms_per_round\":%.3f,"
                        + "\"ns_per_coordinate_and_node\":%.3f,\"bytes_per_coordinate\":%s,\"memcpy_ms\":%.3f,\"stages\":{%s}}%n"
                : "%-21s %-8s %10d %11.2f %13.2f %9.1f %6s %10.2f  %s%n";
        String memory = Double.isNaN(bytes) ? json ? "null" : "" : String.format(Locale.ROOT, "%.0f", bytes);
        out.printf(
                Locale.ROOT, format, each.name(), host, d, watch.wall(), processor, nanos, memory, copyMillis, stages);
        out.flush();
    }

    /** The milliseconds to copy d float64 numbers; the minimum of several tries. */
    private static double copy(int d) {
        double[] from = new double[d];
        double[] into = new double[d];
        double least = Double.POSITIVE_INFINITY;
        for (int k = 0; k < 12; k++) {
            long began = System.nanoTime();
            System.arraycopy(from, 0, into, 0, d);
            least = Math.min(least, (System.nanoTime() - began) / 1e6);
        }
        return least;
    }
}
