package laconic.research.bench;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import laconic.actor.host.EmbeddedRun;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.research.batch.RunHistory;

/**
 * The benchmark {@code bench rounds}: compares rounds per second on actors in one JVM with the same nodes in a plain loop. The two
 * alternate in one run. Evaluations are part of both: every 100 rounds with a server (three epochs of a9a), every 1000 rounds of peers with
 * single-sample gradients (a quarter of an epoch on the ring): one evaluation costs as much as more than a hundred of their rounds.
 *
 * <p>The two tori compare the cost of a peer's round in a large and a small graph.
 */
public final class RoundsBench {

    private static final Path A9A = Path.of("..", "shared", "data", "a9a.txt.gz");
    private static final long WARM_UP_PEER_ROUNDS = 4000;
    private static final double NANOS = 1e9;

    /** Repeats of each measurement; the median counts. */
    private static final int REPEATS = 3;

    private static final int EVALUATE_SERVER = 100;
    private static final int EVALUATE_PEERS = 1000;

    /**
     * @param name in the output
     * @param evaluateEvery rounds
     * @param experiment without data and stop
     */
    private record Case(String name, int peers, int evaluateEvery, String experiment) {}

    private static final Case SERVER = new Case("mcm-a9a-n20-batch50-qsgd1", 20, EVALUATE_SERVER, """
        problem { type = logistic, l2 = 1e-3, bias = true, batch = 50 }
        method { type = mcm, step = 0.5, up { type = qsgd, levels = 1 }, down { type = qsgd, levels = 1 } }
        """);

    private static final Case RING = choco("choco-ring9-batch1-top1percent", 9, "type = ring");
    private static final Case SMALL = choco("choco-torus-3x3", 9, "type = torus, rows = 3, columns = 3");
    private static final Case LARGE = choco("choco-torus-25x40", 1000, "type = torus, rows = 25, columns = 40");

    private static Case choco(String name, int peers, String topology) {
        return new Case(name, peers, EVALUATE_PEERS, """
            problem { type = logistic, l2 = 1e-3, bias = true, batch = 1 }
            method { type = choco-sgd, step = 0.01, consensus-step = 0.04
                     gossip { type = top-k, ratio = 0.01 } }
            topology { weights = uniform, %s }
            """.formatted(topology));
    }

    private final String data;
    private final double seconds;

    /**
     * @param file a9a; null for the usual place, or synthetic data of its shape where there is none
     * @param seconds of each measurement
     */
    public RoundsBench(Path file, double seconds) {
        Path found = file != null ? file : Files.isReadable(A9A) ? A9A : null;
        data = found == null
                ? "problem.data={ type = synthetic, rows = 32561, features = 123 }"
                : "problem.data=\"" + found.toAbsolutePath().toString().replace("\\", "\\\\") + "\"";
        this.seconds = seconds;
    }

    public void run(boolean json, PrintWriter out) throws InterruptedException {
        if (!json) {
            out.println("data: " + data.substring(data.indexOf('=') + 1));
            out.printf("%-34s %14s %20s %8s %14s%n", "case", "rounds/s", "floor rounds/s", "share", "ns/node-round");
        }
        measure(SERVER, 0, json, out);
        measure(RING, 0, json, out);
        double small = measure(SMALL, 0, json, out);
        measure(LARGE, small, json, out);
    }

    /**
     * Measures, prints and returns what one node's round takes with actors, in nanoseconds.
     *
     * @param beside the time of the case to compare with; 0 for none
     */
    private double measure(Case each, double beside, boolean json, PrintWriter out) throws InterruptedException {
        long warmUp = Math.max(10, WARM_UP_PEER_ROUNDS / each.peers);
        loop(trial(each, warmUp));
        double floorRate = loop(trial(each, 10 * warmUp));
        Trial floorTrial = trial(each, rounds(floorRate));
        double hostRate = actors(trial(each, rounds(floorRate / 4)));
        Trial hostTrial = trial(each, rounds(hostRate));
        double[] floors = new double[REPEATS];
        double[] hosts = new double[REPEATS];
        for (int k = 0; k < REPEATS; k++) {
            floors[k] = loop(floorTrial);
            hosts[k] = actors(hostTrial);
        }
        double host = median(hosts);
        double floor = median(floors);
        double nanos = NANOS / host / each.peers;
        if (json) {
            String compared = beside > 0 ? ",\"to_small\":" + nanos / beside : "";
            out.println("{\"case\":\"" + each.name + "\",\"rounds_per_s\":" + host + ",\"floor_rounds_per_s\":" + floor
                    + ",\"ns_per_node_round\":" + nanos + compared + "}");
        } else {
            String compared = beside > 0 ? String.format(Locale.ROOT, ", %.2f × the small one", nanos / beside) : "";
            String format = "%-34s %14.0f %20.0f %7.0f%% %14.0f%s%n";
            out.printf(Locale.ROOT, format, each.name, host, floor, 100 * host / floor, nanos, compared);
        }
        out.flush();
        return nanos;
    }

    private long rounds(double rate) {
        return Math.max(10, Math.round(rate * seconds));
    }

    private Trial trial(Case each, long rounds) {
        return Trial.of(Experiment.parse(
                "workers = " + each.peers + "\n" + each.experiment,
                each.name,
                Path.of("").toAbsolutePath(),
                List.of(data, "optimum=none", "evaluate.every=" + each.evaluateEvery, "stop.rounds=" + rounds)));
    }

    /** Rounds per second of the plain loop. */
    private static double loop(Trial trial) {
        long started = System.nanoTime();
        RunHistory.loop(trial, report -> {});

        return trial.experiment().stop().rounds() * NANOS / (System.nanoTime() - started);
    }

    /** Rounds per second of the actors, from the first report to the last. */
    private static double actors(Trial trial) throws InterruptedException {
        long[] times = {0, 0};
        EmbeddedRun.run(trial.n(), trial, report -> {
            times[1] = System.nanoTime();
            times[0] = times[0] == 0 ? times[1] : times[0];
        });
        return trial.experiment().stop().rounds() * NANOS / (times[1] - times[0]);
    }

    static double median(double[] values) {
        return Arrays.stream(values).sorted().toArray()[values.length / 2];
    }
}
