package laconic.method;

import laconic.compress.Compressor;
import laconic.compress.Payload;
import laconic.math.Formula;
import laconic.replica.Fold;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * The worker's side of a gradient memory, against which uplinks are compressed: h_i in DIANA, Artemis and MCM, g_i in EF21. Worker and
 * server both hold this vector. The worker sends the compressed difference between its gradient and the memory, and both add it to the
 * memory. The server's end is {@link Memories}.
 */
public final class Memory {

    private final Writer h;
    private final boolean startsWhole;
    private final double[] delta;

    /** @param h the memories' stream, as {@link #stream} makes it */
    public Memory(ServerMethod.WorkerEnds ends, Stream h) {
        this.h = ends.up(h);
        startsWhole = h.fold().startsWhole();
        delta = ends.scratch("gradient", h.width());
    }

    /**
     * The stream of the memories: h_i += α · increment.
     *
     * @param name the vector's symbol, for error messages
     * @param n workers
     * @param dimension d
     * @param rate α in [0, 1], how fast memories follow the gradients; 1 for EF21
     * @param up the compressor of the differences
     * @param gradientStart whether memories start at the first gradients, which are sent uncompressed in a round −1, instead of zero
     */
    public static Stream stream(String name, int n, int dimension, double rate, Compressor up, boolean gradientStart) {
        Fold fold = gradientStart ? Fold.addAfterStart(rate) : Fold.add(rate);
        return Stream.memory(name, n, new double[dimension], fold, up).lookingBack();
    }

    /** The stream of gradient estimates g_i. They start at the gradients of a dense round −1, and add each increment whole. */
    static Stream estimates(int n, int dimension, Compressor up) {
        return Stream.memory("g", n, new double[dimension], Fold.addAfterStart(1), up);
    }

    /**
     * A worker's half that only calls {@link #send} at the server's model.
     *
     * @param x the stream of the model
     * @param h the memories' stream
     */
    public static ServerMethod.WorkerHalf worker(ServerMethod.WorkerEnds ends, Stream x, Stream h) {
        Reader at = ends.down(x);
        Memory memory = new Memory(ends, h);
        return (t, oracle) -> memory.send(t, at.now(), oracle);
    }

    /**
     * Sends C(∇f_i(at) − h_i). In round −1, if memories start at a gradient, it sends the uncompressed gradient.
     *
     * @param at the point of the gradient, shape (d)
     * @return the increment that the server will decode
     */
    public Payload send(long round, double[] at, Oracle oracle) {
        oracle.gradient(at, delta);
        if (startsWhole && h.version() == 0) {
            return h.writeDense(round, delta);
        }
        return h.write(round, Formula.difference(delta, h.now()), delta);
    }
}
