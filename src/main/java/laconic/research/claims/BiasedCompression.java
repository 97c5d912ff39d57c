package laconic.research.claims;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleBiFunction;
import laconic.compress.Compressor;
import laconic.compress.RandK;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.node.Row;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Tests the claim that biased compressors lose less than unbiased ones, and train faster. Beznosikov et al. 2020, arXiv:2002.12410. */
final class BiasedCompression {

    private static final String PAPER = "Beznosikov, Horváth, Richtárik, Safaryan 2020, arXiv:2002.12410";
    private static final int D = 1000;
    private static final int VECTORS = 100;

    private BiasedCompression() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "biased",
                        "biased-residual",
                        "On random vectors Top-k leaves a smaller residual than Rand-k (without scaling): by (1 -"
                                + " k/(d+1)) (1 - k/(d+2)) for uniform entries, and less still for Gaussian and"
                                + " exponential ones.",
                        PAPER + ", section 4",
                        laboratory -> residual()),
                new Claim(
                        "biased",
                        "biased-training",
                        "At equal bits, Top-k with natural dithering comes closer to the optimum than Rand-k.",
                        PAPER + ", section 6",
                        BiasedCompression::training));
    }

    /** A distribution of entries, by the draw and the entry's number, and the share E|x − Top-k|²/E|x − Rand-k|² at k/d = 0.1. */
    private record Entries(String name, ToDoubleBiFunction<Draw, Integer> entry, double expected) {}

    private static Finding residual() {
        int k = D / 10;
        List<Entries> all = List.of(
                new Entries("uniform", Draw::uniform, (1 - k / (D + 1.0)) * (1 - k / (D + 2.0))),
                // |N(0,1)| below its 0.9 quantile q has second moment 0.9 - 2 q phi(q).
                new Entries("gaussian", Draw::gaussian, (0.9 - 2 * 1.6448536 * 0.1031356) / 0.9),
                new Entries("exponential", (draw, j) -> -Math.log1p(-draw.uniform(j)), exponential(k)));
        List<Measured> measured = new ArrayList<>();
        for (Entries each : all) {
            double share = mean(each, new TopK(Size.count(k))) / mean(each, RandK.biased(Size.count(k)));
            measured.add(Measured.near(each.name, each.expected, share, 0.02 * each.expected, "%.4f"));
        }
        return Finding.of(
                "Top-k residual over Rand-k residual, d = 1000, k = 100",
                "from the moments of order statistics",
                measured,
                null);
    }

    /** The mean of |x − C(x)|²/d over random vectors. */
    private static double mean(Entries entries, Compressor compressor) {
        SeededRandomness randomness = new SeededRandomness(1, 1);
        double sum = 0;
        for (int v = 0; v < VECTORS; v++) {
            Draw draw = randomness.draw(Purpose.DATA, 0, v);
            double[] x = new double[D];
            Arrays.setAll(x, j -> entries.entry.applyAsDouble(draw, j));
            compressor
                    .encoder(D, Wire.FLOAT64)
                    .encode(x, randomness.draw(Purpose.UP, 0, v))
                    .addTo(x, -1);
            sum += Arrays.stream(x).map(t -> t * t).sum();
        }
        return sum / VECTORS / D;
    }

    /** For exponential entries: order statistic j has mean Σ 1/(d−i+1) and variance Σ 1/(d−i+1)², i ≤ j. */
    private static double exponential(int k) {
        double mean = 0;
        double variance = 0;
        double sum = 0;
        for (int j = 1; j <= D - k; j++) {
            mean += 1.0 / (D - j + 1);
            variance += 1.0 / (D - j + 1) / (D - j + 1);
            sum += mean * mean + variance;
        }
        return sum / (2.0 * D * (1 - (double) k / D));
    }

    private static Finding training(Laboratory laboratory) throws InterruptedException {
        String problem = """
            workers = 1, seed = 1, stop.up-bits = 60000, evaluate.every = 1
            problem { type = logistic, l2 = 1e-2, data { type = synthetic, rows = 2000, features = 100 } }
            method { type = dcgd, step = theory,
            """;
        List<RunHistory> histories = laboratory.run(List.of(
                problem + "up { type = top-k, k = 10, then { type = natural-dithering, levels = 8 } } }",
                problem + "up { type = top-k, k = 10 } }",
                problem + "up { type = rand-k, k = 10 } }"));
        List<String> names = List.of("top-10, natural dithering", "top-10", "rand-10");
        double[] gaps = histories.stream()
                .mapToDouble(history -> gapAt(history, 20_000))
                .toArray();
        List<Measured> measured = List.of(
                Measured.beside("top-10", gaps[1], "%.2g"),
                Measured.beside("rand-10", gaps[2], "%.2g"),
                Measured.atMost("top-10 with dithering", Math.min(gaps[1], 0.1 * gaps[2]), gaps[0]));
        return Finding.of(
                "gap after 20 kbit; with dithering at most that of Top-10 and a tenth of that of Rand-10",
                Finding.BOUNDS,
                measured,
                Laboratory.semilog(
                        "Gap against uplink bits",
                        "uplink bits",
                        "gap",
                        Laboratory.curves(names, histories, Row::upBits, Row::gap)));
    }

    private static double gapAt(RunHistory history, long bits) {
        return history.rows().stream()
                .filter(row -> row.upBits() >= bits)
                .findFirst()
                .orElse(history.last())
                .gap();
    }
}
