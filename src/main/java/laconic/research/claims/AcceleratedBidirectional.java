package laconic.research.claims;

import java.util.ArrayList;
import java.util.List;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;

/** Tests 2Direction's claim of acceleration with compression both ways (Tyurin, Richtárik 2023, arXiv:2305.12379). */
final class AcceleratedBidirectional {

    private static final String PAPER = "Tyurin, Richtárik 2023, arXiv:2305.12379";
    private static final double TARGET = 1e-6;

    private AcceleratedBidirectional() {}

    static List<Claim> claims() {
        return List.of(
                new Claim(
                        "2direction",
                        "2direction-uplink",
                        "Where only the uplink costs, many workers take part and the problem is ill-conditioned (kappa"
                                + " 1e4), 2Direction needs fewer uplink coordinates than AGD and than EF21-P + DIANA.",
                        PAPER + ", section 5",
                        AcceleratedBidirectional::inside),
                new Claim(
                        "2direction",
                        "2direction-outside",
                        "Outside that regime it does not: with kappa 1e3 EF21-P + DIANA needs as few, and with Top-k"
                                + " down and both directions counted AGD needs fewer.",
                        PAPER + ", section 5",
                        AcceleratedBidirectional::outside));
    }

    /** A problem with its tuned competitors: names and methods. */
    private record Race(String problem, Laboratory.Start start) {

        static Race of(Laboratory laboratory, int n, int d, double mu) {
            String problem = "workers = " + n + ", seed = 1, precision { wire = float64 }, problem { type = quadratic,"
                    + " dimension = " + d + ", heterogeneity = 0, strong-convexity = " + mu + " }\n";
            return new Race(problem, laboratory.start(problem));
        }

        /** A method until the target, or until it has sent so many uplink coordinates for each worker. */
        String text(String method, int n, long coordinatesMax) {
            return problem + "optimum = " + start.optimum() + "\nevaluate.every = 20\nstop { gap = "
                    + TARGET * start.gap() + ", up-bits = " + 64 * n * coordinatesMax + " }\nmethod { " + method + " }";
        }

        String twoDirection(int k, String down, double times) {
            return "type = 2direction, smoothness = " + times * start.smoothness() + ", up { type = rand-k, k = " + k
                    + " }, down { " + down + " }";
        }

        String diana(int k, double times) {
            return "type = ef21-p-diana, step = " + times / start.smoothness() + ", up { type = rand-k, k = " + k
                    + " }, down { type = identity }";
        }
    }

    /** Coordinates per worker, infinite where the target was not reached. */
    private static double coordinates(RunHistory history, boolean down) {
        Row row = history.last();
        long bits = row.upBits() + (down ? row.downBits() : 0);
        boolean reached = row.gap() <= history.experiment().stop().gap() && !history.diverged();
        return reached ? bits / 64.0 / history.experiment().workers() : Double.POSITIVE_INFINITY;
    }

    /** The least of several tunings of one method, and its curve. */
    private static int best(List<RunHistory> histories, int from, int to, boolean down) {
        int best = from;
        for (int i = from; i < to; i++) {
            best = coordinates(histories.get(i), down) < coordinates(histories.get(best), down) ? i : best;
        }
        return best;
    }

    private static Finding inside(Laboratory laboratory) throws InterruptedException {
        int n = 80;
        Race race = Race.of(laboratory, n, 40, 1e-4);
        List<RunHistory> histories = laboratory.run(List.of(
                race.text("type = agd", n, 100_000),
                race.text(race.twoDirection(1, "type = identity", 0.5), n, 40_000),
                race.text(race.twoDirection(1, "type = identity", 1), n, 40_000),
                race.text(race.twoDirection(1, "type = identity", 2), n, 40_000),
                race.text(race.diana(1, 1.2), n, 80_000),
                race.text(race.diana(1, 1.4), n, 80_000)));
        int ours = best(histories, 1, 4, false);
        int diana = best(histories, 4, 6, false);
        double own = coordinates(histories.get(ours), false);
        double agd = coordinates(histories.get(0), false);
        double other = coordinates(histories.get(diana), false);
        List<Measured> measured = List.of(
                Measured.about("2direction", 10_700, own, "%.0f"),
                Measured.about("agd", 26_040, agd, "%.0f"),
                Measured.about("ef21-p-diana", 42_220, other, "%.0f"),
                Measured.atMost("2direction over the better of them", 0.6, own / Math.min(agd, other)));
        return Finding.of(
                "uplink coordinates per worker to a relative gap of 1e-6 (kappa 1e4, d = 40, n = 80, k = 1)",
                Finding.REFERENCE,
                measured,
                plot(List.of(histories.get(0), histories.get(ours), histories.get(diana)), n));
    }

    private static Finding outside(Laboratory laboratory) throws InterruptedException {
        int n = 80;
        Race race = Race.of(laboratory, n, 40, 1e-3);
        int wide = 100;
        Race both = Race.of(laboratory, wide, 100, 1e-3);
        List<String> texts = new ArrayList<>(List.of(
                race.text("type = agd", n, 20_000),
                race.text(race.twoDirection(1, "type = identity", 0.25), n, 12_000),
                race.text(race.twoDirection(1, "type = identity", 1), n, 12_000),
                race.text(race.diana(1, 1.2), n, 12_000),
                race.text(race.diana(1, 1.4), n, 12_000),
                both.text("type = agd", wide, 20_000)));
        for (double times : new double[] {4, 8, 16}) {
            texts.add(both.text(both.twoDirection(20, "type = top-k, k = 20", times), wide, 25_000));
        }
        List<RunHistory> histories = laboratory.run(texts);
        int ours = best(histories, 1, 3, false);
        int rival = best(histories, 3, 5, false);
        double own = coordinates(histories.get(ours), false);
        double diana = coordinates(histories.get(rival), false);
        double accelerated = coordinates(histories.get(0), false);
        double agd = coordinates(histories.get(5), true);
        double total = coordinates(histories.get(best(histories, 6, 9, true)), true);
        List<Measured> measured = List.of(
                Measured.about("up (d = 40, n = 80, k = 1): 2direction", 3_800, own, "%.0f"),
                Measured.about("agd", 7_360, accelerated, "%.0f"),
                Measured.about("ef21-p-diana", 3_570, diana, "%.0f"),
                Measured.atMost("ef21-p-diana over 2direction", 1.1, diana / own),
                Measured.beside("both ways (d = 100, n = 100, k = 20, Top-20 down): 2direction", total, "%.0f"),
                Measured.beside("agd", agd, "%.0f"),
                Measured.atMost("agd over 2direction", 1, agd / total));
        return Finding.of(
                "coordinates per worker to a relative gap of 1e-6, kappa 1e3",
                Finding.REFERENCE,
                measured,
                plot(List.of(histories.get(0), histories.get(ours), histories.get(rival)), n));
    }

    private static Plot plot(List<RunHistory> histories, int n) {
        List<Plot.Curve> curves = histories.stream()
                .map(history -> Laboratory.curve(
                        history.experiment().methodName(), history, row -> row.upBits() / 64.0 / n, Row::gap))
                .toList();
        return Laboratory.semilog("Gap against uplink coordinates", "uplink coordinates per worker", "gap", curves);
    }
}
