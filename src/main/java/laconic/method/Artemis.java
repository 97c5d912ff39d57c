package laconic.method;

import laconic.compress.Compressor;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Reader;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * Artemis: distributed SGD that compresses gradients in both directions, with an uplink memory. Source: Philippenko, Dieuleveut 2020. The
 * downlink carries the compressed gradient, so the model itself is degraded. With memory rate 0 it is Bi-QSGD.
 *
 * <p>Round t: worker i sends D_i = C_up(g_i(x) − h_i), h_i += α D_i; ĝ = h + mean_i D_i; the server broadcasts Ω = C_dwn(ĝ);
 * both sides take x ← x − γΩ. Under partial participation {@link Correction#PP2} estimates ĝ = h + (1/(pn)) Σ_S D_i with the
 * memory of all workers, {@link Correction#PP1} ĝ = (1/(pn)) Σ_S (D_i + h_i), which saturates.
 *
 * <p>Symbols (paper → here): w, x → {@code x}, a replica; h_i → {@code uplink}, the up memory; α → {@code upMemoryRate}; γ →
 * {@code gamma}; Ω → the increment of x.
 */
public record Artemis(Correction correction, Stream downlink, Stream uplink)
        implements TwoStreams.SendingModel, ServerMethod.Asynchronous, ServerMethod.Coordinatewise {

    /** How the gradient is estimated if only some workers take part. */
    public enum Correction {
        PP1,
        PP2
    }

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param gamma step size
     * @param upMemoryRate α in [0, 1]; the authors' code: 1/(2(ω_up + 1)); 0 for Bi-QSGD
     * @param up uplink compressor
     * @param down downlink compressor
     * @param gradientStart whether h_i starts at ∇f_i(x0), sent in a dense round -1, instead of zero
     */
    public Artemis(
            int n,
            double[] x0,
            StepSize gamma,
            double upMemoryRate,
            Compressor up,
            Compressor down,
            Correction correction,
            boolean gradientStart) {
        this(
                correction,
                Stream.broadcast("x", x0, Fold.add(t -> -gamma.at(t)), down),
                Memory.stream("h", n, x0.length, upMemoryRate, up, gradientStart));
    }

    /** PP1 does not use the memories of missing workers. */
    @Override
    public boolean remembers() {
        return correction == Correction.PP2;
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return Memory.worker(ends, downlink, uplink);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Writer x = ends.down(downlink);
        double[] gHat = new double[downlink.width()];
        Memories memories = new Memories(ends, uplink, gHat);
        return ServerHalf.of(x::now, (t, responders) -> {
            if (correction == Correction.PP1) {
                ofResponders(ends, responders, gHat);
            } else {
                memories.estimate(responders);
            }
            if (t >= 0) {
                x.write(t, gHat);
            }
        });
    }

    /** PP1: gHat := (1/n) Σ_responders (D_i + h_i) / probability. */
    private void ofResponders(ServerEnds ends, Responders responders, double[] gHat) {
        Vectors.zero(gHat);
        for (int r = 0; r < responders.count(); r++) {
            Reader memory = ends.up(uplink, responders.workers()[r]);
            double weight = responders.inverseProbabilities()[r];
            memory.before(held -> Vectors.axpy(weight, held, gHat));
            memory.newest().addTo(gHat, weight);
        }
        Vectors.divide(gHat, responders.members().length);
    }
}
