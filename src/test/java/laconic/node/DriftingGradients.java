package laconic.node;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;

/** A stateful gradient source for tests: its gradients drift further with every step that counted. */
public final class DriftingGradients extends WatchedGradients {

    private static final double DRIFT = 1e-3;

    private long counted;
    private boolean open;

    public DriftingGradients(Gradients source) {
        super(source);
    }

    @Override
    public void begin(long round) {
        open = true;
        source.begin(round);
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        boolean there = source.gradient(x, into);
        into[0] += DRIFT * counted;
        return there;
    }

    @Override
    public void settle(boolean counts) {
        counted += open && counts ? 1 : 0;
        open = false;
    }

    @Override
    public void save(StateWriter out) {
        out.count(counted).flag(open);
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        counted = in.count();
        open = in.flag();
    }
}
