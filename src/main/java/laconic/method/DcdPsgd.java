package laconic.method;

import laconic.compress.Compressor;
import laconic.math.Vectors;
import laconic.replica.Fold;
import laconic.replica.Stream;
import laconic.replica.Writer;

/**
 * DCD-PSGD: decentralized SGD that compresses the difference of successive models. Source: Tang et al. 1803.06443, algorithm 1.
 *
 * <p>X½ = XW − ηG; X⁺ = X + Q(X½ − X). The vector that a peer shares is its model, so neighbours know the model exactly; the error of Q
 * stays in the model, and the method diverges where Q is coarse.
 *
 * <p>Symbols (paper → here): x_i → {@code x}; γ → {@code gamma}; C → {@code compressor}; Σ_j w_ij (x_j − x_i) → {@code mix}.
 */
public record DcdPsgd(StepSize gamma, Stream stream) implements GossipMethod {

    /**
     * @param start x at tick 0, the same for every peer, shape (d)
     * @param gamma step size
     * @param compressor Q, unbiased
     */
    public DcdPsgd(double[] start, StepSize gamma, Compressor compressor) {
        this(gamma, Stream.edge("x", start, Fold.add(1), compressor));
    }

    @Override
    public String needsTicks() {
        return "what a peer takes of an edge is compressed before it counts, with what it takes of all others in that"
                + " tick";
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        Writer x = ends.show();
        double[] mix = ends.vector(new double[x.now().length]);
        double[] g = new double[mix.length];
        return new PreparingHalf(x.now(), g) {

            @Override
            public void step(long tick, Oracle oracle) {
                takeGradient(tick, oracle);
                Vectors.axpy(-gamma.at(tick), g, mix);
                x.write(tick, mix);
                Vectors.zero(mix);
            }

            @Override
            public void absorb(double weight, double[] mine, double[] theirs) {
                Vectors.addDifference(weight, theirs, mine, mix);
            }
        };
    }
}
