package laconic.simulator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;

/**
 * The common part of the reference algorithms: single-threaded arithmetic on a run's recorded participation. They share only compressors
 * and random numbers with production.
 */
final class PlainMethods {

    private static final int ROUNDS_REMEMBERED = 64;
    private static final double LEAST_RATE = 0.1;

    /** How a round's workers are drawn. */
    enum Rule {
        BERNOULLI,
        FIXED,
        WITH_REPLACEMENT
    }

    final int n;
    final int d;
    private final Quadratics problem;
    private final SeededRandomness randomness;
    private final Rule rule;
    private final double fraction;
    private final double probability;
    private final List<ArrayDeque<Boolean>> answers = new ArrayList<>();

    /** @param fraction of workers that a round asks, each by a toss of its own; 1 for all */
    PlainMethods(Quadratics problem, double fraction, long seed) {
        this(problem, Rule.BERNOULLI, fraction, seed);
    }

    /** @param fraction of workers that a round asks; 1 for all */
    PlainMethods(Quadratics problem, Rule rule, double fraction, long seed) {
        this.problem = problem;
        this.rule = rule;
        n = problem.n;
        d = problem.d;
        this.fraction = rule == Rule.BERNOULLI || fraction == 1 ? fraction : (double) size(fraction) / n;
        randomness = new SeededRandomness(seed, n);
        probability =
                rule == Rule.BERNOULLI ? Math.min(1, fraction / (1 - StrictMath.pow(1 - fraction, n))) : this.fraction;
        for (int i = 0; i < n; i++) {
            answers.add(new ArrayDeque<>());
        }
    }

    PlainUplink uplink() {
        return new PlainUplink(this);
    }

    PlainDownlink downlink() {
        return new PlainDownlink(this);
    }

    private int size(double share) {
        return (int) Math.max(1, Math.round(share * n));
    }

    double[] start() {
        return problem.start();
    }

    /**
     * n · ĝ = Σ_i h_i + Σ_R weight_i Q(∇f_i − h_i), then h_i += α Q(…); the first increment of a dense start counts whole.
     *
     * @param at where each worker takes its gradient
     */
    double[] memories(
            Scenario.Round round,
            double alpha,
            Compressor up,
            boolean dense,
            double[][] at,
            double[][] h,
            boolean[] started) {
        return memories(round, weights(round), Purpose.UP, round.round(), alpha, up, dense, at, h, started);
    }

    /** The same with the weights of the round and the address of the compressor's choices as given. */
    double[] memories(
            Scenario.Round round,
            double[] weights,
            Purpose purpose,
            long drawn,
            double alpha,
            Compressor up,
            boolean dense,
            double[][] at,
            double[][] h,
            boolean[] started) {
        double[] sum = new double[d];
        int r = 0;
        for (int i = 0; i < n; i++) {
            add(1, h[i], sum);
            if (r < round.responders().length && round.responders()[r] == i) {
                r++;
                boolean whole = dense && !started[i];
                started[i] = true;
                double[] delta = minus(gradient(i, round.round(), at[i]), h[i]);
                Payload q = encode(whole ? new Identity() : up, purpose, i, drawn, delta);
                q.addTo(sum, memoryWeight(weights[i]));
                q.addTo(h[i], whole ? 1 : alpha);
            }
        }
        return sum;
    }

    /** v_i ← (1−η)v_i + η∇f_i, g_i += C(v_i − g_i); both begin at a gradient, and a v_i that is lost with its process at g_i. */
    void momenta(
            Scenario.Round round,
            double share,
            Compressor up,
            double[][] at,
            double[][] v,
            double[][] g,
            boolean[] started) {
        round.joined().forEach(i -> v[i] = null);
        for (int i : round.responders()) {
            double[] gradient = gradient(i, round.round(), at[i]);
            double[] last = v[i] == null ? g[i] : v[i];
            double[] next = started[i] ? new double[d] : gradient;
            for (int j = 0; j < d && started[i]; j++) {
                next[j] = (1 - share) * last[j] + share * gradient[j];
            }
            encode(started[i] ? up : new Identity(), Purpose.UP, i, round.round(), minus(next, g[i]))
                    .addTo(g[i], 1);
            v[i] = next;
            started[i] = true;
        }
    }

    /** The weight of an uplink where a memory replaces a missing one: 1 if every worker is sampled. */
    double memoryWeight(double weight) {
        return probability < 1 ? weight : 1;
    }

    /** The weights of a round that asks whom the rule draws, and of a dense start that asks everybody. */
    double[] weights(Scenario.Round round) {
        return weights(round, asked(round.round()));
    }

