package laconic.research.claims;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import laconic.math.Vectors;
import laconic.node.Row;
import laconic.report.page.Plot;
import laconic.research.batch.RunHistory;
import laconic.research.claims.Finding.Measured;
import laconic.research.claims.Unprotected.Faults;
import laconic.research.claims.Unprotected.Point;

/**
 * Experiments that compare methods under lost messages, duplicates and restarts, with Laconic's protocol and without it
 * ({@link Unprotected}). Both have the same fault rates; the protocol runs in the simulator.
 */
final class LostMessages {

    private static final int N = 10;
    private static final int SEEDS = 5;
    private static final int POINTS = 50;

    /** Virtual time of a round in which nothing is lost. */
    private static final double ROUND_MILLIS = 3;

    private static final String PROBLEM = "workers = " + N + ", optimum = none, precision { wire = float64 }\n"
            + "network { latency = 1ms, compute = 1ms }\n";
    private static final String QUADRATIC =
            PROBLEM + "problem { type = quadratic, dimension = 60, heterogeneity = 1, strong-convexity = 0.1 }\n";
    private static final String RING = "topology { type = ring, weights = uniform }\n";
    private static final String RAND = "{ type = rand-k, k = 6 }";
    private static final String TOP = "{ type = top-k, k = 6 }";

    /** The fault scenarios by name, in the order in which they are reported. */
    private static final Map<String, Faults> FAULTS = new LinkedHashMap<>();

    static {
        FAULTS.put("1 % lost", new Faults(0.01, 0, 0));
        FAULTS.put("10 % lost", new Faults(0.1, 0, 0));
        FAULTS.put("1 % twice", new Faults(0, 0.01, 0));
        FAULTS.put("restarts", new Faults(0, 0, 1e-3));
    }

    /**
     * A method under faults.
     *
     * @param name of the claim
     * @param text the experiment file, but for seed, rounds and faults
     * @param floor the rounding error; errors up to this size count as none
     * @param damage the least error that each fault must cause without the protocol
     */
    private record Case(String name, String text, long rounds, double floor, double damage) {

        /** A case that converges to machine precision. */
        Case(String name, String text, long rounds) {
            this(name, text, rounds, 1e-27, 1e-9);
        }

        static Case quadratic(String method, String keys, long rounds) {
            return new Case(method, QUADRATIC + "method { type = " + method + ", " + keys + " }\n", rounds);
        }

        boolean gossips() {
            return text.contains("topology");
        }

        /** The faults of this case. Plain averaging has no restarts, because a lost value cannot be recomputed. */
        Map<String, Faults> faults() {
            Map<String, Faults> faults = new LinkedHashMap<>(FAULTS);
            if (name.equals("choco-gossip")) {
                faults.remove("restarts");
            }
            return faults;
        }

        List<String> texts(Faults faults, long ticks) {
            return LongStream.rangeClosed(1, SEEDS)
                    .mapToObj(seed -> text(seed, faults, ticks))
                    .toList();
        }

        String text(long seed, Faults faults, long ticks) {
            String deadline =
                    gossips() || faults == Faults.NONE ? "" : "participation { quorum = 0.1, deadline = 8ms }\n";
            // A peer that returns waits for the next evaluation.
            long every = gossips() && faults.restart() > 0 ? 1 : Math.min(ticks, rounds / POINTS);
            return text + deadline + "seed = " + seed + ", evaluate.every = " + every + ", stop.rounds = " + ticks
                    + "\nfaults { loss = " + faults.loss() + ", duplicate = " + faults.duplicate() + ", crash = ["
                    + crashes(seed, faults.restart()) + "] }\n";
        }

        /** Processes that die and are back half a millisecond later, one at a time each. */
        private String crashes(long seed, double share) {
            SplittableRandom random = new SplittableRandom(seed);
            TreeSet<Long> moments = new TreeSet<>();
            while (moments.size() < Math.round(share * N * rounds)) {
                moments.add(random.nextLong(N * rounds));
            }
            List<String> crashes = new ArrayList<>();
            for (long moment : moments) {
                double at = moment / N * ROUND_MILLIS + 0.2;
                crashes.add(String.format(
                        Locale.ROOT, "{ node = worker-%d, at = %.1fms, back = %.1fms }", moment % N, at, at + 0.5));
            }
            return String.join(", ", crashes);
        }
    }

    private LostMessages() {}

    static List<Claim> claims() {
        return List.of(
                claim("DIANA's memories are", Case.quadratic("diana", "step = 0.3, up " + RAND, 2000)),
                claim(
                        "EF21's gradient estimates are",
                        Case.quadratic("ef21", "init = zero, step = 0.15, up " + TOP, 3000)),
                claim(
                        "MCM's memories, up and down, are",
                        Case.quadratic("mcm", "step = 0.05, up " + RAND + ", down " + RAND, 8000)),
                claim(
                        "The mean of CHOCO-Gossip's peers is",
                        new Case(
                                "choco-gossip",
                                PROBLEM + "problem { type = consensus, dimension = 60 }\n" + RING
                                        + "method { type = choco-gossip, consensus-step = 0.2, gossip " + TOP + " }\n",
                                2000)),
                claim(
                        "CHOCO-SGD's replicas are",
                        new Case(
                                "choco-sgd",
                                QUADRATIC + RING
                                        + "method { type = choco-sgd, step = 0.02, consensus-step = 0.2, gossip " + TOP
                                        + " }\n",
                                4000,
                                0,
                                1e-3)));
    }

