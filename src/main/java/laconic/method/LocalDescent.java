package laconic.method;

import laconic.math.Vectors;
import laconic.replica.Local;

/**
 * Takes H local gradient steps on a node's own data, and returns the model's displacement. With y_0 = x and y_{h+1} = y_h − η (∇f_i(y_h) +
 * s) for h &lt; H the answer is D_i = x − y_H, which is not divided by η or H. Step h takes the h-th mini-batch of the round.
 *
 * <p>With a delay τ the node has taken its first τ steps before x arrived: they continue from where its last round ended.
 */
public final class LocalDescent {

    private final double[] y;
    private final double[] gradient;

    public LocalDescent(int dimension) {
        y = new double[dimension];
        gradient = new double[dimension];
    }

    /**
     * Writes D_i to {@code into}. It sums D itself: the difference x − y_H would be rounded to the precision of x.
     *
     * @param end where the node's last round ended, and then this one; null without a delay
     * @param delay τ, from 0 to H
     * @param shift s, which corrects every gradient; shape (d)
     * @param steps H ≥ 1
     * @param step η &gt; 0
     */
    public void from(
            double[] x, Local end, int delay, double[] shift, int steps, double step, Oracle oracle, double[] into) {
        double[] early = end != null && end.known() ? end.now() : x;
        Vectors.zero(into);
        for (int h = 0; h < steps; h++) {
            Vectors.subtract(h < delay ? early : x, into, y);
            oracle.gradient(y, h, gradient);
            for (int j = 0; j < into.length; j++) {
                into[j] += step * (gradient[j] + shift[j]);
            }
        }
        if (end != null) {
            Vectors.subtract(x, into, end.next());
        }
    }
}
