package laconic.node;

/** A gradient source that answers immediately, with a function of the round and the point. */
public final class RoundGradients implements Gradients {

    public interface Formula {
        void gradient(long round, double[] x, double[] into);
    }

    private final Formula formula;
    private long round;

    public RoundGradients(Formula formula) {
        this.formula = formula;
    }

    @Override
    public void begin(long next) {
        round = next;
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        formula.gradient(round, x, into);
        return true;
    }
}
