package laconic.method;

import java.util.List;
import laconic.compress.Compressor;
import laconic.replica.Reader;
import laconic.replica.Stream;

/**
 * EF21-SGDM: EF21's error feedback applied to each worker's momentum, so that it works with mini-batches. Source: Fatkhullin, Tyurin,
 * Richtárik 2023, 2305.15155, algorithm 1.
 *
 * <p>Round t: the server takes x ← x − γg and sends x; worker i takes v_i ← (1−η)v_i + η∇f_i(x) and sends C(v_i − g_i), g_i += C(…); g =
 * mean_i g_i. Round −1 is dense: v_i = g_i = ∇f_i(x⁰). Where an uplink is missing, g_i and v_i stay unchanged. With η = 1 it is
 * {@code ef21}.
 *
 * <p>Symbols (paper → here): x → {@code x}; g_i → {@code g}, a replica; v_i → {@link MomentumMemory}; η → {@code momentumRate};
 * γ → {@code optimiser}; C → {@code up}; B_init → {@code startBatches}.
 */
public record Ef21Sgdm(Optimiser optimiser, double momentumRate, int startBatches, Stream downlink, Stream uplink)
        implements TwoStreams, ServerMethod.Asynchronous {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: min(α/(20 L̃), η/(7 L))
     * @param momentumRate η in (0, 1], the share of a new gradient in v_i
     * @param startBatches mini-batches over which the gradients of round -1 are taken, at least 1
     * @param up contractive uplink compressor C
     * @param copies the number of copies of x̂: 1 if every round asks all workers, else n
     */
    public Ef21Sgdm(
            int n, double[] x0, Optimiser optimiser, double momentumRate, int startBatches, Compressor up, int copies) {
        this(optimiser, momentumRate, startBatches, Model.dense(x0, copies), Memory.estimates(n, x0.length, up));
    }

    @Override
    public List<Stream> modelStreams() {
        return Descent.modelStreams(downlink);
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        Reader x = ends.down(downlink);
        MomentumMemory g = new MomentumMemory(
                ends.up(uplink), ends.local(new double[downlink.width()]), momentumRate, startBatches);
        return (t, oracle) -> g.send(t, x.now(), oracle);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        return Descent.along(ends, downlink, uplink, optimiser);
    }
}
