package laconic.method;

import java.util.List;
import laconic.compress.Compressor;
import laconic.math.Purpose;
import laconic.replica.Reader;
import laconic.replica.Stream;

/**
 * MARINA: gradient descent in which workers send compressed differences of gradients, and a full gradient with probability p. Source:
 * Gorbunov, Burlachenko, Li, Richtárik 2021, algorithm 1.
 *
 * <p>Round t: x ← x − γg; the server sends x and a coin c; c = 1 (probability p): worker i sends ∇f_i(x); c = 0: Q_i(∇f_i(x) −
 * ∇f_i(x_last)) with x_last of its last round that counted; g = mean_i g_i. Where an uplink is missing, the server's last g_i is used; a
 * worker whose process was lost sends a full gradient next.
 *
 * <p>Symbols (paper → here): x → {@code x}; g_i → {@code g}, a replica; p → {@code syncProbability}; γ → {@code optimiser}.
 */
public record Marina(Optimiser optimiser, double syncProbability, Stream downlink, Stream uplink)
        implements TwoStreams, Method.OfGradients {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/(L + L̃ √((1−p)ω/(pn)))
     * @param syncProbability p in (0, 1]; k/d for Rand-k
     * @param up unbiased uplink compressor Q
     * @param copies the number of copies of x̂: 1 if every round asks all workers, else n
     */
    public Marina(int n, double[] x0, Optimiser optimiser, double syncProbability, Compressor up, int copies) {
        this(optimiser, syncProbability, Model.dense(x0, copies), Memory.estimates(n, x0.length, up));
    }

    @Override
    public List<Stream> modelStreams() {
        return Descent.modelStreams(downlink);
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader x = ends.down(downlink);
        Differences g = new Differences(ends.up(uplink), ends.local(downlink.start()));
        return (t, oracle) -> g.send(t, x.now(), ends.coin(Purpose.COIN), oracle);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        return Descent.along(ends, downlink, uplink, optimiser, t -> ends.toss(Purpose.COIN, t, syncProbability));
    }
}
