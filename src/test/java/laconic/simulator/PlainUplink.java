package laconic.simulator;

import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.compress.Payload;
import laconic.math.Purpose;

/** Reference implementations of the algorithms that compress only the uplink, written from their definitions. */
final class PlainUplink {

    private final PlainMethods plain;
    private final int n;
    private final int d;

    PlainUplink(PlainMethods plain) {
        this.plain = plain;
        n = plain.n;
        d = plain.d;
    }

    double[] gd(double gamma, Compressor up, int copies, List<Scenario.Round> schedule) {
        double[] x = plain.start();
        double[][] shown = plain.shown(copies);
        for (Scenario.Round round : schedule) {
            plain.show(round.round(), x, shown);
            plain.step(x, gamma, inverseSum(round, up, shown));
        }
        return x;
    }

    /** Σ_R Q(∇f_i(at)) / (p r̂_i). */
    private double[] inverseSum(Scenario.Round round, Compressor up, double[][] at) {
        double[] weights = plain.weights(round);
        double[] sum = new double[d];
        for (int i : round.responders()) {
            double[] g = plain.gradient(i, round.round(), at[i]);
            plain.encode(up, Purpose.UP, i, round.round(), g).addTo(sum, weights[i]);
        }
        return sum;
    }

    double[] agd(double smoothness, double strongConvexity, int copies, List<Scenario.Round> schedule) {
        double root = Math.sqrt(strongConvexity / smoothness);
        double[] x = plain.start();
        double[] y = x.clone();
        double[][] shown = plain.shown(copies);
        for (Scenario.Round round : schedule) {
            long t = round.round();
            plain.show(t, y, shown);
            double beta = strongConvexity == 0 ? (t + 1.0) / (t + 4.0) : (1 - root) / (1 + root);
            double[] sum = inverseSum(round, new Identity(), shown);
            double[] previous = x.clone();
            for (int j = 0; j < d; j++) {
                x[j] = y[j] - sum[j] / n / smoothness;
                y[j] = x[j] + beta * (x[j] - previous[j]);
            }
        }
        return x;
    }

    /** A residual is lost with its process. */
    double[] efSgd(double gamma, Compressor up, int copies, List<Scenario.Round> schedule) {
        double[] x = plain.start();
        double[][] shown = plain.shown(copies);
        double[][] residual = new double[n][d];
        for (Scenario.Round round : schedule) {
            long t = round.round();
            round.joined().forEach(i -> residual[i] = new double[d]);
            plain.show(t, x, shown);
            double[] mean = new double[d];
            for (int i : round.responders()) {
                PlainMethods.add(gamma, plain.gradient(i, t, shown[i]), residual[i]);
                Payload c = plain.encode(up, Purpose.UP, i, t, residual[i]);
                c.addTo(mean, 1);
                c.addTo(residual[i], -1);
            }
            plain.step(x, 1, mean);
        }
        return x;
    }

    double[] diana(
            double gamma, double alpha, Compressor up, boolean dense, int copies, List<Scenario.Round> schedule) {
        double[] x = plain.start();
        double[][] shown = plain.shown(copies);
        double[][] h = new double[n][d];
        boolean[] started = new boolean[n];
        for (Scenario.Round round : schedule) {
            plain.show(round.round(), x, shown);
            double[] sum = plain.memories(round, alpha, up, dense, shown, h, started);
            if (round.round() >= 0) {
                plain.step(x, gamma, sum);
            }
        }
        return x;
    }

    double[] ef21(double gamma, Compressor up, boolean dense, int copies, List<Scenario.Round> schedule) {
        boolean[] started = new boolean[n];
        double[][] g = new double[n][d];
        return estimated(gamma, g, copies, schedule, (round, shown) -> {
            for (int i : round.responders()) {
                Compressor c = dense && !started[i] ? new Identity() : up;
                started[i] = true;
                double[] delta = PlainMethods.minus(plain.gradient(i, round.round(), shown[i]), g[i]);
                plain.encode(c, Purpose.UP, i, round.round(), delta).addTo(g[i], 1);
            }
        });
    }

    /** A momentum is lost with its process, and begins anew at g_i. */
    double[] ef21Sgdm(double gamma, double share, Compressor up, int copies, List<Scenario.Round> schedule) {
        double[][] v = new double[n][];
        double[][] g = new double[n][d];
        boolean[] started = new boolean[n];
        return estimated(
                gamma, g, copies, schedule, (round, shown) -> plain.momenta(round, share, up, shown, v, g, started));
    }

    double[] scaffold(double gamma, int steps, double step, int copies, List<Scenario.Round> schedule) {
        double[] x = plain.start();
        double[] c = new double[d];
        double[][] ci = new double[n][d];
        double[][] shownX = plain.shown(copies);
        double[][] shownC = plain.shown(copies);
        Arrays.stream(shownC).forEach(each -> Arrays.fill(each, 0));
        for (Scenario.Round round : schedule) {
            long t = round.round();
            plain.show(t, x, shownX);
            plain.show(t, c, shownC);
            double[] weights = plain.weights(round);
            double[] sum = new double[d];
            for (int i : round.responders()) {
                double[] far = plain.local(i, t, shownX[i], PlainMethods.minus(shownC[i], ci[i]), steps, step);
                double[] change = new double[d];
                for (int j = 0; j < d; j++) {
                    change[j] = far[j] / (steps * step) - shownC[i][j];
                }
                Payload sent = plain.encode(new Identity(), Purpose.UP, i, t, change);
                sent.addTo(ci[i], 1);
                sent.addTo(sum, steps * step * weights[i]);
                PlainMethods.add(steps * step * weights[i], shownC[i], sum);
            }
            plain.step(x, gamma, sum);
            c = plain.sum(ci);
            for (int j = 0; j < d; j++) {
                c[j] /= n;
            }
        }
        return x;
    }

