package laconic.method;

import java.util.List;
import laconic.compress.Compressor;
import laconic.replica.Fold;
import laconic.replica.Stream;

/**
 * EF21: gradient descent with error feedback, in which each worker sends the compressed difference between its gradient and an estimate
 * g_i. Source: Richtárik, Sokolov, Fatkhullin 2021, algorithm 2. Partial participation follows Fatkhullin et al. 2021.
 *
 * <p>Round t: the server takes x ← x − γg and sends x; worker i sends C(∇f_i(x) − g_i), g_i += C(…); g = mean_i g_i. Where an uplink is
 * missing, the server's last g_i is used.
 *
 * <p>Symbols (paper → here): x → {@code downlink}; g_i → {@code uplink}, a replica; γ → {@code optimiser}; C → {@code up}; α → alpha.
 */
public record Ef21(Optimiser optimiser, Stream downlink, Stream uplink)
        implements TwoStreams, ServerMethod.Asynchronous, ServerMethod.Coordinatewise {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/(L + L̃ √(1−α)/(1−√(1−α)))
     * @param up contractive uplink compressor C
     * @param gradientStart whether g_i starts at ∇f_i(x0), sent in a dense round -1, instead of zero
     * @param copies the number of copies of x̂: 1 if every round asks all workers, else n
     */
    public Ef21(int n, double[] x0, Optimiser optimiser, Compressor up, boolean gradientStart, int copies) {
        this(
                optimiser,
                Model.dense(x0, copies),
                Stream.memory("g", n, new double[x0.length], gradientStart ? Fold.addAfterStart(1) : Fold.add(1), up));
    }

    @Override
    public List<Stream> modelStreams() {
        return Descent.modelStreams(downlink);
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return Memory.worker(ends, downlink, uplink);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        return Descent.along(ends, downlink, uplink, optimiser);
    }
}
