package laconic.method;

import laconic.compress.Compressor;
import laconic.compress.Identity;
import laconic.math.Purpose;
import laconic.replica.Fold;
import laconic.replica.Stream;

/**
 * MARINA-P: gradient descent with a compressed downlink, in which every worker has its own model and receives its own compressed increment.
 * With a correlated collection (PermK) the mean of the workers' models is the server's. Source: 2402.06412, algorithm 1.
 *
 * <p>Round t: worker i sends ∇f_i(w_i); x⁺ = x − γ mean_i ∇f_i(w_i); with probability p every worker gets x⁺, w_i = x⁺; otherwise worker i
 * gets Q_i(x⁺ − x), w_i += Q_i(x⁺ − x). Where an uplink is missing, the server's last gradient of that worker is used.
 *
 * <p>Symbols (paper → here): x → {@code x}; w_i → {@code downlink}, one per worker; p → {@code syncProbability}; γ → {@code optimiser}.
 */
public record MarinaP(Optimiser optimiser, double syncProbability, Stream downlink, Stream uplink)
        implements TwoStreams {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; the step by theory: 1/(L + √((L_A² ω + L_B² θ)(1/p − 1)))
     * @param syncProbability p in (0, 1]; 1/n for PermK, k/d for Rand-k
     * @param down unbiased downlink compressor or collection Q_i
     */
    public MarinaP(int n, double[] x0, Optimiser optimiser, double syncProbability, Compressor down) {
        this(
                optimiser,
                syncProbability,
                Stream.perWorker("w", n, x0, Fold.add(1), down),
                Stream.memory("g", n, new double[x0.length], Fold.add(1), new Identity()));
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return Memory.worker(ends, downlink, uplink);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        double[] x = ends.vector(downlink.start());
        double[] gradient = new double[x.length];
        Memories memories = new Memories(ends, uplink, gradient);
        WorkerModels models = new WorkerModels(ends, downlink, x, optimiser);
        return ServerHalf.of(() -> x, (t, responders) -> {
            memories.mean(responders);
            models.move(gradient, t, ends.toss(Purpose.COIN, t, syncProbability));
        });
    }
}
