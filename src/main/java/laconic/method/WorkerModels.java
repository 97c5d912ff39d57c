package laconic.method;

import laconic.math.Vectors;
import laconic.replica.Stream;
import laconic.replica.Writer;

/** The server's copies of the workers' own models w_i (MARINA-P, M3). A step moves x and every w_i. */
final class WorkerModels {

    private final ServerMethod.ServerEnds ends;
    private final Stream xHat;
    private final double[] x;
    private final Descent descent;
    private final double[] step;
    private final double[] delta;

    WorkerModels(ServerMethod.ServerEnds ends, Stream xHat, double[] x, Optimiser optimiser) {
        this.ends = ends;
        this.xHat = xHat;
        this.x = x;
        descent = new Descent(ends, x, optimiser);
        step = new double[x.length];
        delta = new double[x.length];
    }

    /** Moves x along −g to x⁺. Then w_i = x⁺ if {@code full}, and otherwise w_i += Q_i(x⁺ − x). */
    void move(double[] g, long t, boolean full) {
        Vectors.copy(x, step);
        descent.step(t, g);
        Vectors.subtract(x, step, step);
        for (int i = 0; i < xHat.copies(); i++) {
            Writer w = ends.down(xHat, i);
            if (full) {
                Vectors.subtract(x, w.now(), delta);
                w.writeDense(t, delta);
            } else {
                w.write(t, step);
            }
        }
    }
}
