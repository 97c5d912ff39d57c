package laconic.method;

import java.util.BitSet;
import laconic.compress.Compressor;
import laconic.math.Formula;
import laconic.math.Vectors;
import laconic.method.topology.Mixing;
import laconic.replica.Fold;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * CHOCO-SGD: decentralized SGD with compressed gossip. Its steps have the order of 1907.09356, algorithm 1 ({@link Order#MIX_FIRST}, the
 * authors' code) or of 1902.00340, algorithm 2 ({@link Order#COMPRESS_FIRST}).
 *
 * <p>Mix first: x' = x − ηg; x⁺ = x' + γ Σ_j w_ij (x̂_j − x̂_i); q = C(x⁺ − x̂_i); exchange; x̂_i += q. The exchange of one tick
 * can overlap with the gradient of the next. Compress first: x' = x − ηg; q = C(x' − x̂_i); exchange; x̂_i += q; x⁺ = x' + γ Σ_j
 * w_ij (x̂_j − x̂_i). On a {@code consensus} problem, whose gradients are zero, this is CHOCO-Gossip.
 *
 * <p>Symbols (paper → here): x_i → {@code x}; x̂_i → {@code xHat}; η → {@code gamma}; γ → {@code consensusStep}; w_ij →
 * {@code weight}; β → {@code momentum}; ω, δ (quality of C) → alpha.
 */
public record ChocoSgd(
        Optimiser.Sgd optimiser,
        double consensusStep,
        Order order,
        double weightDecay,
        double[][] starts,
        Stream stream)
        implements GossipMethod {

    /** Which of gossip averaging and compression a tick does first. */
    public enum Order {
        MIX_FIRST,
        COMPRESS_FIRST
    }

    /**
     * @param starts x_i at tick 0, shape (n, d)
     * @param gamma step size η
     * @param consensusStep γ in (0, 1]
     * @param compressor C
     * @param momentum β in [0, 1): m = βm + g; 0 for none
     * @param nesterov whether the step is g + βm instead of m
     * @param weightDecay ≥ 0, times x added to the gradient
     */
    public ChocoSgd(
            double[][] starts,
            StepSize gamma,
            double consensusStep,
            Compressor compressor,
            Order order,
            double momentum,
            boolean nesterov,
            double weightDecay) {
        this(
                new Optimiser.Sgd(gamma, momentum, nesterov),
                consensusStep,
                order,
                weightDecay,
                starts,
                Stream.edge("xHat", new double[starts[0].length], Fold.add(1), compressor));
    }

    @Override
    public double consensusScale(Mixing whole, Mixing now, BitSet members) {
        return GossipMethod.consensusScale(whole, now, members, stream.compressor(), starts[0].length);
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        double[] start = starts[peer];
        Writer xHat = ends.show();
        double[] x = ends.vector(start);
        double[] mix = ends.vector(new double[start.length]);
        double[][] memories = optimiser.memories() == 0 ? null : new double[][] {ends.vector(new double[start.length])};
        double[] step = new double[start.length];
        double[] mixed = order == Order.MIX_FIRST ? mix : x;
        return new PreparingHalf(x, step) {

            @Override
            public void absorb(double weight, double[] mine, double[] theirs) {
                for (int j = 0; j < mixed.length; j++) {
                    mixed[j] += consensusStep * (weight * (theirs[j] - mine[j]));
                }
            }

            @Override
            public void prepare(long tick, Oracle oracle) {
                if (order == Order.MIX_FIRST) {
                    super.prepare(tick, oracle);
                }
            }

            @Override
            public void step(long tick, Oracle oracle) {
                takeGradient(tick, oracle);
                if (weightDecay > 0) {
                    Vectors.axpy(weightDecay, x, step);
                }
                if (memories != null) {
                    optimiser.direction(tick, memories, step, step);
                }
                double eta = optimiser.gamma().at(tick);
                double[] shown = xHat.now();
                Formula difference = (into, from, to) -> {
                    for (int j = from; j < to; j++) {
                        x[j] = (x[j] - eta * into[j]) + mix[j];
                        mix[j] = 0;
                        into[j] = x[j] - shown[j];
                    }
                };
                xHat.write(tick, difference, step);
            }
        };
    }
}
