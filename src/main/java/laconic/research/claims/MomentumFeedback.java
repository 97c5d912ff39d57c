package laconic.research.claims;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Experiments that test momentum with error feedback: EF21-SGDM (arXiv:2305.15155) and EF21-Muon (arXiv:2510.00643). */
final class MomentumFeedback {

    private MomentumFeedback() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "next",
                        "next-single-samples",
                        "With gradients of single samples EF21 stalls far from the optimum whatever its step; on a"
                                + " momentum (EF21-SGDM) it settles where SGD does, as EF-SGD does, too.",
                        "Fatkhullin, Tyurin, Richtárik 2023, arXiv:2305.15155",
                        MomentumFeedback::singleSamples),
                new Claim(
                        "next",
                        "next-muon",
                        "EF21-Muon, which sends a twentieth of the coordinates both ways, loses little to Muon in as"
                                + " many rounds, and is far ahead of it at about as many bits.",
                        "Gruntkowska, Gaponov, Tovmasyan, Richtárik 2025, arXiv:2510.00643",
                        MomentumFeedback::muon));
    }

    private static Finding singleSamples(Laboratory laboratory) throws InterruptedException {
        String problem = """
            workers = 20, optimum = 0.33320065453321723
            problem { type = logistic, data = %s, bias = true, l2 = 1e-3, batch = 1, split = by-label }
            evaluate.every = 100, stop.rounds = 4000
            """.formatted(laboratory.file("a9a.txt.gz"));
        String top = ", up { type = top-k, k = 2 }";
        Map<String, String> methods = new LinkedHashMap<>();
        for (String step : List.of("0.1", "0.03", "0.01")) {
            methods.put("ef21, step " + step, "ef21, step = " + step + top);
        }
        for (String rate : List.of("0.1", "0.01")) {
            methods.put("ef21-sgdm, rate " + rate, "ef21-sgdm, step = 0.1, momentum-rate = " + rate + top);
        }
        methods.put("sgd", "sgd, step = 0.1");
        methods.put("ef-sgd", "ef-sgd, step = 0.1" + top);
        double[] expected = {0.20, 0.068, 0.094, 8.3e-3, 2.1e-3, 1.8e-3, 1.8e-3};
        methods.replaceAll((name, method) -> problem + "method { type = " + method + " }");
        return laboratory.settling(
                "f - f* of a9a by label, 20 workers, Top-2, mean of the last third of 4000 rounds",
                methods,
                expected,
                "Single samples, seed 1",
                new Plot.Axis("round", false),
                Row::round);
    }

    private static Finding muon(Laboratory laboratory) throws InterruptedException {
        String problem = """
            workers = 4, optimum = none, evaluate.every = 20
            problem { type = mlp, hidden = [32], data = %s, batch = 32, split = by-label }
            """.formatted(laboratory.file("t10k-images-idx3-ubyte.gz"));
        String top = "{ type = top-k, ratio = 0.05, blocks = layers }";
        String method =
                "method { type = ef21-muon, step { type = cosine, size = 0.03, rounds = %d }%s }, stop.rounds = %d";
        List<List<RunHistory>> histories = laboratory.run(
                List.of(
                        problem + method.formatted(300, "", 300),
                        problem + method.formatted(300, ", up " + top + ", down " + top, 300),
                        problem + method.formatted(20, "", 20)),
                Laboratory.SEEDS);
        double[] loss = histories.stream()
                .mapToDouble(
                        each -> Laboratory.mean(each, history -> history.last().loss()))
                .toArray();
        List<String> names = List.of("muon", "ef21-muon", "muon, 20 rounds");
        List<RunHistory> first = histories.stream().map(each -> each.get(0)).toList();
        return Finding.of(
                "loss of a 784-32-10 network on MNIST images by label, 4 workers, after 300 rounds",
                Finding.REFERENCE,
                List.of(
                        Measured.about("muon", 0.053, loss[0], "%.3f"),
                        Measured.about("ef21-muon", 0.093, loss[1], "%.3f"),
                        Measured.about("muon, 20 rounds", 0.52, loss[2], "%.2f")),
                Laboratory.loglog(
                        "Loss against bits, seed 1",
                        "bits in all directions",
                        "loss",
                        Laboratory.curves(names, first, Row::totalBits, Row::loss)));
    }
}
