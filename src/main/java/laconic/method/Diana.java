package laconic.method;

import laconic.compress.Compressor;
import laconic.replica.Stream;

/**
 * DIANA: distributed SGD in which every worker compresses the difference between its gradient and a memory h_i that the server shares.
 * Source: Mishchenko, Gorbunov, Takáč, Richtárik 2019, algorithm 1.
 *
 * <p>Round t: worker i sends Q(∇f_i(x) − h_i), h_i += α Q(…); the server takes ĝ = h + mean_i Q(…), h += α mean_i Q(…) with h = mean_i h_i,
 * x ← x − γĝ, and sends x. Where an uplink is missing, its memory is used instead.
 *
 * <p>Symbols (paper → here): x → {@code downlink}; h_i → {@code uplink}, the up memory; α → {@code upMemoryRate}; γ → {@code optimiser};
 * ĝ → {@code gHat}.
 */
public record Diana(Optimiser optimiser, Stream downlink, Stream uplink)
        implements TwoStreams.SendingModel, ServerMethod.Asynchronous, ServerMethod.Coordinatewise {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/(L_max (1 + 6ω/n))
     * @param upMemoryRate α in (0, 1]; theory: 1/(1 + ω)
     * @param up unbiased uplink compressor Q
     * @param gradientStart whether h_i starts at ∇f_i(x0), sent in a dense round -1, instead of zero
     * @param copies the number of copies of x̂: 1 if every round asks all workers, else n
     */
    public Diana(
            int n,
            double[] x0,
            Optimiser optimiser,
            double upMemoryRate,
            Compressor up,
            boolean gradientStart,
            int copies) {
        this(optimiser, Model.dense(x0, copies), Memory.stream("h", n, x0.length, upMemoryRate, up, gradientStart));
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return Memory.worker(ends, downlink, uplink);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model model = new Model(ends, downlink);
        Descent descent = new Descent(ends, model.x(), optimiser);
        double[] gHat = new double[downlink.width()];
        Memories memories = new Memories(ends, uplink, gHat);
        return ServerHalf.sending(model, (t, responders) -> {
            memories.estimate(responders);
            if (t >= 0) {
                descent.step(t, gHat);
            }
        });
    }
}