    /** Inverse probabilities 1/(p r̂_i), where r̂_i is the share of the last rounds before this one that i has answered while it was not lost. */
    double[] weights(Scenario.Round round, int[] asked) {
        double[] weights = new double[n];
        for (int i = 0; i < n; i++) {
            long yes = answers.get(i).stream().filter(answer -> answer).count();
            weights[i] = 1
                    / (probability
                            * Math.max(LEAST_RATE, (yes + 1.0) / (answers.get(i).size() + 1)));
        }
        for (int i : Arrays.stream(asked)
                .distinct()
                .filter(i -> !round.lost().contains(i))
                .toArray()) {
            answers.get(i).addLast(Arrays.stream(round.responders()).anyMatch(r -> r == i));
            if (answers.get(i).size() > ROUNDS_REMEMBERED) {
                answers.get(i).removeFirst();
            }
        }
        return weights;
    }

    int[] everybody() {
        int[] all = new int[n];
        Arrays.setAll(all, i -> i);
        return all;
    }

    /** Whom the rule draws in round t. */
    int[] asked(long t) {
        if (fraction == 1 || t < 0) {
            return everybody();
        }
        laconic.math.Draw draw = randomness.draw(Purpose.PARTICIPATION, n, t);
        if (rule == Rule.FIXED) {
            return draw.subset(size(fraction), n);
        }
        int[] asked = new int[n];
        int count = 0;
        if (rule == Rule.WITH_REPLACEMENT) {
            while (count < size(fraction)) {
                asked[count] = (int) (draw.uniform(count++) * n);
            }
            Arrays.sort(asked, 0, count);
        }
        for (int attempt = 0; count == 0; attempt++) {
            for (int i = 0; i < n; i++) {
                if (draw.uniform(attempt * n + i) < fraction) {
                    asked[count++] = i;
                }
            }
        }
        return Arrays.copyOf(asked, count);
    }

    boolean coin(Purpose coin, long t, double probability) {
        return randomness.coin(coin, t, probability);
    }

    /** A Gaussian number that all nodes share in round t. */
    double gaussian(long t, int index) {
        return randomness.draw(Purpose.DIRECTIONS, n, t).gaussian(index);
    }

    /** Tosses up to the first yes, all of them by one number: the k-th is one with probability p (1 − p)^(k−1). */
    int tosses(long t, double p) {
        double rest = 1 - randomness.draw(Purpose.COIN, n, t).uniform(0);
        int count = 1;
        for (double none = 1 - p; rest <= none; none *= 1 - p) {
            count++;
        }
        return count;
    }

    /** x − y after steps from x down the gradients with a shift. */
    double[] local(int i, long t, double[] x, double[] shift, int steps, double step) {
        double[] far = new double[d];
        for (int h = 0; h < steps; h++) {
            double[] g = gradient(i, t, minus(x, far));
            add(1, shift, g);
            add(step, g, far);
        }
        return far;
    }

    double[] gradient(int i, long t, double[] x) {
        double[] g = new double[d];
        problem.gradient(i, t, x, g);
        return g;
    }

    /** What worker i or, for {@code node} = n, the broadcasting server compresses. */
    Payload encode(Compressor compressor, Purpose purpose, int node, long t, double[] v) {
        return encoded(compressor.member(node % n, n), purpose, node, t, v);
    }

    /** What the server compresses for copy i of a vector of which there are several. */
    Payload encodeFor(int i, Compressor compressor, long t, double[] v) {
        return encoded(compressor.member(i, n), Purpose.DOWN, n + 1 + i, t, v);
    }

    private Payload encoded(Compressor member, Purpose purpose, int address, long t, double[] v) {
        return member.encoder(v.length, Wire.FLOAT32).encode(v, randomness.draw(purpose, address, t));
    }

    /** x −= γ · sum / n. */
    void step(double[] x, double gamma, double[] sum) {
        for (int j = 0; j < d; j++) {
            x[j] -= gamma * (sum[j] / n);
        }
    }

    /** What the workers see of the start: one vector for all, or as many as there are workers. */
    double[][] shown(int copies) {
        double[][] shown = all(start());
        for (int i = 0; i < n && copies > 1; i++) {
            shown[i] = start();
        }
        return shown;
    }

    /** The workers sampled in round t receive x, up to the rounding of the difference that they lacked. */
    void show(long t, double[] x, double[][] shown) {
        Set<double[]> read = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i : asked(t)) {
            if (read.add(shown[i])) {
                encode(new Identity(), Purpose.DOWN, n, t, minus(x, shown[i])).addTo(shown[i], 1);
            }
        }
    }

    /** Σ_i of vectors, in worker order. */
    double[] sum(double[][] vectors) {
        double[] sum = new double[d];
        for (double[] v : vectors) {
            add(1, v, sum);
        }
        return sum;
    }

    /** The same point for everybody. */
    double[][] all(double[] x) {
        double[][] all = new double[n][];
        Arrays.fill(all, x);
        return all;
    }

    static void add(double a, double[] v, double[] into) {
        for (int j = 0; j < into.length; j++) {
            into[j] += a * v[j];
        }
    }

    static double[] minus(double[] a, double[] b) {
        double[] difference = a.clone();
        for (int j = 0; j < a.length; j++) {
            difference[j] -= b[j];
        }
        return difference;
    }
}
