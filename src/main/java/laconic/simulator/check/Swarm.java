package laconic.simulator.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.math.SeededRandomness;

/**
 * Generates a random test scenario from a seed: experiment size, network, participation and faults, as overrides of an experiment file.
 * Faults end after a while; then every round must close. Every fifth seed has none.
 */
public final class Swarm {

    private static final int WORKERS_MAX = 16;
    private static final int DIMENSION_MAX = 64;
    private static final int ROUNDS = 60;
    private static final int CRASHES_MAX = 4;

    /**
     * The faults and features that a method supports.
     *
     * @param gossips whether it has no server: then nobody is sampled
     * @param survives whether it survives the loss of a node
     * @param asynchronous whether it can do without a barrier, as every third seed then does
     * @param leaving whether lost workers can leave its means, as they do in half of the seeds then
     * @param sliced whether its server is in slices, of which each seed then draws the number or the shares
     * @param fragmented whether a round carries a fragment. Each seed then draws the fragments, ranges, local steps and delay
     * @param splits whether the server has the split rule. The problem is then a network, because that rule needs matrices
     */
    public record Abilities(
            boolean gossips,
            boolean survives,
            boolean asynchronous,
            boolean leaving,
            boolean sliced,
            boolean fragmented,
            boolean splits) {}

    /** Overrides that give a built-in problem the method of the automatic settings. A seed draws the numbers. */
    public static final List<String> AUTOMATIC = List.of(
            "method={ type = double-squeeze, residual-in-model = true, aggregation = split,"
                    + " up.type = block-signs, down.type = block-signs }",
            "local={ steps = 1, step = 0.02 }",
            "fragments=changing",
            "slices=2",
            "slice-shares=null",
            "slice-parts=null",
            "topology=null",
            "mode=null");

    private final SplittableRandom random;
    private final Abilities method;
    private final boolean faults;
    private final boolean barrier;
    /** Whether workers of the upper half come after the start, as with a range of members. */
    private final boolean comeLate;

    /** Whether the server and all workers crash at one moment, in place of other crashes. */
    private final boolean powerCut;

    private final String lost;

    public Swarm(long seed, Abilities method) {
        random = new SplittableRandom(SeededRandomness.mix(seed));
        this.method = method;
        faults = seed % 5 != 0;
        barrier = !method.asynchronous || method.sliced || seed % 3 != 0;
        comeLate = method.sliced && seed % 3 == 1;
        powerCut = method.fragmented && method.sliced && seed % 4 == 2;
        lost = "lost = " + (method.leaving && seed / 2 % 2 == 0 ? "leave" : "stand-in");
    }

    public List<String> overrides() {
        int n = (method.gossips || method.sliced ? 2 : 1) + random.nextInt(1 + random.nextInt(WORKERS_MAX - 1));
        int d = 2 + random.nextInt(1 + random.nextInt(DIMENSION_MAX - 1));
        List<String> drawn = new ArrayList<>(List.of(
                "workers=" + n,
                "workers-min=null",
                "problem=" + problem(d),
                "stop={ rounds = " + ROUNDS + " }",
                "evaluate={ every = 10 }",
                "optimum=none",
                "network=" + network(),
                "faults=" + (faults ? faults(n) : "{}")));
        if (!barrier && method.gossips) {
            drawn.add("mode={ type = asynchronous, staleness-max = " + pick("1", "2", "8") + " }");
        } else if (!barrier) {
            drawn.add("participation={ " + lost + " }");
            drawn.add("mode={ type = asynchronous, buffer = " + (1 + random.nextInt(n)) + " }");
        } else if (method.gossips) {
            drawn.add("membership={ divided = " + pick("stop-minority", "continue") + " }");
        } else {
            drawn.add("participation=" + participation());
        }
        drawn.add("durability={ mode = " + pick("strict", "relaxed") + ", every = " + pick("1", "5", "20") + " }");
        if (method.sliced) {
            drawn.addAll(slices(n, 2 + random.nextInt(Math.min(n, d) - 1)));
        }
        if (method.fragmented) {
            drawn.addAll(fragments(n));
        }
        if (method.sliced) {
            drawn.add("slice-parts=" + (method.fragmented && 3 * n <= d ? pick("null", "2", "3") : "null"));
        }
        return drawn;
    }

    private String problem(int size) {
        return method.splits
                ? "{ type = mlp, hidden = [18], batch = 1, data { type = synthetic, rows = 40, classes = 2, features = "
                        + (36 + size) + " } }"
                : "{ type = quadratic, dimension = " + size + ", strong-convexity = 0.1 }";
    }

    /** Half of the seeds take the participation of the automatic settings, and half of those have one slice, as a run by token does. */
    private List<String> fragments(int n) {
        int steps = 1 + random.nextInt(3);
        List<String> drawn = new ArrayList<>(List.of(
                "fragments=" + pick("changing", "changing", "1", "3", "8"),
                "range=" + (method.splits ? pick("null", "400", "777") : pick("null", "3", "8")),
                "precision.model=" + pick("float32", "float32", "float64"),
                "local={ steps = " + steps + ", delay = " + random.nextInt(1 + steps) + ", step = 0.02 }"));
        if (barrier && random.nextBoolean()) {
            drawn.add("participation={ lost = leave }");
            if (method.sliced && random.nextBoolean()) {
                drawn.addAll(List.of("slices=null", "slice-shares=[1" + ", 0".repeat(n - 1) + "]"));
            }
        }
        return drawn;
    }

