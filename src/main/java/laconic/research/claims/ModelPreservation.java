package laconic.research.claims;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Tests MCM's claim that compressing the downlink need not degrade the model (Philippenko, Dieuleveut 2021, arXiv:2102.12528). */
final class ModelPreservation {

    private static final String PAPER = "Philippenko, Dieuleveut 2021, arXiv:2102.12528";
    private static final String QSGD = "{ type = qsgd, levels = 1 }";

    private static final double SPREAD = 0.1;

    /** ‖AᵀA‖_F/(4m) + λ of a9a with bias: the authors' estimate of L, which is 1.8196. */
    private static final double A9A_FROBENIUS = 1.8602;

    private ModelPreservation() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "mcm",
                        "mcm-least-squares",
                        "On synthetic least squares with single-sample gradients MCM and Rand-MCM settle where DIANA"
                                + " does, though they compress the downlink too; Artemis and Bi-QSGD settle higher.",
                        PAPER,
                        ModelPreservation::leastSquares),
                new Claim(
                        "mcm",
                        "mcm-a9a",
                        "The same on a9a with mini-batches of 50: the order of the methods and their excess losses.",
                        PAPER,
                        ModelPreservation::a9a),
                new Claim(
                        "mcm",
                        "mcm-heterogeneous",
                        "With full gradients and workers that differ, methods with an uplink memory converge to the"
                                + " optimum; Bi-QSGD, which has none, saturates.",
                        PAPER,
                        ModelPreservation::heterogeneous),
                new Claim(
                        "mcm",
                        "mcm-partial-participation",
                        "When half of the workers take part, Artemis with correction PP2 and Rand-MCM converge; Artemis"
                                + " with PP1 saturates.",
                        PAPER + "; PP1 and PP2: arXiv:2006.14591",
                        ModelPreservation::partial));
    }

    /** The methods with QSGD of one level wherever they compress, memories at 1/(2(ω + 1)). */
    private static Map<String, String> methods(double omega) {
        Map<String, String> methods = new LinkedHashMap<>();
        methods.put("sgd", "");
        methods.put("diana", ", up " + QSGD + ", up-memory-rate = " + 1 / (2 * (omega + 1)));
        for (String both : List.of("mcm", "rand-mcm", "artemis", "bi-qsgd")) {
            methods.put(both, ", up " + QSGD + ", down " + QSGD);
        }
        return methods;
    }

    private static Finding leastSquares(Laboratory laboratory) throws InterruptedException {
        String problem = """
            workers = 20
            problem { type = least-squares, data { type = synthetic, rows = 4000, features = 20 }, batch = 1 }
            evaluate.every = 10, stop.rounds = 2000
            """;
        return settled(
                laboratory, problem, 5, l -> 1 / (8 * l), 20, List.of(-2.52, -1.873, -1.845, -1.848, -1.226, -1.312));
    }

    private static Finding a9a(Laboratory laboratory) throws InterruptedException {
        String problem = """
            workers = 20
            problem { type = logistic, bias = true, l2 = 1e-3, batch = 50, data = %s }
            evaluate.every = 10, stop.rounds = 3000
            """.formatted(laboratory.file("a9a.txt.gz"));
        return settled(
                laboratory, problem, 2, l -> 1 / A9A_FROBENIUS, 124, List.of(-3.63, -2.83, -2.65, -2.79, -1.96, -2.05));
    }

    /** Where each method's excess loss settles, mean over seeds of log₁₀, against what is expected. */
    private static Finding settled(
            Laboratory laboratory, String problem, int seeds, DoubleUnaryOperator step, int d, List<Double> expected)
            throws InterruptedException {
        Map<String, String> methods = methods(Math.sqrt(d));
        List<String> texts = new ArrayList<>();
        for (int seed = 1; seed <= seeds; seed++) {
            String text = problem + "\nseed = " + seed + "\n";
            Laboratory.Start start = laboratory.start(text);
            methods.forEach((name, keys) -> texts.add(text + "optimum = " + start.optimum() + "\nmethod { type = "
                    + name + ", step = " + step.applyAsDouble(start.smoothness()) + keys + " }"));
        }
        List<RunHistory> histories = laboratory.run(texts);
        List<String> names = List.copyOf(methods.keySet());
        List<Measured> measured = new ArrayList<>();
        for (int m = 0; m < names.size(); m++) {
            double sum = 0;
            for (int s = 0; s < seeds; s++) {
                sum += Math.log10(Laboratory.settled(histories.get(s * names.size() + m), Row::gap));
            }
            measured.add(Measured.near(names.get(m), expected.get(m), sum / seeds, SPREAD, "%.3f"));
        }
        List<Plot.Curve> curves = Laboratory.curves(names, histories, Row::totalBits, Row::gap);
        return Finding.of(
                "log10 of the excess loss",
                Finding.REFERENCE,
                measured,
                Laboratory.loglog("Excess loss against bits, seed 1", "bits in all directions", "excess loss", curves));
    }

    private static final String HETEROGENEOUS = """
        workers = 20, seed = 1, precision { wire = float64 }
        problem { type = least-squares, data { type = synthetic, rows = 4000, features = 20 }, split = by-label }
        evaluate.every = 20, stop.rounds = 6000, optimum = none
        """;

    private static Finding heterogeneous(Laboratory laboratory) throws InterruptedException {
        List<String> names = List.of("diana", "mcm", "rand-mcm", "artemis", "bi-qsgd");
        Map<String, String> methods = methods(Math.sqrt(20));
        List<RunHistory> histories = laboratory.run(names.stream()
                .map(name -> HETEROGENEOUS + "method { type = " + name + ", step = 0.016" + methods.get(name) + " }")
                .toList());
        List<Measured> measured = new ArrayList<>();
        for (int m = 0; m < names.size(); m++) {
            double norm = histories.get(m).last().gradNormSq();
            measured.add(
                    names.get(m).equals("bi-qsgd")
                            ? Measured.atLeast(names.get(m), 1e-5, norm)
                            : Measured.atMost(names.get(m), 1e-25, norm));
        }
        return Finding.of("|grad f|^2 after 6000 rounds", Finding.BOUNDS, measured, gradients(names, histories));
    }

    private static Finding partial(Laboratory laboratory) throws InterruptedException {
        String half = HETEROGENEOUS + "participation { fraction = 0.5 }, method { step = 0.016, up " + QSGD + ", down "
                + QSGD + ", type = ";
        List<String> names = List.of("artemis, correction = pp1", "artemis, correction = pp2", "rand-mcm");
        List<RunHistory> histories =
                laboratory.run(names.stream().map(name -> half + name + " }").toList());
        List<Measured> measured = List.of(
                Measured.atLeast("pp1", 1e-5, histories.get(0).last().gradNormSq()),
                Measured.atMost("pp2", 1e-25, histories.get(1).last().gradNormSq()),
                Measured.atMost("rand-mcm", 1e-25, histories.get(2).last().gradNormSq()));
        return Finding.of("|grad f|^2 after 6000 rounds", Finding.BOUNDS, measured, gradients(names, histories));
    }

    private static Plot gradients(List<String> names, List<RunHistory> histories) {
        List<Plot.Curve> curves = Laboratory.curves(names, histories, Row::round, Row::gradNormSq);
        return Laboratory.semilog("Squared norm of the gradient", "round", "|grad f|^2", curves);
    }
}
