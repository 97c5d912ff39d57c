package laconic.method;

import laconic.compress.Compressor;
import laconic.replica.Fold;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * DORE: distributed SGD that sends compressed differences from a gradient memory up, and compressed model residuals with error feedback
 * down. Source: Liu, Li, Tang, Yan 2019, algorithm 1.
 *
 * <p>Round t: worker i sends D_i = Q(g_i(x̂) − h_i), h_i += α D_i; ĝ = h + mean_i D_i; the server takes x = x̂ − γĝ, q = x − x̂ + η e,
 * broadcasts q̂ = Q(q), sets e = q − q̂; both sides take x̂ += β q̂. Where an uplink is missing, its memory is used instead. Needs η² ω_dwn
 * &lt; 1 and β ≤ 1/(1 + ω_dwn).
 *
 * <p>Symbols (paper → here): x̂ → {@code xHat}; h_i → {@code uplink}; e → {@code residual}; α → {@code upMemoryRate}; β → {@code
 * beta}; η → {@code eta}; γ → {@code gamma}.
 */
public record Dore(StepSize gamma, double eta, Stream downlink, Stream uplink)
        implements TwoStreams.SendingModel, ServerMethod.Coordinatewise {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param gamma step size
     * @param upMemoryRate α in (0, 1]
     * @param beta β in (0, 1]; theory: at most 1/(1 + ω_dwn)
     * @param eta η in [0, 1], the share of the residual that is fed back
     * @param up unbiased uplink compressor
     * @param down unbiased downlink compressor
     * @param gradientStart whether h_i starts at ∇f_i(x0), sent in a dense round -1, instead of zero
     */
    public Dore(
            int n,
            double[] x0,
            StepSize gamma,
            double upMemoryRate,
            double beta,
            double eta,
            Compressor up,
            Compressor down,
            boolean gradientStart) {
        this(
                gamma,
                eta,
                Stream.broadcast("xHat", x0, Fold.add(beta), down),
                Memory.stream("h", n, x0.length, upMemoryRate, up, gradientStart));
    }

    @Override
    public WorkerHalf worker(int worker, WorkerEnds ends) {
        return Memory.worker(ends, downlink, uplink);
    }

    @Override
    public ServerHalf server(ServerEnds ends) {
        Writer xHat = ends.down(downlink);
        double[] residual = ends.vector(new double[downlink.width()]);
        double[] gHat = new double[residual.length];
        Memories memories = new Memories(ends, uplink, gHat);
        return ServerHalf.of(xHat::now, (t, responders) -> {
            memories.estimate(responders);
            if (t < 0) {
                return;
            }
            double step = gamma.at(t);
            for (int j = 0; j < gHat.length; j++) {
                residual[j] = -step * gHat[j] + eta * residual[j];
            }
            xHat.write(t, residual).addTo(residual, -1);
        });
    }
}
