package laconic.research.claims;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import laconic.node.Row;
import laconic.report.page.Plot;

/** Tests the claims of BEER (arXiv:2201.13320) and MoTEF (arXiv:2405.20114), gossip methods whose peers track the mean gradient. */
final class GradientTracking {

    private GradientTracking() {}

    static List<Claim> claims() {
        return List.of(new Claim(
                "next",
                "next-tracking",
                "Where peers differ, gossip that tracks the mean gradient (BEER, MoTEF) settles much lower than CHOCO-SGD"
                        + " does with as many bits; momentum lowers it further.",
                "Zhao et al. 2022, arXiv:2201.13320; Islamov, Gao, Stich 2024, arXiv:2405.20114",
                GradientTracking::tracking));
    }

    private static Finding tracking(Laboratory laboratory) throws InterruptedException {
        String problem = """
                workers = 16, optimum = 0.3332007774843755, topology { type = ring, weights = uniform }
                problem { type = logistic, data = %s, bias = true, l2 = 1e-3, batch = 1, split = by-label }
                evaluate.every = 200, method { consensus-step = 0.3, gossip { type = top-k, k = 12 } }
                """.formatted(laboratory.file("a9a.txt.gz"));
        Map<String, String> methods = new LinkedHashMap<>();
        for (String step : List.of("0.1", "0.03", "0.01")) {
            methods.put(
                    "choco-sgd, step " + step, "method { type = choco-sgd, step = " + step + " }, stop.rounds = 8000");
        }
        methods.put("beer", "method { type = beer, step = 0.1 }, stop.rounds = 4000");
        for (String rate : List.of("0.1", "0.01")) {
            methods.put(
                    "motef, rate " + rate,
                    "method { type = motef, step = 0.1, momentum-rate = " + rate + " }, stop.rounds = 4000");
        }
        double[] expected = {7.4e-2, 2.9e-2, 2.0e-2, 4.0e-3, 1.9e-3, 1.9e-3};
        methods.replaceAll((name, method) -> problem + method);
        return laboratory.settling(
                "f - f* of a9a by label on a ring of 16, single samples, Top-12, mean of the last third",
                methods,
                expected,
                "Gap against bits, seed 1",
                new Plot.Axis("bits of all peers", true),
                Row::gossipBits);
    }
}
