package laconic.research.claims;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Experiments that test methods with local steps: FedAvg, DiLoCo and SparseLoCo, and the drift corrections SCAFFOLD and Scaffnew. */
final class LocalTraining {

    /** After single rounds of SGD the gap varies much from seed to seed. */
    private static final int SEEDS = 6;

    private static final List<String> STEPS = List.of("1", "0.3", "0.1", "0.03", "0.01");

    /** Experiment texts with a placeholder for the step size. The first takes one step a round, and the others 16. */
    private static final Map<String, String> METHODS = new LinkedHashMap<>();

    static {
        String local = "local { steps = 16, step = %s }, method { type = ";
        METHODS.put("sgd", "method { type = sgd, step = %s }");
        METHODS.put("fedavg", local + "sgd }");
        METHODS.put("diloco", local + "sgd, step = 0.7, momentum = 0.9, nesterov = true }");
        METHODS.put("sparseloco", local + "ef-sgd, residual-decay = 0.95, up { type = top-k, k = 4 } }");
        METHODS.put("scaffold", local + "scaffold }");
        METHODS.put("scaffnew", "method { type = scaffnew, step = %s, sync-probability = 0.0625 }");
    }

    private LocalTraining() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "next",
                        "next-workers-alike",
                        "Where workers are alike, 16 local steps a round reach a much smaller loss than SGD in as many"
                                + " rounds, DiLoCo the smallest; SparseLoCo does so with a 25th of the uplink's bits.",
                        "McMahan et al. 2016, arXiv:1602.05629; arXiv:2311.08105; arXiv:2508.15706",
                        laboratory -> contest(
                                laboratory, "shuffled", List.of(6.8e-3, 1.1e-3, 5.8e-4, 1.3e-3, 1.1e-3, 1.0e-3))),
                new Claim(
                        "next",
                        "next-workers-differ",
                        "Where workers differ, local steps drift: FedAvg ends behind SGD. SCAFFOLD and Scaffnew correct"
                                + " them and are ahead of all others.",
                        "Karimireddy et al. 2019, arXiv:1910.06378",
                        laboratory -> contest(
                                laboratory, "by-label", List.of(4.8e-3, 1.3e-2, 2.3e-3, 2.5e-2, 7.3e-4, 6.6e-4))),
                new Claim(
                        "next",
                        "next-condition",
                        "The rounds that Scaffnew needs grow with the root of the condition number, those of gradient"
                                + " descent with the number itself.",
                        "Mishchenko, Malinovsky, Stich, Richtárik 2022, arXiv:2202.09357",
                        LocalTraining::condition));
    }

    /** Every method with the best of the steps, in the order of {@link #METHODS}. */
    private static Finding contest(Laboratory laboratory, String split, List<Double> expected)
            throws InterruptedException {
        String problem = """
            workers = 8, optimum = 0.3332009177969261, evaluate.every = 20, stop.rounds = 200
            problem { type = logistic, data = %s, bias = true, l2 = 1e-3, batch = 16, split = %s }
            """.formatted(laboratory.file("a9a.txt.gz"), split);
        List<String> texts = new ArrayList<>();
        for (String method : METHODS.values()) {
            STEPS.forEach(step -> texts.add(problem + method.formatted(step)));
        }
        List<List<RunHistory>> histories = laboratory.run(texts, SEEDS);
        List<Measured> measured = new ArrayList<>();
        List<Plot.Curve> curves = new ArrayList<>();
        int m = 0;
        for (String name : METHODS.keySet()) {
            double best = Double.POSITIVE_INFINITY;
            RunHistory shown = null;
            for (List<RunHistory> each : histories.subList(m * STEPS.size(), (m + 1) * STEPS.size())) {
                double gap = Laboratory.mean(each, history -> history.last().gap());
                if (gap < best) {
                    best = gap;
                    shown = each.get(0);
                }
            }
            measured.add(Measured.about(name, expected.get(m++), best, "%.2g"));
            curves.add(Laboratory.curve(name, shown, Row::upBits, Row::gap));
        }
        return Finding.of(
                "f - f* of a9a, 8 workers, mini-batches of 16, after 200 rounds with the best of the steps " + STEPS,
                Finding.REFERENCE,
                measured,
                Laboratory.loglog(
                        "Gap against uplink bits, split " + split + ", seed 1",
                        "bits, workers to server",
                        "f - f*",
                        curves));
    }

    /** Seeds 1 to 3. With seed 6 and mu = 0.001 one f_i is not convex, as scaffnew's theorem requires, and the method diverges. */
    private static Finding condition(Laboratory laboratory) throws InterruptedException {
        List<String> convexities = List.of("0.1", "0.01", "0.001");
        Map<String, List<Double>> expected = new LinkedHashMap<>();
        expected.put("gd", List.of(57.0, 427.0, 5002.0));
        expected.put("scaffnew", List.of(20.0, 48.0, 183.0));
        List<Measured> measured = new ArrayList<>();
        List<Plot.Curve> curves = new ArrayList<>();
        for (Map.Entry<String, List<Double>> method : expected.entrySet()) {
            double[] rounds = new double[convexities.size()];
            for (int k = 0; k < rounds.length; k++) {
                String problem = """
                    workers = 10
                    problem { type = quadratic, dimension = 50, heterogeneity = 0.5, strong-convexity = %s }
                    """.formatted(convexities.get(k));
                List<String> texts = new ArrayList<>();
                for (int seed = 1; seed <= 3; seed++) {
                    String text = problem + "seed = " + seed + "\n";
                    Laboratory.Start start = laboratory.start(text);
                    texts.add(text + "optimum = " + start.optimum() + ", method { type = " + method.getKey()
                            + " }, stop { rounds = 20000, gap = " + 1e-8 * start.gap() + " }");
                }
                rounds[k] = Laboratory.mean(
                        laboratory.run(texts), history -> history.last().round());
                String label = method.getKey() + ", mu " + convexities.get(k);
                measured.add(Measured.about(label, method.getValue().get(k), rounds[k], "%.0f"));
            }
            double[] inverse = convexities.stream()
                    .mapToDouble(mu -> 1 / Double.parseDouble(mu))
                    .toArray();
            curves.add(new Plot.Curve(method.getKey(), inverse, rounds));
        }
        return Finding.of(
                "rounds to 1e-8 of the first gap on quadratics of 10 workers, seeds 1 to 3",
                Finding.REFERENCE,
                measured,
                Laboratory.loglog("Rounds to 1e-8 of the first gap", "1/mu", "rounds", curves));
    }
}