    /** Overrides for {@code count} equal slices. A third of the seeds has shares instead, for at most that many workers. */
    private List<String> slices(int n, int count) {
        if (random.nextInt(3) > 0) {
            return List.of("slices=" + count, "slice-shares=null");
        }
        int[] shares = new int[n];
        for (int s = 0; s < count; s++) {
            shares[random.nextInt(n)] = 1 + random.nextInt(random.nextBoolean() ? 3 : 100);
        }
        return List.of("slices=null", "slice-shares=" + Arrays.toString(shares));
    }

    private String network() {
        String links = random.nextBoolean() ? "" : ", up = " + pick("1 Mbit", "10 Mbit") + ", down = 10 Mbit";
        return "{ latency = " + milliseconds(100) + ", compute = " + milliseconds(10) + links
                + ", straggler { fraction = " + pick("0", "0.3") + ", slowdown = " + pick("2", "10") + " } }";
    }

    private String participation() {
        String quorum = pick("0.25", "0.5", "1");
        String deadline = faults && !quorum.equals("1") ? pick("none", "auto", "30ms", "300ms") : "none";
        return "{ fraction = " + pick("1", "1", "0.5") + ", sampling = " + pick("bernoulli", "fixed") + ", quorum = "
                + quorum + ", deadline = " + deadline + ", " + lost + " }";
    }

    private String faults(int n) {
        double untilMs = 100 + random.nextDouble(3000);
        List<String> crashes = new ArrayList<>();
        for (int i = 0; i < n; i++) {
            crashes(
                    "worker-" + i,
                    comeLate && 2 * i >= n,
                    method.survives ? random.nextInt(1 + CRASHES_MAX) : 0,
                    crashes);
        }
        crashes("server", false, !method.gossips && random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0, crashes);
        if (powerCut) {
            crashes = powerCut(n, random.nextDouble(untilMs));
        }
        List<String> cuts = new ArrayList<>();
        for (int k = random.nextInt(3); k > 0; k--) {
            double at = random.nextDouble(untilMs);
            String way = pick("both", "out", "in");
            cuts.add(fault("nodes = [" + side(n) + "], way = " + way, at, at + 1 + random.nextDouble(4000)));
        }
        List<String> pauses = new ArrayList<>();
        for (int k = random.nextInt(3); k > 0; k--) {
            double at = random.nextDouble(untilMs);
            double back = at + 1e-3 + random.nextDouble(random.nextBoolean() ? 50 : 3000);
            pauses.add(fault("node = worker-" + random.nextInt(n), at, back));
        }
        String slow = random.nextInt(4) > 0
                ? ""
                : "{ nodes = [" + side(n) + "], delay = " + milliseconds(random.nextInt(5) == 0 ? 5000 : 50) + " }";
        return String.format(
                Locale.ROOT,
                "{ loss = %.4f, duplicate = %.4f, reorder = %.4f, corrupt = %.4f, delay = %s, queue = %s,"
                        + " until = %.6fms, crash = [%s], partition = [%s], pause = [%s], slow = [%s],"
                        + " bandwidth = [%s], disk { latency = %s, torn = %s } }",
                probability(0.3),
                probability(0.5),
                probability(0.5),
                random.nextInt(4) == 0 ? random.nextDouble(0.1) : 0,
                random.nextInt(4) == 0 ? milliseconds(100) : "0ms",
                pick("0", "0", "0", "1", "3"),
                untilMs,
                String.join(", ", crashes),
                String.join(", ", cuts),
                String.join(", ", pauses),
                slow,
                random.nextInt(4) > 0 ? "" : limit(n, untilMs),
                random.nextBoolean() ? "0ms" : milliseconds(10),
                pick("0", "0.5", "0.9"));
    }

    /** @param late whether the node is absent from the start */
    private void crashes(String node, boolean late, int count, List<String> into) {
        double at = 0;
        for (int k = 0; k < count; k++) {
            at += random.nextDouble(random.nextInt(3) == 0 ? 20 : 800);
            at = late && k == 0 ? 0 : at;
            double back = at + away();
            into.add(fault("node = " + node, at, back));
            at = back + 1e-3;
        }
    }

    private List<String> powerCut(int n, double at) {
        List<String> crashes = new ArrayList<>();
        for (int i = 0; i <= n; i++) {
            String node = i < n ? "worker-" + i : "server";
            crashes.add(fault("node = " + node, at, at + away()));
        }
        return crashes;
    }

    private String limit(int n, double untilMs) {
        double at = random.nextDouble(untilMs);
        String keys = "nodes = [" + side(n) + "], rate = " + pick("3 kbit", "30 kbit", "300 kbit");
        return fault(keys, at, at + 1 + random.nextDouble(4000));
    }

    private static String fault(String keys, double atMs, double backMs) {
        return String.format(Locale.ROOT, "{ %s, at = %.6fms, back = %.6fms }", keys, atMs, backMs);
    }

    /** A process's downtime in milliseconds: shorter than a message's flight, short, or so long that it is given up. */
    private double away() {
        return switch (random.nextInt(4)) {
            case 0 -> 1e-3;
            case 1 -> 1e-3 + random.nextDouble(4);
            case 2 -> 1e-3 + random.nextDouble(60);
            default -> 1e-3 + random.nextDouble(3000);
        };
    }

    /** One worker, or about half of them. */
    private String side(int n) {
        boolean isolated = random.nextBoolean();
        int one = random.nextInt(n);
        return IntStream.range(0, n)
                .filter(i -> i == one || !isolated && random.nextBoolean())
                .mapToObj(i -> "worker-" + i)
                .collect(Collectors.joining(", "));
    }

    /** Half of the time nothing; otherwise up to {@code most}. */
    private double probability(double most) {
        return random.nextBoolean() ? 0 : random.nextDouble(most);
    }

    private String milliseconds(double most) {
        double tenths = random.nextDouble();
        return String.format(Locale.ROOT, "%.3fms", 1 + most * tenths * tenths);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
