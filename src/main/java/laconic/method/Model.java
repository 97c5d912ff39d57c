package laconic.method;

import java.util.Arrays;
import java.util.stream.IntStream;
import laconic.compress.Identity;
import laconic.replica.Fold;
import laconic.replica.Stream;

/**
 * The server's model x, and the workers' copy of it, x̂. The server sends increments C(x − x̂), so float32 messages do not limit the
 * precision of x̂. Workers read x̂ by {@link ServerMethod.WorkerEnds#down}.
 */
public final class Model {

    private final ServerMethod.ServerEnds ends;
    private final Stream xHat;
    private final double[] x;

    /** A model that starts at the same point as x̂. */
    public Model(ServerMethod.ServerEnds ends, Stream xHat) {
        this(ends, xHat, xHat.start());
    }

    /**
     * @param xHat the stream of x̂: {@link #dense}, or one with a downlink compressor
     * @param x0 the start of x, shape (d), if x̂ starts at another point, as MCM's H may do
     */
    public Model(ServerMethod.ServerEnds ends, Stream xHat, double[] x0) {
        this.ends = ends;
        this.xHat = xHat;
        x = ends.model(x0, xHat);
    }

    /**
     * The stream of an uncompressed x̂.
     *
     * @param x0 its start, shape (d)
     * @param copies 1 for a broadcast. If rounds sample workers, n is better: a worker then gets one increment, not all that it has missed.
     *     {@code Recipe.copies()} gives the right number
     */
    public static Stream dense(double[] x0, int copies) {
        return Stream.perWorker("x", copies, x0, Fold.add(1), new Identity());
    }

    /** x, shape (d), to be changed in place. */
    public double[] x() {
        return x;
    }

    /**
     * Sends the model to the workers of a round. In round 0 it sends nothing, because all know x0. Most methods do this when a round opens:
     * {@code model::open} is a {@link ServerMethod.ServerHalf.Opening}.
     */
    public void open(long round, int[] workers) {
        // A run resumed from a checkpoint of the first format has already sent this round's model.
        copies(workers)
                .filter(c -> ends.down(xHat, c).version() < round
                        && !ends.down(xHat, c).hasWritten(round))
                .forEach(c -> show(c, round));
    }

    /**
     * Sends the model to workers: C(x − x̂), once for every copy of x̂ that these workers read.
     *
     * @param workers the round's workers; for a broadcast, worker 0 is enough
     */
    public void show(long round, int... workers) {
        copies(workers).forEach(c -> show(c, round));
    }

    private IntStream copies(int[] workers) {
        return Arrays.stream(workers).map(xHat::copyOf).sorted().distinct();
    }

    private void show(int copy, long round) {
        ends.down(xHat, copy).approach(round, x);
    }
}
