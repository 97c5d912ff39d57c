package laconic.method;

import laconic.compress.Payload;
import laconic.math.Vectors;
import laconic.replica.Reader;
import laconic.replica.Stream;

/**
 * The worker's side of MCM's downlink memory H, from which it rebuilds the server's model. The server sends Ω = C(x − H). The worker takes
 * its gradient at ŵ = H + Ω. Then both take H += α Ω. The server's end is {@link Model}.
 */
public final class DownMemory {

    private final Reader memory;
    private final double[] xHat;
    /** The version of the memory from which ŵ was computed. */
    private long version = -1;
    /** The coordinates in which ŵ and H may differ; null for all. */
    private int[] changed;

    /**
     * @param memory the stream of H, which must be {@link Stream#lookingBack}
     * @param start ŵ before the first increment, shape (d): x0
     */
    public DownMemory(ServerMethod.WorkerEnds ends, Stream memory, double[] start) {
        this(ends.down(memory), start.clone());
    }

    DownMemory(Reader memory, double[] start) {
        this.memory = memory;
        xHat = start;
    }

    /** ŵ = H + Ω with the H from before Ω, shape (d); not to be written to. */
    public double[] perturbed() {
        Payload omega = memory.newest();
        if (omega == null || memory.version() == version) {
            return xHat;
        }
        int[] touched = omega.touched();
        boolean follows = memory.version() == version + 1 && changed != null && touched != null;
        memory.before(held -> {
            if (follows) {
                copy(held, changed); // ŵ differs from H only at these two sets of coordinates.
                copy(held, touched);
            } else {
                Vectors.copy(held, xHat);
            }
        });
        omega.addTo(xHat, 1);
        version = memory.version();
        changed = touched;
        return xHat;
    }

    private void copy(double[] held, int[] entries) {
        for (int j : entries) {
            xHat[j] = held[j];
        }
    }
}