    double[] scaffnew(double gamma, double p, int copies, List<Scenario.Round> schedule) {
        double[] x = plain.start();
        double[][] a = new double[n][d];
        double[][] shown = plain.shown(copies);
        for (Scenario.Round round : schedule) {
            long t = round.round();
            plain.show(t, x, shown);
            for (int i : round.responders()) {
                double[] shift = new double[d];
                for (int j = 0; j < d; j++) {
                    shift[j] = p / gamma * (plain.start()[j] - shown[i][j] - a[i][j]);
                }
                double[] far = plain.local(i, t, shown[i], shift, plain.tosses(t, p), gamma);
                plain.encode(new Identity(), Purpose.UP, i, t, far).addTo(a[i], 1);
            }
            x = plain.start();
            plain.step(x, 1, plain.sum(a));
        }
        return x;
    }

    /** The point of the last gradient is lost with its process; whoever has none sends a full gradient. */
    double[] marina(double gamma, double p, Compressor up, int copies, List<Scenario.Round> schedule) {
        double[][] last = new double[n][];
        double[][] g = new double[n][d];
        return estimated(gamma, g, copies, schedule, (round, shown) -> {
            long t = round.round();
            round.joined().forEach(i -> last[i] = null);
            boolean full = t >= 0 && plain.coin(Purpose.COIN, t, p);
            for (int i : round.responders()) {
                difference(i, t, shown[i], full ? null : last[i], up, g[i]);
                last[i] = shown[i].clone();
            }
        });
    }

    /** g_i += ∇f_i(x) − g_i where there is no other point, Q(∇f_i(x) − ∇f_i(last)) otherwise. */
    private void difference(int i, long t, double[] x, double[] last, Compressor up, double[] g) {
        double[] base = last == null ? g : plain.gradient(i, t, last);
        double[] delta = PlainMethods.minus(plain.gradient(i, t, x), base);
        plain.encode(last == null ? new Identity() : up, Purpose.UP, i, t, delta)
                .addTo(g, 1);
    }

    /** x ← x − γ mean_i g_i, where a missing uplink leaves its g_i. */
    private double[] estimated(
            double gamma,
            double[][] g,
            int copies,
            List<Scenario.Round> schedule,
            BiConsumer<Scenario.Round, double[][]> answers) {
        double[] x = plain.start();
        double[][] shown = plain.shown(copies);
        for (Scenario.Round round : schedule) {
            if (round.round() >= 0) {
                plain.step(x, gamma, plain.sum(g));
                plain.show(round.round(), x, shown);
            }
            answers.accept(round, shown);
        }
        return x;
    }

    double[] ppMarina(double gamma, double p, Compressor up, List<Scenario.Round> schedule) {
        double[] x = plain.start();
        double[][] copy = plain.shown(1);
        double[] shown = copy[0];
        double[] g = new double[d];
        for (Scenario.Round round : schedule) {
            long t = round.round();
            double[] before = shown.clone();
            if (t >= 0) {
                PlainMethods.add(-gamma, g, x);
                plain.show(t, x, copy);
            }
            boolean full = t < 0 || plain.coin(Purpose.COIN, t, p);
            double[] weights = plain.weights(round, full ? plain.everybody() : plain.asked(t));
            double[] sum = new double[d];
            for (int i : round.responders()) {
                double[] gradient = plain.gradient(i, t, shown);
                if (full) {
                    plain.encode(new Identity(), Purpose.UP, i, t, gradient).addTo(sum, 1);
                } else {
                    double[] delta = PlainMethods.minus(gradient, plain.gradient(i, t, before));
                    plain.encode(up, Purpose.UP, i, t, delta).addTo(sum, weights[i]);
                }
            }
            for (int j = 0; j < d; j++) {
                g[j] = (full ? 0 : g[j]) + sum[j] / n;
            }
        }
        return x;
    }

    double[] core(double gamma, int m, List<Scenario.Round> schedule) {
        double[] x = plain.start();
        for (Scenario.Round round : schedule) {
            long t = round.round();
            double[] weights = plain.weights(round);
            double[] mean = new double[m];
            for (int i : round.responders()) {
                double[] g = plain.gradient(i, t, x);
                double[] products = new double[m];
                for (int j = 0; j < m; j++) {
                    for (int c = 0; c < d; c++) {
                        products[j] += g[c] * plain.gaussian(t, j * d + c);
                    }
                }
                plain.encode(new Identity(), Purpose.UP, i, t, products).addTo(mean, weights[i]);
            }
            for (int j = 0; j < m; j++) {
                mean[j] /= n;
            }
            double[] p = new double[m];
            plain.encode(new Identity(), Purpose.DOWN, n, t, mean).addTo(p, gamma / m);
            for (int j = 0; j < m; j++) {
                for (int c = 0; c < d; c++) {
                    x[c] -= p[j] * plain.gaussian(t, j * d + c);
                }
            }
        }
        return x;
    }
}
