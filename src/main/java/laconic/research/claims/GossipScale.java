package laconic.research.claims;

import java.util.ArrayList;
import java.util.List;
import laconic.node.Column;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Experiments that test CHOCO-SGD on more peers, a social graph and a slow network. Sources: arXiv:1902.00340, arXiv:1907.09356. */
final class GossipScale {

    private static final String CONVEX = "Koloskova, Stich, Jaggi 2019, arXiv:1902.00340";
    private static final String DEEP = "Koloskova, Lin, Stich, Jaggi 2019, arXiv:1907.09356";

    /** The slow network: seconds of a gradient and of one way, bits a second. */
    private static final double COMPUTE = 5e-3;

    private static final double LATENCY = 10e-3;
    private static final double RATE = 100e6;

    private GossipScale() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "choco",
                        "choco-speedup",
                        "The ticks that CHOCO-SGD with single-sample gradients needs to the same gap fall as 1/n.",
                        CONVEX + ", theorem 4",
                        GossipScale::speedup),
                new Claim(
                        "choco",
                        "choco-davis",
                        "On the Davis graph, 32 peers of a social network with data sorted by label, CHOCO-SGD follows"
                                + " D-PSGD with a fifth of the coordinates, or with few bits of each.",
                        DEEP + ", section 5.2",
                        GossipScale::davis),
                new Claim(
                        "choco",
                        "choco-slow-network",
                        "On links of 100 Mbit/s and 10 ms CHOCO-SGD reaches the loss of all-reduce in a fraction of its"
                                + " time.",
                        DEEP + ", section 5.3",
                        GossipScale::slowNetwork));
    }

    /** Ticks to a gap on n peers of a torus, by the best of several steps, whose gradient noise the gap is bound by. */
    private static Finding speedup(Laboratory laboratory) throws InterruptedException {
        int[] peers = {4, 8, 16};
        double[] steps = {0.03125, 0.0442, 0.0625, 0.0884, 0.125};
        double gap = 0.002;
        List<String> texts = new ArrayList<>();
        for (int n : peers) {
            for (double step : steps) {
                texts.add("""
                    workers = %d, seed = 1, topology { type = torus, rows = %d, columns = 4, weights = uniform }
                    problem { type = logistic, data = %s, bias = true, l2 = 1e-4, batch = 1, split = shuffled }
                    method { type = choco-sgd, consensus-step = 0.3, gossip { type = top-k, k = 12 }, step = %s }
                    optimum = %s, evaluate.every = 50, stop { gap = %s, rounds = 25000 }
                    """.formatted(
                                n, n / 4, laboratory.file("a9a.txt.gz"), step, CompressedGossip.A9A_OPTIMUM, gap));
            }
        }
        List<RunHistory> histories = laboratory.run(texts);
        double[] ticks = new double[peers.length];
        List<Plot.Curve> curves = new ArrayList<>();
        for (int p = 0; p < peers.length; p++) {
            RunHistory best = null;
            ticks[p] = Double.POSITIVE_INFINITY;
            for (RunHistory history : histories.subList(p * steps.length, (p + 1) * steps.length)) {
                Row row = Laboratory.reached(history, gap);
                if (row != null && row.round() < ticks[p]) {
                    ticks[p] = row.round();
                    best = history;
                }
            }
            if (best != null) {
                curves.add(Laboratory.curve(peers[p] + " peers", best, Row::round, Row::gap));
            }
        }
        double exponent = Math.log(ticks[0] / ticks[2]) / Math.log((double) peers[2] / peers[0]);
        return Finding.of(
                "exponent of n in the ticks to a gap of " + gap + ", best of five steps, from 4 to 16 peers on tori",
                "theorem 4",
                List.of(
                        Measured.beside("ticks of 4 peers", ticks[0], "%.0f"),
                        Measured.atMost("of 8", ticks[0], ticks[1]),
                        Measured.atMost("of 16", ticks[1], ticks[2]),
                        Measured.near("exponent", -1, -exponent, 0.2, "%.2f")),
                Laboratory.semilog("Best step of each number of peers", "tick", "gap", curves));
    }

    private static Finding davis(Laboratory laboratory) throws InterruptedException {
        String problem = """
            workers = 32, seed = 1, topology { type = davis, weights = metropolis }, optimum = %s
            problem { type = logistic, data = %s, bias = true, l2 = 1e-4, batch = 1, split = by-label }
            evaluate.every = 200, stop.rounds = 10000
            method { step { type = decreasing, a = 300, b = 1000 }, type =
            """.formatted(CompressedGossip.A9A_OPTIMUM, laboratory.file("a9a.txt.gz"));
        List<String> names = List.of("d-psgd", "choco top-20 %", "choco qsgd, 16 levels");
        List<RunHistory> histories = laboratory.run(List.of(
                problem + "d-psgd }",
                problem + "choco-sgd, consensus-step = 0.5, gossip { type = top-k, ratio = 0.2 } }",
                problem + "choco-sgd, consensus-step = 0.6, gossip { type = qsgd, levels = 16 } }"));
        List<Measured> measured = new ArrayList<>();
        Row plain = histories.get(0).last();
        measured.add(Measured.beside(names.get(0), plain.loss(), "%.4f"));
        for (int c = 1; c < names.size(); c++) {
            Row last = histories.get(c).last();
            measured.add(Measured.atMost(names.get(c) + " above it by", 0.003, last.loss() - plain.loss()));
            measured.add(Measured.atMost(
                    "with a share of its bits of", 0.25, (double) last.gossipBits() / plain.gossipBits()));
        }
        return Finding.of(
                "loss of a9a after 10 000 ticks",
                Finding.BOUNDS,
                measured,
                Laboratory.loglog(
                        "Davis graph, sorted by label",
                        "bits of all peers",
                        "gap",
                        Laboratory.curves(names, histories, Row::gossipBits, Row::gap)));
    }

    private static Finding slowNetwork(Laboratory laboratory) throws InterruptedException {
        int n = 9;
        String problem = """
            workers = %d, seed = 1, optimum = none, evaluate.every = 10, stop.rounds = 250
            problem { type = mlp, hidden = [64], data = %s, test = 2000, split = shuffled, batch = 20 }
            network { latency = 10ms, up = 100 Mbit, down = 100 Mbit, compute = 5ms }
            topology { weights = uniform, type =\
            """.formatted(n, laboratory.file("t10k-images-idx3-ubyte.gz"));
        List<String> names = List.of("all-reduce", "d-psgd, ring", "choco top-1 %, ring");
        List<RunHistory> histories = laboratory.simulate(List.of(
                problem + " complete }, method { type = all-reduce, step = 0.2 }",
                problem + " ring }, method { type = d-psgd, step = 0.2 }",
                problem + " ring }, method { type = choco-sgd, step = 0.2, consensus-step = 0.1, gossip { type = top-k,"
                        + " ratio = 0.01 } }"));
        double target = 0.3;
        double[] seconds = new double[names.size()];
        for (int c = 0; c < names.size(); c++) {
            seconds[c] = histories.get(c).rows().stream()
                    .filter(row -> row.loss() <= target)
                    .mapToDouble(row -> row.get(Column.TIME_S))
                    .findFirst()
                    .orElse(Double.POSITIVE_INFINITY);
        }
        Row whole = histories.get(0).last();
        double vector = whole.theoryBits() / whole.round() / (2.0 * (n - 1));
        double tick = COMPUTE + 2 * LATENCY + 2.0 * (n - 1) / n * vector / RATE;
        double least = seconds[0] * whole.round() / whole.get(Column.TIME_S) * tick;
        return Finding.of(
                "simulated seconds until the loss is " + target
                        + "; CHOCO at most a fifth of all-reduce, and at most half of any"
                        + " all-reduce that needs two hops and moves 2(n - 1)/n vectors a peer",
                Finding.BOUNDS,
                List.of(
                        Measured.beside("all-reduce", seconds[0], "%.3g"),
                        Measured.beside("any all-reduce at least", least, "%.3g"),
                        Measured.beside("d-psgd", seconds[1], "%.3g"),
                        Measured.atMost("choco", Math.min(seconds[0] / 5, least / 2), seconds[2])),
                Laboratory.semilog(
                        "A network of 9 peers, MLP 784-64-10",
                        "simulated seconds",
                        "loss",
                        Laboratory.curves(names, histories, row -> row.get(Column.TIME_S), Row::loss)));
    }
}
