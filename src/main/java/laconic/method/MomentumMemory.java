package laconic.method;

import laconic.math.Vectors;
import laconic.replica.Local;
import laconic.replica.Writer;

/**
 * The worker's side of EF21-SGDM and EF21-Muon: updates a private momentum v_i, and sends compressed differences so that g_i follows it.
 * v_i ← (1−η)v_i + η∇f_i. Both start at the first gradient, which is sent whole.
 */
final class MomentumMemory {

    private final Writer g;
    private final Local v;
    private final double momentumRate;
    private final int startBatches;
    private final double[] gradient;

    /**
     * @param v the momentum, which starts at zero
     * @param momentumRate η in (0, 1], the share of a new gradient; 1 without momentum
     * @param startBatches mini-batches over which the first gradient is taken, at least 1
     */
    MomentumMemory(Writer g, Local v, double momentumRate, int startBatches) {
        this.g = g;
        this.v = v;
        this.momentumRate = momentumRate;
        this.startBatches = startBatches;
        gradient = new double[g.now().length];
    }

    /** Updates v_i with the gradient at {@code at}, and sends C(v_i − g_i). In a new process v_i restarts at g_i. */
    void send(long t, double[] at, Oracle oracle) {
        double[] next = v.next();
        if (g.version() == 0) {
            Vectors.zero(next);
            for (int h = 0; h < startBatches; h++) {
                oracle.gradient(at, h, gradient);
                Vectors.add(gradient, next);
            }
            Vectors.divide(next, startBatches);
            g.writeDense(t, next);
            return;
        }
        oracle.gradient(at, gradient);
        double[] last = v.known() ? v.now() : g.now();
        for (int j = 0; j < next.length; j++) {
            next[j] = (1 - momentumRate) * last[j] + momentumRate * gradient[j];
        }
        Vectors.subtract(next, g.now(), gradient);
        g.write(t, gradient);
    }
}
