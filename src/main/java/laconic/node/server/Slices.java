package laconic.node.server;

import java.util.Arrays;
import java.util.List;
import laconic.method.ServerMethod;

/**
 * The ranges of coordinates that have a server each. The server of slice s is at the worker {@link #host}.
 *
 * @param methods of the slices, each for its own coordinates
 * @param bounds slice s has the coordinates from bounds[s] to bounds[s + 1]
 * @param n workers, at least as many as slices
 */
public record Slices(List<ServerMethod> methods, int[] bounds, int n) {

    /** Cuts a vector in slices of nearly equal size. */
    public static int[] bounds(int dimension, int slices) {
        int[] bounds = new int[slices + 1];
        Arrays.setAll(bounds, s -> (int) ((long) s * dimension / slices));
        return bounds;
    }

    /** How many there are. */
    public int count() {
        return methods.size();
    }

    int width(int slice) {
        return bounds[slice + 1] - bounds[slice];
    }

    /** The worker at which a slice has its server. Members host consecutive workers, so the servers are spread evenly. */
    public int host(int slice) {
        return (int) ((long) slice * n / count());
    }

    /** The slice whose server is at this worker; -1 for none. */
    int at(int worker) {
        for (int s = 0; s < count(); s++) {
            if (host(s) == worker) {
                return s;
            }
        }
        return -1;
    }
}
