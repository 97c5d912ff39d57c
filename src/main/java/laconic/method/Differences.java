package laconic.method;

import laconic.math.Vectors;
import laconic.replica.Local;
import laconic.replica.Writer;

/** The worker's side of MARINA and M3: sends a full gradient, or the compressed difference from the last acknowledged step's gradient. */
final class Differences {

    private final Writer g;
    private final Local last;
    private final double[] gradient;
    private final double[] before;

    Differences(Writer g, Local last) {
        this.g = g;
        this.last = last;
        gradient = new double[g.now().length];
        before = new double[g.now().length];
    }

    /**
     * Sends the full gradient at {@code at} if {@code full} is set, or if no earlier step is known, as at the start or in a new process.
     * Otherwise sends the compressed difference.
     */
    void send(long t, double[] at, boolean full, Oracle oracle) {
        oracle.gradient(at, gradient);
        if (full || !last.known()) {
            Vectors.subtract(gradient, g.now(), gradient);
            g.writeDense(t, gradient);
        } else {
            oracle.gradient(last.now(), before);
            Vectors.subtract(gradient, before, gradient);
            g.write(t, gradient);
        }
        Vectors.copy(at, last.next());
    }
}