    private static Claim claim(String what, Case each) {
        return new Claim(
                "faults",
                "faults-" + each.name,
                what
                        + " ruined for good by few lost or repeated messages or restarts where every copy advances"
                        + " by itself; with the protocol the same faults leave what no faults leave.",
                "docs/internals/protocol.md",
                laboratory -> find(laboratory, each));
    }

    /** The errors of a run, and what of its bits was repair. */
    private record Outcome(List<Point> points, double repair) {

        double end() {
            return points.getLast().error();
        }
    }

    private static Finding find(Laboratory laboratory, Case each) throws InterruptedException {
        Map<String, Faults> faults = new LinkedHashMap<>(Map.of("none", Faults.NONE));
        faults.putAll(each.faults());

        List<String> texts = new ArrayList<>();
        faults.values().forEach(fault -> texts.addAll(each.texts(fault, each.rounds)));
        List<RunHistory> histories = laboratory.simulate(texts);
        List<String> starts = each.texts(Faults.NONE, each.gossips() ? 1 : each.rounds);
        List<RunHistory> begun = each.gossips() ? laboratory.run(starts) : histories.subList(0, SEEDS);
        Map<String, Outcome> safe = new LinkedHashMap<>();
        for (String name : faults.keySet()) {
            int from = SEEDS * safe.size();
            List<Outcome> outcomes = IntStream.range(0, SEEDS)
                    .mapToObj(s -> outcome(histories.get(from + s), begun.get(s)))
                    .toList();
            safe.put(name, median(outcomes));
        }
        return compared(each, safe, naive(laboratory, each));
    }

    private static Map<String, Outcome> naive(Laboratory laboratory, Case each) throws InterruptedException {
        Map<String, Outcome> naive = new LinkedHashMap<>();
        List<String> texts = each.texts(Faults.NONE, each.rounds);
        for (Map.Entry<String, Faults> fault : each.faults().entrySet()) {
            List<List<Point>> runs = laboratory.each(
                    texts, trial -> Unprotected.run(trial, fault.getValue(), each.rounds, each.rounds / POINTS));
            naive.put(
                    fault.getKey(),
                    median(runs.stream().map(LostMessages::unprotected).toList()));
        }

        return naive;
    }

    /** The errors of an unprotected run. Squared gradients are divided by the first one; drifts are relative already. */
    private static Outcome unprotected(List<Point> points) {
        double start = points.get(0).error() > 0 ? points.get(0).error() : 1;
        return new Outcome(
                points.stream()
                        .map(point -> new Point(point.round(), point.error() / start))
                        .toList(),
                0);
    }

    /** The errors of a protected run: squared gradients, or how far averaging has moved the mean. */
    private static Outcome outcome(RunHistory history, RunHistory begun) {
        Row first = history.rows().get(0);
        Row last = history.last();
        double repair = (double) last.resyncBits() / last.totalBits();
        if (first.gradNormSq() == 0) {
            double moved = Vectors.squaredDistance(
                    history.finished().model(), begun.finished().model());
            return new Outcome(List.of(new Point(last.round(), moved / first.consensusDistance())), repair);
        }
        return new Outcome(
                history.rows().stream()
                        .map(row -> new Point(row.round(), row.gradNormSq() / first.gradNormSq()))
                        .toList(),
                repair);
    }

    /** The outcome whose error at the end is the median. */
    private static Outcome median(List<Outcome> outcomes) {
        return outcomes.stream()
                .sorted((one, other) -> Double.compare(one.end(), other.end()))
                .toList()
                .get(outcomes.size() / 2);
    }

    private static Finding compared(Case each, Map<String, Outcome> safe, Map<String, Outcome> naive) {
        Outcome clean = safe.get("none");
        List<Measured> measured = new ArrayList<>();
        List<Plot.Curve> curves = new ArrayList<>();
        measured.add(
                each.floor == 0
                        ? Measured.beside("no fault", clean.end(), "%.1e")
                        : Measured.atMost("no fault", each.floor, clean.end()));
        measured.add(Measured.atMost("its repair", 0, clean.repair));
        curves.add(curve("no fault", clean));
        naive.forEach((name, outcome) -> {
            Outcome protects = safe.get(name);
            measured.add(Measured.atLeast(name + ": unprotected", each.damage, outcome.end()));
            measured.add(Measured.atMost("protected", Math.max(each.floor, 1.001 * clean.end()), protects.end()));
            measured.add(Measured.beside("% of repair", 100 * protects.repair, "%.2g"));
            curves.add(curve(name, outcome));
        });
        curves.add(curve("10 % lost, protected", safe.get("10 % lost")));
        if (safe.containsKey("restarts")) {
            curves.add(curve("restarts, protected", safe.get("restarts")));
        }
        String error = each.gossips() && clean.points.size() == 1
                ? "squared drift of the mean"
                : "squared gradient, of that at the start";
        return Finding.of(
                error + ", medians of " + SEEDS + " seeds",
                Finding.BOUNDS,
                measured,
                Laboratory.semilog(each.name + ", " + N + " nodes", each.gossips() ? "tick" : "round", error, curves));
    }

    private static Plot.Curve curve(String label, Outcome outcome) {
        return Plot.curve(label, outcome.points, Point::round, Point::error);
    }
}
