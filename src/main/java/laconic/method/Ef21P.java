package laconic.method;

import laconic.compress.Compressor;
import laconic.replica.Fold;
import laconic.replica.Stream;

/**
 * EF21-P: gradient descent with error feedback on the compressed model that the server broadcasts, optionally with DIANA's uplink. Source:
 * Gruntkowska, Tyurin, Richtárik 2022, 2209.15218, algorithm 1. EF21-P + DIANA is algorithm 2.
 *
 * <p>Round t: worker i sends Q(∇f_i(w) − h_i), h_i += β Q(…); ĝ = h + mean_i Q(…); the server takes x ← x − γĝ and broadcasts p = C(x − w);
 * both sides take w += p. With the identity up and memory rate 0 the uplink is the gradient itself: EF21-P. Where an uplink is missing, its
 * memory is used instead.
 *
 * <p>Symbols (paper → here): x → {@code x}; w → {@code downlink}; h_i → {@code uplink}; β → {@code upMemoryRate}; γ → {@code optimiser}.
 */
public record Ef21P(Optimiser optimiser, Stream downlink, Stream uplink)
        implements TwoStreams, ServerMethod.Asynchronous, ServerMethod.Coordinatewise {

    /**
     * @param n workers
     * @param x0 the start, shape (d)
     * @param optimiser of x; a safe step for EF21-P: α/(16L)
     * @param upMemoryRate β in [0, 1]; theory: 1/(1 + ω); 0 with the identity is EF21-P without DIANA
     * @param up unbiased uplink compressor Q
     * @param down contractive downlink compressor C
     * @param gradientStart whether h_i starts at ∇f_i(x0), sent in a dense round -1, instead of zero
     */
    public Ef21P(
            int n,
            double[] x0,
            Optimiser optimiser,
            double upMemoryRate,
            Compressor up,
            Compressor down,
            boolean gradientStart) {
        this(
                optimiser,
                Stream.broadcast("w", x0, Fold.add(1), down),
                Memory.stream("h", n, x0.length, upMemoryRate, up, gradientStart));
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
        return ServerHalf.of(model::x, (t, responders) -> {
            memories.estimate(responders);
            if (t >= 0) {
                descent.step(t, gHat);
                model.show(t, 0);
            }
        });
    }
}
