package laconic.method;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import laconic.compress.Compressor;
import laconic.compress.Concatenation;
import laconic.math.Vectors;
import laconic.method.topology.Mixing;
import laconic.replica.Fold;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * MoTEF: decentralized SGD with compressed gossip whose peers track the mean gradient, with momentum. Source: Islamov, Gao, Stich
 * 2405.20114. With λ = 1 it is BEER (Zhao et al. 2201.13320).
 *
 * <p>m⁺ = (1 − λ)m + λg; v⁺ = v + γ Σ_j w_ij (v̂_j − v̂_i) + m⁺ − m; q^v = C(v⁺ − v̂_i); x⁺ = x + γ Σ_j w_ij (x̂_j − x̂_i) − ηv⁺; q^x =
 * C(x⁺ − x̂_i); exchange; x̂_i += q^x, v̂_i += q^v. In the first step m⁺ = v⁺ = g and q^v = 0. Both flows are those of the tick before,
 * so the exchange overlaps the next gradient.
 *
 * <p>The mean of all v_i equals the mean of all m_i, which makes the limit exact. A peer that leaves takes v_i − m_i with it. So every peer
 * restarts with v_i := m_i when the set of participants changes.
 *
 * <p>Symbols (paper → here): x_i, v_i, m_i → {@code x}, {@code v}, {@code m}; x̂_i and v̂_i are one vector, in this order; η →
 * {@code gamma}; γ → {@code consensusStep}; λ → {@code momentumRate}; w_ij → {@code weight}.
 */
public record Motef(
        double[][] starts,
        StepSize gamma,
        double consensusStep,
        double momentumRate,
        Compressor compressor,
        Stream stream)
        implements GossipMethod, Method.OfGradients {

    /**
     * @param starts x_i at tick 0, shape (n, d)
     * @param gamma step size η
     * @param consensusStep γ in (0, 1]
     * @param momentumRate λ in (0, 1]
     * @param compressor C, for each of the two vectors
     */
    public Motef(double[][] starts, StepSize gamma, double consensusStep, double momentumRate, Compressor compressor) {
        this(starts, gamma, consensusStep, momentumRate, compressor, both(compressor, starts[0].length));
    }

    private static Stream both(Compressor compressor, int d) {
        Compressor both = new Concatenation(List.of(compressor, compressor), List.of(d, d));
        return Stream.edge("xHat, vHat", new double[2 * d], Fold.add(1), both);
    }

    @Override
    public String needsTicks() {
        return "all its peers begin to track the gradient anew at one moment where others take part than before";
    }

    @Override
    public double consensusScale(Mixing whole, Mixing now, BitSet members) {
        return GossipMethod.consensusScale(whole, now, members, compressor, starts[0].length);
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        Writer shown = ends.show();
        double[] x = ends.vector(starts[peer]);
        int d = x.length;

        double[] v = ends.vector(new double[d]);
        double[] m = ends.vector(new double[d]);
        double[] mix = ends.vector(new double[2 * d]);
        double[] g = new double[d];
        double[] delta = new double[2 * d];
        return new PreparingHalf(x, g) {
            private boolean restored;

            @Override
            public void absorb(double weight, double[] mine, double[] theirs) {
                for (int j = 0; j < mix.length; j++) {
                    mix[j] += consensusStep * (weight * (theirs[j] - mine[j]));
                }
            }

            @Override
            public void step(long tick, Oracle oracle) {
                takeGradient(tick, oracle);
                double lambda = tick == 0 || restored ? 1 : momentumRate;
                double eta = gamma.at(tick);
                double[] hat = shown.now();
                for (int j = 0; j < d; j++) {
                    double next = (1 - lambda) * m[j] + lambda * g[j];
                    v[j] += mix[d + j] + (next - m[j]);
                    m[j] = next;
                    x[j] += mix[j] - eta * v[j];
                    delta[j] = x[j] - hat[j];
                    delta[d + j] = tick == 0 ? 0 : v[j] - hat[d + j];
                }
                Vectors.zero(mix);
                restored = false;
                shown.write(tick, delta);
            }

            @Override
            public void restore(double[] shown) {
                System.arraycopy(shown, 0, x, 0, d);
                restored = true;
            }

            @Override
            public void renew() {
                Vectors.copy(m, v);
                Arrays.fill(mix, d, 2 * d, 0);
            }
        };
    }
}
