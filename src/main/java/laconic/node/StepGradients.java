package laconic.node;

import java.util.function.Consumer;
import laconic.coding.DecodeException;
import laconic.coding.SavedState;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.NonFiniteException;
import laconic.compress.Payload;
import laconic.math.Ranges;
import laconic.method.Oracle;

/**
 * One node's gradients, step by step. A step ends in its middle where a gradient is not there yet; whoever takes it undoes what it
 * has written, and takes the same step again when the host wakes the node.
 */
public final class StepGradients {

    /** Ends a step that cannot go on. Nobody else sees it, and no method's {@code catch (Exception e)} holds it up. */
    private static final class NotYet extends Error {

        private static final long serialVersionUID = 1;
        private static final NotYet SIGNAL = new NotYet();

        private NotYet() {
            super("a gradient is not there yet", null, false, false);
        }
    }

    private static final long NONE = Long.MIN_VALUE;

    private final Gradients source;
    private final ProgressHeartbeat longWork;
    private final SavedState start;
    private final Oracle oracle = new Oracle() {
        @Override
        public void gradient(double[] x, int h, double[] into) {
            ask(h);
            if (!source.gradient(x, into)) {
                throw NotYet.SIGNAL;
            }
            latest = into;
        }

        @Override
        public Gradient gradient(Ranges x) {
            ask(0);
            Gradient gradient = source.gradient(x);
            if (gradient == null) {
                throw NotYet.SIGNAL;
            }
            return gradient;
        }
    };
    /** To blame where the step's vectors turn out not to be finite, which their compressors tell at no cost. */
    private double[] latest;

    private long asking;
    private long begun = NONE;
    private boolean waiting;

    public StepGradients(Gradients source, Plan plan) {
        this.source = source;
        longWork = new ProgressHeartbeat(Timer.Cause.WORKING, plan);
        StateWriter state = new StateWriter();
        source.save(state);
        start = state.saved();
    }

    /**
     * Takes a step, or a part of one.
     *
     * @param step asks the gradients that it is given, and makes increments of them, which are refused where one is infinite or NaN
     * @return false if one of them is not there yet: then the node {@link #waits} until {@link #arrived}
     */
    public boolean take(long round, Consumer<Oracle> step, Outbox out) {
        waiting = false;
        waiting = !complete(round, step);
        if (waiting) {
            out.wakeWhenDone(source, new Timer(Timer.Cause.FUTURE_DONE, round));
            longWork.begins(round, out);
        }
        return !waiting;
    }

    /** What those who wait for this step are to hear at a wake-up; null for nothing. */
    public Message.Working due(Timer timer, Outbox out) {
        return waiting ? longWork.due(timer, out) : null;
    }

    /** Asks ahead for what a later step needs; what is wrong with it is that step's own matter. */
    public void prepare(long round, Consumer<Oracle> step) {
        try {
            complete(round, step);
        } catch (NonFiniteException | DeclinedException e) {
            // The step will ask for the same gradient.
        }
    }

    private boolean complete(long round, Consumer<Oracle> step) {
        asking = round;
        try {
            step.accept(oracle);
            return true;
        } catch (NotYet e) {
            return false;
        } catch (NonFiniteException e) {
            if (latest != null) {
                Gradients.check(latest);
            }
            throw e;
        }
    }

    /** A round's mini-batch and time begin with the first gradient that is asked for. */
    private void ask(int h) {
        if (begun != asking) {
            if (begun != NONE) {
                source.settle(false);
            }
            begun = asking;
            source.begin(asking);
        }
        source.batch(h);
        latest = null; // What the source refuses itself, it explains better.
    }

    /** Whether a step is to be taken again when there is news. */
    public boolean waits() {
        return waiting;
    }

    /** Whether a wake-up is the news that the step waits for. */
    public boolean arrived(Timer timer) {
        return waiting && timer.cause() == Timer.Cause.FUTURE_DONE && timer.number() == begun;
    }

    /** The step is over: it counts, or it never happened. */
    public void settle(boolean counted) {
        source.settle(counted);
        begun = NONE;
        longWork.ends();
        waiting = false;
    }

    /** As {@link Gradients#sent}. */
    public void sent(int from, double[] x, Payload counted) {
        source.sent(from, x, counted);
    }

    /** The node forgets everything, and its source with it: as in a new process. */
    public void reset() {
        settle(false);
        if (start.length() > 0) {
            try {
                source.load(new StateReader(start));
            } catch (DecodeException e) {
                throw new IllegalStateException("gradients cannot read what they wrote: " + e.getMessage(), e);
            }
        }
    }

    public void save(StateWriter out) {
        source.save(out);
    }

    public void load(StateReader in) throws DecodeException {
        source.load(in);
    }
}
