package laconic.research.claims;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.compress.Norm;
import laconic.math.Vectors;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Tests CHOCO's claim that gossip converges under any compression (Koloskova, Stich, Jaggi 2019, arXiv:1902.00340). */
final class CompressedGossip {

    private static final String PAPER = "Koloskova, Stich, Jaggi 2019, arXiv:1902.00340";

    private static final String DISTANCE = "relative squared distance";

    private static final int PEERS = 9;
    private static final double ALPHA = 0.1;
    private static final long TICKS = 10_000;
    private static final String CONSENSUS = """
        workers = 9, seed = 1, precision { wire = float64 }, optimum = none
        problem { type = consensus, dimension = 100 }
        """;

    private CompressedGossip() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "choco",
                        "choco-consensus-theory",
                        "With the consensus step of the theory CHOCO-Gossip averages at least as fast as (1 - rho^2"
                                + " alpha/82)^t on any graph, in both orders, and never moves the mean.",
                        PAPER + ", theorem 2",
                        CompressedGossip::theory),
                new Claim(
                        "choco",
                        "choco-consensus-practice",
                        "A tuned consensus step, hundreds of times that of the theory, averages to the last digit with"
                                + " a tenth of the coordinates; one too large diverges.",
                        PAPER + ", section 5",
                        CompressedGossip::practice),
                new Claim(
                        "choco",
                        "choco-sparse",
                        "CHOCO-SGD reaches the loss of D-PSGD where peers send 1 coordinate in 124, or 5 when every"
                                + " peer has other labels; DCD-PSGD and ECD-PSGD diverge there.",
                        PAPER + ", section 5; DCD and ECD: arXiv:1803.06443",
                        CompressedGossip::sparse),
                new Claim(
                        "choco",
                        "choco-bits",
                        "To the same gap CHOCO-SGD on a ring sends a small part of the bits of D-PSGD on that ring, and"
                                + " of an exact all-reduce.",
                        PAPER + ", section 5",
                        CompressedGossip::bits));
    }

    private static String gossip(String graph, String order, String step, long ticks) {
        return CONSENSUS + "topology { weights = uniform, type = " + graph + " }, evaluate.every = "
                + Math.min(50, ticks) + ", stop.rounds = " + ticks
                + "\nmethod { type = choco-gossip, gossip { type = top-k, ratio = " + ALPHA + " }, order = " + order
                + ", consensus-step = " + step + " }";
    }

    private static double share(RunHistory history, Row row) {
        return row.consensusDistance() / history.rows().get(0).consensusDistance();
    }

    private static Finding theory(Laboratory laboratory) throws InterruptedException {
        Map<String, Graph> graphs = new LinkedHashMap<>();
        graphs.put("ring", Graph.ring(PEERS));
        graphs.put("torus, rows = 3, columns = 3", Graph.torus(3, 3));
        graphs.put("complete", Graph.complete(PEERS));
        List<String> texts = new ArrayList<>();
        for (String graph : graphs.keySet()) {
            for (String order : List.of("mix-first", "compress-first")) {
                texts.add(gossip(graph, order, "theory", TICKS));
                texts.add(gossip(graph, order, "theory", 1));
            }
        }
        List<RunHistory> histories = laboratory.run(texts);
        List<Measured> measured = new ArrayList<>();
        List<Plot.Curve> curves = new ArrayList<>();
        double moved = 0;
        int c = 0;
        for (Map.Entry<String, Graph> graph : graphs.entrySet()) {
            String name = graph.getKey().replaceAll(",.*", "");
            double rho = MixingMatrix.uniform(graph.getValue()).spectralGap();
            double factor = 1 - rho * rho * ALPHA / 82;
            double worst = 0;
            for (int order = 0; order < 2; order++, c += 2) {
                RunHistory history = histories.get(c);
                for (Row row : history.rows().subList(1, history.rows().size())) {
                    worst = Math.max(worst, share(history, row) / Math.pow(factor, row.round()));
                }
                moved = Math.max(moved, distance(history, histories.get(c + 1)));
            }
            measured.add(Measured.atMost(name, 1, worst));
            RunHistory first = histories.get(c - 4);
            curves.add(Laboratory.curve(name, first, Row::round, row -> share(first, row)));
            curves.add(Laboratory.curve(name + ", bound", first, Row::round, row -> Math.pow(factor, row.round())));
        }
        measured.add(Measured.atMost("the mean moved by", 1e-13, moved));
        return Finding.of(
                "squared distance over the theorem's bound, the largest in " + TICKS + " ticks",
                "theorem 2",
                measured,
                Laboratory.semilog("Top-10 %, step of the theory, mix first", "tick", DISTANCE, curves));
    }

    /** The largest difference between the mean models of two runs at their ends. */
    private static double distance(RunHistory one, RunHistory other) {
        double[] difference = one.finished().model().clone();
        Vectors.axpy(-1, other.finished().model(), difference);
        return Norm.LINF.of(difference);
    }

    private static Finding practice(Laboratory laboratory) throws InterruptedException {
        List<String> steps = List.of("theory", "0.02", "0.05", "0.1", "0.2", "0.5");
        List<RunHistory> histories = laboratory.run(steps.stream()
                .map(step -> gossip("ring", "mix-first", step, 2000))
                .toList());
        List<Plot.Curve> curves = new ArrayList<>();
        for (int s = 0; s < steps.size(); s++) {
            RunHistory history = histories.get(s);
            List<Row> shown = history.rows().stream()
                    .takeWhile(row -> share(history, row) < 1e3)
                    .toList();
            curves.add(Plot.curve(steps.get(s), shown, Row::round, row -> share(history, row)));
        }
        Row[] thousand =
                histories.stream().map(history -> history.rows().get(20)).toArray(Row[]::new);
        List<Measured> measured = List.of(
                Measured.atLeast("theory", 0.1, share(histories.get(0), thousand[0])),
                Measured.atMost("0.1", 1e-12, share(histories.get(3), thousand[3])),
                Measured.atMost("0.2", 1e-25, share(histories.get(4), thousand[4])),
                Measured.atLeast("0.5", 1e3, share(histories.get(5), thousand[5])));
        return Finding.of(
                "squared distance after 1000 ticks, of that at the start, by consensus step",
                Finding.BOUNDS,
                measured,
                Laboratory.semilog("Ring of 9, Top-10 %, by consensus step", "tick", DISTANCE, curves));
    }

    private static String a9a(Laboratory laboratory, String split, String graph, String method) {
        return """
            workers = 9, seed = 1, topology { weights = uniform, type = %s }, optimum = none
            problem { type = logistic, data = %s, bias = true, l2 = 1e-4, batch = 1, split = %s }
            method { type = %s, step { type = decreasing, a = 300, b = 1000 } }
            """.formatted(graph, laboratory.file("a9a.txt.gz"), split, method);
    }

    /** One competitor of a race: what the page calls it, and its keys. */
    private record Racer(String name, String method) {}

    private static Racer choco(int k, double step) {
        return new Racer(
                "choco top-" + k, "choco-sgd, consensus-step = " + step + ", gossip { type = top-k, k = " + k + " }");
    }

    private static Racer unbiased(String method, int k) {
        return new Racer(
                method.replace("-psgd", "") + " rand-" + k, method + ", gossip { type = rand-k, k = " + k + " }");
    }

    private static Finding sparse(Laboratory laboratory) throws InterruptedException {
        Racer plain = new Racer("d-psgd", "d-psgd");
        List<Racer> random = List.of(plain, choco(1, 0.04), unbiased("dcd-psgd", 1), unbiased("ecd-psgd", 1));
        List<Racer> sorted =
                List.of(plain, choco(5, 0.16), choco(1, 0.03), unbiased("dcd-psgd", 5), unbiased("ecd-psgd", 5));
        List<String> texts = new ArrayList<>();
        for (Racer each : random) {
            texts.add(a9a(laboratory, "shuffled", "ring", each.method) + "evaluate.every = 201, stop.rounds = 7236");
        }
        for (Racer each : sorted) {
            texts.add(a9a(laboratory, "by-label", "ring", each.method) + "evaluate.every = 603, stop.rounds = 36180");
        }
        List<RunHistory> histories = laboratory.run(texts);
        double[] loss = histories.stream()
                .mapToDouble(history -> history.diverged()
                        ? Double.POSITIVE_INFINITY
                        : history.last().loss())
                .toArray();
        List<Measured> measured = List.of(
                Measured.near("random split, 2 epochs: d-psgd", 0.3266, loss[0], 0.001, "%.4f"),
                Measured.atMost("choco top-1 above it by", 0.001, loss[1] - loss[0]),
                Measured.atLeast("dcd rand-1", 1, loss[2]),
                Measured.atLeast("ecd rand-1", 1, loss[3]),
                Measured.near("sorted by label, 10 epochs: d-psgd", 0.3254, loss[4], 0.001, "%.4f"),
                Measured.atMost("choco top-5 above it by", 0.004, loss[5] - loss[4]),
                Measured.atLeast("choco top-1 above it by", 0.01, loss[6] - loss[4]),
                Measured.atLeast("dcd rand-5", 1, loss[7]),
                Measured.atLeast("ecd rand-5", 1, loss[8]));
        List<Plot.Curve> curves = new ArrayList<>();
        for (int s = 0; s < sorted.size(); s++) {
            RunHistory history = histories.get(random.size() + s);
            List<Row> shown =
                    history.rows().stream().takeWhile(row -> row.loss() < 1).toList();
            curves.add(Plot.curve(sorted.get(s).name, shown, Row::round, Row::loss));
        }
        return Finding.of(
                "loss of a9a on a ring of 9, single samples",
                Finding.REFERENCE,
                measured,
                new Plot("Sorted by label", new Plot.Axis("tick", false), new Plot.Axis("loss", false), curves));
    }

    private static Finding bits(Laboratory laboratory) throws InterruptedException {
        double gap = 0.004;
        String end = "evaluate.every = 50, stop { gap = " + gap + ", rounds = 40000 }";
        List<String> names = List.of("all-reduce", "d-psgd, ring", "choco top-5, ring", "choco top-1, ring");
        List<String> texts = List.of(
                a9a(laboratory, "shuffled", "complete", "all-reduce"),
                a9a(laboratory, "shuffled", "ring", "d-psgd"),
                a9a(laboratory, "shuffled", "ring", choco(5, 0.16).method),
                a9a(laboratory, "shuffled", "ring", choco(1, 0.04).method));
        List<RunHistory> histories = laboratory.run(texts.stream()
                .map(text -> text.replace("optimum = none", "optimum = " + A9A_OPTIMUM) + end)
                .toList());
        double[] sent = new double[histories.size()];
        List<Measured> measured = new ArrayList<>();
        List<Plot.Curve> curves = new ArrayList<>();
        for (int c = 0; c < sent.length; c++) {
            Row row = Laboratory.reached(histories.get(c), gap);
            boolean counted = c == 0;
            sent[c] = row == null ? Double.POSITIVE_INFINITY : counted ? row.theoryBits() : row.gossipBits();
            double least = Math.min(sent[0], sent[1]);
            measured.add(
                    c < 2
                            ? Measured.beside(names.get(c), sent[c] / 1e6, "%.3g")
                            : Measured.atMost(names.get(c), least / 1e6 / (c == 2 ? 10 : 30), sent[c] / 1e6));
            curves.add(Laboratory.curve(
                    names.get(c), histories.get(c), counted ? Row::theoryBits : Row::gossipBits, Row::gap));
        }
        return Finding.of(
                "Mbit until the gap is " + gap
                        + "; CHOCO at most a tenth (top-5) and a thirtieth (top-1) of d-psgd and of all-reduce,"
                        + " which is counted as 2(n - 1)/n vectors a peer and tick",
                Finding.BOUNDS,
                measured,
                Laboratory.loglog("Gap against bits, random split", "bits of all peers", "gap", curves));
    }

    /** f* of a9a with bias and l2 = 1e-4. */
    static final double A9A_OPTIMUM = 0.324483675950657;
}
