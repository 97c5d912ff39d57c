package laconic.method;

import java.util.List;
import laconic.compress.Compressor;
import laconic.math.StartVector;
import laconic.replica.Fold;
import laconic.replica.Stream;

/**
 * MCM (2102.12528): bidirectional compression that preserves the server's model. The server never degrades its model; it
 * broadcasts compressed differences to a downlink memory H, and workers take gradients at ŵ = H + Ω.
 *
 * <p>Round t: worker i sends Δ_i = C_up(g_i(ŵ) − h_i), h_i += α_up Δ_i; the server takes ĝ = h + mean_i Δ_i, w ← w − γĝ and broadcasts Ω =
 * C_dwn(w − H); both sides take ŵ = H + Ω, then H += α_dwn Ω. Where an uplink is missing, its memory is used instead.
 *
 * <p>Rand-MCM has its own H_i, and its own compression, for every worker or group of workers. A round begins with Ω_i = C_dwn(w − H_i) for
 * the sampled workers; in round 0 all workers know w. So a worker that was not sampled has no increments to catch up with.
 *
 * <p>Symbols (paper → here): w → {@code x}; ŵ → {@code xHat}; h_i → {@code h}, the up memory; H → {@code downMemory}; Ω → the
 * newest increment of H; α_up, α_dwn → {@code upMemoryRate}, {@code downMemoryRate}; γ → {@code optimiser}.
 */
public final class Mcm implements ServerMethod.Asynchronous, ServerMethod.Coordinatewise {

    private final Optimiser optimiser;
    private final boolean broadcasts;
    private final StartVector x0;
    private final Stream downMemory;
    private final Stream h;

    /**
     * @param n workers
     * @param x0 the start, shape (d), known to all
     * @param optimiser the optimiser of the server's model x
     * @param upMemoryRate α_up in (0, 1]; the authors' code: 1/(2(ω_up + 1))
     * @param downMemoryRate α_dwn in (0, 1]; the authors' code: 1/(2(ω_dwn + 1))
     * @param groups downlink memories of Rand-MCM; worker i belongs to group i mod groups; n for one each, 0 for MCM
     * @param up uplink compressor C_up
     * @param down downlink compressor C_dwn
     * @param downMemory0 the start of H, shape (d): zero or x0
     * @param gradientStart whether h_i starts at the first gradient, sent in a dense round -1, instead of zero
     */
    public Mcm(
            int n,
            double[] x0,
            Optimiser optimiser,
            double upMemoryRate,
            double downMemoryRate,
            int groups,
            Compressor up,
            Compressor down,
            double[] downMemory0,
            boolean gradientStart) {
        this.optimiser = optimiser;
        this.x0 = new StartVector(x0);
        broadcasts = groups == 0;
        downMemory = Stream.perWorker("H", broadcasts ? 1 : groups, downMemory0, Fold.add(downMemoryRate), down)
                .lookingBack();
        h = Memory.stream("h", n, x0.length, upMemoryRate, up, gradientStart);
    }

    @Override
    public List<Stream> streams() {
        return List.of(downMemory, h);
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        DownMemory downMemory = new DownMemory(ends, this.downMemory, x0.vector());
        Memory h = new Memory(ends, this.h);
        return (t, oracle) -> h.send(t, downMemory.perturbed(), oracle);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Model model = new Model(ends, downMemory, x0.vector());
        Descent descent = new Descent(ends, model.x(), optimiser);
        double[] gHat = new double[x0.length()];
        Memories memories = new Memories(ends, h, gHat);
        ServerHalf.Opening opening = broadcasts ? (t, participants) -> {} : model::open;
        return ServerHalf.of(model::x, opening, (t, responders) -> {
            memories.estimate(responders);
            if (t >= 0) {
                descent.step(t, gHat);
                if (broadcasts) {
                    model.show(t, 0);
                }
            }
        });
    }
}
