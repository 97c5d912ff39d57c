package laconic.research.claims;

import java.util.ArrayList;
import java.util.List;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Reproduces a case of three workers on which naive Top-1 compression diverges. Beznosikov et al. 2020, arXiv:2002.12410, example 1. */
final class Counterexample {

    private static final String PAPER = "Beznosikov et al. 2020, arXiv:2002.12410, example 1";
    private static final String PROBLEM = """
        workers = 3, problem { type = counterexample }, precision { wire = float64 }, optimum = 0
        """;

    private Counterexample() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "counterexample",
                        "counterexample-growth",
                        "Naive Top-1 compression multiplies the model by exactly 1 + 11 eta/6 in every step, so it"
                                + " diverges for every step size.",
                        PAPER,
                        Counterexample::growth),
                new Claim(
                        "counterexample",
                        "counterexample-error-feedback",
                        "Error feedback repairs it: ef-sgd and ef21 with the same Top-1 converge to the optimum.",
                        PAPER + "; EF21: arXiv:2106.05203",
                        Counterexample::repaired));
    }

    private static Finding growth(Laboratory laboratory) throws InterruptedException {
        double[] steps = {0.01, 0.05, 0.1};
        List<String> texts = new ArrayList<>();
        for (double step : steps) {
            texts.add(PROBLEM + "method { type = dcgd, step = " + step
                    + ", up { type = top-k, k = 1 } }, stop.rounds = 100");
        }
        List<RunHistory> histories = laboratory.run(texts);
        List<Measured> measured = new ArrayList<>();
        List<Plot.Curve> curves = new ArrayList<>();
        for (int s = 0; s < steps.length; s++) {
            List<Row> rows = histories.get(s).rows();
            double factor = 1 + 11 * steps[s] / 6;
            double error = 0;
            for (int t = 1; t < rows.size(); t++) {
                double ratio = Math.sqrt(rows.get(t).loss() / rows.get(t - 1).loss());
                error = Math.max(error, Math.abs(ratio / factor - 1));
            }
            String label = "eta " + steps[s];
            double f = Math.pow(rows.getLast().loss() / rows.get(0).loss(), 1.0 / (rows.size() - 1));
            measured.add(Measured.near(label + ": f times", factor * factor, f, 1e-6, "%.6f"));
            measured.add(Measured.atMost("its root off in any step by", 1e-12, error));
            curves.add(Laboratory.curve(label, histories.get(s), Row::round, Row::loss));
        }
        return Finding.of(
                "what f is multiplied by in a step",
                "the paper's (1 + 11 eta/6)^2",
                measured,
                Laboratory.semilog("Naive Top-1", "round", "f", curves));
    }

    private static double log(RunHistory history) {
        return Math.log10(history.last().loss());
    }

    /** The theory's step of ef-sgd is 1/(14 · 2δL) with δ = 3, L = 103/6. */
    private static Finding repaired(Laboratory laboratory) throws InterruptedException {
        String end = ", up { type = top-k, k = 1 } }, stop.rounds = 6000, evaluate.every = 10";
        List<RunHistory> histories = laboratory.run(List.of(
                PROBLEM + "method { type = ef-sgd, step = 0.01" + end,
                PROBLEM + "method { type = ef-sgd, step = 6.9348e-4" + end,
                PROBLEM + "method { type = ef21, step = theory" + end));
        double early = histories.get(0).rows().get(100).loss();
        List<Measured> measured = List.of(
                Measured.near("ef-sgd, 0.01, round 1000", -10.03, Math.log10(early), 0.1, "%.2f"),
                Measured.near("round 6000", -61.6, log(histories.get(0)), 0.3, "%.1f"),
                Measured.near("ef-sgd, theory, round 6000", -4, log(histories.get(1)), 0.1, "%.2f"),
                Measured.atMost("ef21, theory, round 6000", -31.4, log(histories.get(2))));
        List<String> names = List.of("ef-sgd, 0.01", "ef-sgd, theory", "ef21, theory");
        List<Plot.Curve> curves = Laboratory.curves(names, histories, Row::round, Row::loss);
        return Finding.of(
                "log10 f",
                Finding.REFERENCE,
                measured,
                Laboratory.semilog("With error feedback", "round", "f", curves));
    }
}
