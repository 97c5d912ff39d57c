package laconic.node;

import java.util.function.Consumer;
import laconic.compress.NonFiniteException;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.StateVector;
import laconic.method.Oracle;

/**
 * Runs a method's step with gradients that may arrive later, and aborts the step if one is not ready. The caller then undoes the step's
 * writes, and repeats the step when the host wakes the node.
 */
public final class StepGradients {

    /** Aborts a step whose gradient is not ready. It is an error, so that a method's {@code catch (Exception e)} lets it pass. */
    private static final class NotReady extends Error {

        private static final NotReady SIGNAL = new NotReady();

        private NotReady() {
            super("a gradient is not there yet", null, false, false);
        }
    }

    private static final long NONE = Long.MIN_VALUE;

    /** For all but the requests and the end of a step, which go through this class. */
    public final Gradients source;

    private final ProgressHeartbeat heartbeat;
    private final SavedState initialState;
    private final Oracle oracle = new Oracle() {
        @Override
        public void gradient(double[] x, int h, double[] into) {
            beginRequest(h);
            if (!source.gradient(x, into)) {
                throw NotReady.SIGNAL;
            }
            lastGradient = into;
        }

        @Override
        public void gradientAt(StateVector x, double[] into) {
            if (x.isPacked()) {
                gradientAt(x).read(0, into);
            } else {
                gradient(x.doubles(), into);
            }
        }

        @Override
        public Gradient gradient(Ranges x) {
            beginRequest(0);
            Gradient gradient = source.gradient(x);
            if (gradient == null) {
                throw NotReady.SIGNAL;
            }
            return gradient;
        }
    };
    /** The last gradient. It is checked only after a compressor has found a non-finite value, which saves a pass over it. */
    private double[] lastGradient;

    private long asking;
    private long begun = NONE;
    private boolean waiting;

    public StepGradients(Gradients source, Plan plan) {
        this.source = source;
        heartbeat = new ProgressHeartbeat(Timer.Cause.WORKING, plan);
        StateWriter state = new StateWriter();
        source.save(state);
        initialState = state.saved();
    }

    /**
     * Runs a step, or a part of one.
     *
     * @param step requests gradients from the oracle and turns them into increments, which must be finite
     * @return false if a gradient is not ready: then the node {@link #isWaiting} until {@link #isAwaitedTimer}
     */
    public boolean runStep(long round, Consumer<Oracle> step, Outbox out) {
        waiting = false;
        waiting = !complete(round, step);
        if (waiting) {
            out.wakeWhenDone(source, new Timer(Timer.Cause.FUTURE_DONE, round));
            heartbeat.start(round, out);
        }
        return !waiting;
    }

    /** The heartbeat to send for this timer to the nodes that wait for the step; null for none. */
    public Message.Heartbeat heartbeatFor(Timer timer, Outbox out) {
        return waiting ? heartbeat.onTimer(timer, out) : null;
    }

    /** Prefetches the gradients of a later step. Failures are ignored here. */
    public void prefetch(long round, Consumer<Oracle> step) {
        try {
            complete(round, step);
        } catch (NonFiniteException | DeclinedException e) {
            // The step itself will request the same gradient, and handle the failure.
        }
    }

    private boolean complete(long round, Consumer<Oracle> step) {
        asking = round;
        try {
            step.accept(oracle);
            return true;
        } catch (NotReady e) {
            return false;
        } catch (NonFiniteException e) {
            if (lastGradient != null) {
                Gradients.check(lastGradient);
            }
            throw e;
        }
    }

    /** The source begins a round, with its mini-batch and timing, at the round's first gradient request. */
    private void beginRequest(int h) {
        if (begun != asking) {
            if (begun != NONE) {
                source.settle(false);
            }
            begun = asking;
            source.begin(asking);
        }
        source.batch(h);
        lastGradient = null; // If the source throws, its own message is better than a check's.
    }

    /** Whether an aborted step waits for a gradient. */
    public boolean isWaiting() {
        return waiting;
    }

    /** Whether this timer signals the gradient that the step waits for. */
    public boolean isAwaitedTimer(Timer timer) {
        return waiting && timer.cause() == Timer.Cause.FUTURE_DONE && timer.number() == begun;
    }

    /** Commits or rolls back the step. */
    public void settle(boolean counted) {
        source.settle(counted);
        begun = NONE;
        heartbeat.stop();
        waiting = false;
    }

    /** Resets the source to its initial state, as in a new process. */
    public void reset() {
        settle(false);
        if (initialState.length() > 0) {
            try {
                source.load(new StateReader(initialState));
            } catch (DecodeException e) {
                throw new IllegalStateException("gradients cannot read what they wrote: " + e.getMessage(), e);
            }
        }
    }
}
