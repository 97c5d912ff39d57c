package laconic.method;

import laconic.compress.Identity;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * D-PSGD: decentralized SGD that exchanges whole, uncompressed models with neighbours. X⁺ = (X − ηG)W ({@link Order#ADAPT_THEN_COMBINE},
 * "plain" in CHOCO-SGD's code) or X⁺ = XW − ηG ({@link Order#COMBINE_THEN_ADAPT}, Lian et al. 1705.09056, algorithm 1). On a
 * {@code consensus} problem, whose gradients are zero, this is plain gossip.
 *
 * <p>A peer sends its model as increments, so float32 messages do not limit the accuracy. If the graph changes, it sends the model itself:
 * two peers that meet then need one vector each, however many ticks they have missed.
 *
 * <p>Symbols (paper → here): x_i → {@code x}; what neighbours hold of it → {@code xHat}; γ, η → {@code gamma}.
 */
public record DPsgd(double[][] starts, StepSize gamma, Order order, boolean changes, Stream stream)
        implements GossipMethod {

    /** Which of gradient step and gossip averaging a tick does first. */
    public enum Order {
        ADAPT_THEN_COMBINE,
        COMBINE_THEN_ADAPT
    }

    /**
     * @param starts x_i at tick 0, shape (n, d)
     * @param gamma step size
     * @param changes whether the graph varies, so that an edge is active at some ticks only
     */
    public DPsgd(double[][] starts, StepSize gamma, Order order, boolean changes) {
        this(
                starts,
                gamma,
                order,
                changes,
                Stream.edge(
                        "xHat", new double[starts[0].length], changes ? Fold.replace() : Fold.add(1), new Identity()));
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        Writer xHat = ends.show();
        double[] x = ends.vector(starts[peer]);
        double[] g = new double[x.length];
        return new PeerHalf() {
            @Override
            public void step(long tick, Oracle oracle) {
                if (order == Order.ADAPT_THEN_COMBINE) {
                    adapt(tick, oracle);
                }
                if (changes) {
                    xHat.write(tick, x);
                } else {
                    xHat.approach(tick, x);
                }
            }

            @Override
            public void finish(long tick, Oracle oracle) {
                if (order == Order.COMBINE_THEN_ADAPT) {
                    adapt(tick, oracle);
                }
            }

            private void adapt(long tick, Oracle oracle) {
                oracle.gradient(x, g);
                Vectors.axpy(-gamma.at(tick), g, x);
            }

            @Override
            public void absorb(double weight, double[] mine, double[] theirs) {
                Vectors.addDifference(weight, theirs, mine, x);
            }

            @Override
            public double[] model() {
                return x;
            }
        };
    }
}
