package laconic.experiment.trial;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.LocalDescent;
import laconic.method.Oracle;
import laconic.node.Gradients;
import laconic.replica.Local;

/** Takes a node's local SGD steps and returns their displacement in place of a gradient; see {@link LocalDescent}. */
public final class LocalSteps implements Gradients {

    private final LocalData data;
    private final int steps;
    private final double step;
    private final LocalDescent descent;
    private final double[] noShift;
    private final Oracle oracle;
    private final int delay;

    /** The point at which the last round's steps ended; null without a delay. */
    private final Local end;

    private int first;

    /**
     * @param steps H ≥ 1
     * @param step η &gt; 0
     * @param delay τ, from 0 to H
     */
    public LocalSteps(LocalData data, int steps, double step, int delay) {
        this.delay = delay;
        end = delay == 0 ? null : new Local(new double[data.dimension()]);
        this.data = data;
        this.steps = steps;
        this.step = step;
        descent = new LocalDescent(data.dimension());
        noShift = new double[data.dimension()];
        oracle = (y, h, into) -> {
            data.batch(first + h);
            data.gradient(y, into);
        };
    }

    @Override
    public void begin(long round) {
        data.begin(round);
        first = 0;
    }

    /** The round's h-th gradient uses its own mini-batches. */
    @Override
    public void batch(int h) {
        first = h * steps;
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        descent.from(x, end, delay, noShift, steps, step, oracle, into);
        return true;
    }

    @Override
    public void settle(boolean counted) {
        if (end != null) {
            end.settle(counted);
        }
    }

    @Override
    public void save(StateWriter out) {
        if (end != null) {
            end.save(out);
        }
    }

    @Override
    public void load(StateReader in) throws DecodeException {
        if (end != null) {
            end.load(in);
        }
    }
}
