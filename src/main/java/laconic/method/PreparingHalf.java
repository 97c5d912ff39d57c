package laconic.method;

/** A peer's half whose model does not move between two steps, so that the next gradient can be computed while the peer waits. */
public abstract class PreparingHalf implements GossipMethod.PeerHalf {

    private final double[] x;
    private final double[] gradient;
    private long prepared = -1;

    /** @param gradient receives the gradients at the model x */
    protected PreparingHalf(double[] x, double[] gradient) {
        this.x = x;
        this.gradient = gradient;
    }

    @Override
    public void prepare(long tick, Oracle oracle) {
        oracle.gradient(x, gradient);
        prepared = tick;
    }

    /** Computes this tick's gradient, unless {@link #prepare} has. */
    protected final void takeGradient(long tick, Oracle oracle) {
        if (prepared != tick) {
            oracle.gradient(x, gradient);
        }
    }

    @Override
    public final double[] model() {
        return x;
    }
}
