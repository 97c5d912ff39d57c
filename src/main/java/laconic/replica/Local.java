package laconic.replica;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;

/**
 * A worker's private vector, such as a residual or momentum, whose changes commit only when the server acknowledges the step's uplink. What
 * the step wrote to {@link #next} then becomes {@link #now}.
 */
public final class Local {

    /** A scratch array that the locals of all ranges of a model use, one after the other. */
    public static final class Shared {
        private double[] array;

        public Shared(int length) {
            array = new double[length];
        }
    }

    private double[] now;
    /** The value after this step. Null until it is needed, and while {@link #shared} takes its place. */
    private double[] next;

    private boolean written;
    private boolean known;
    private Shared shared;
    private Runnable redo;

    /** @param start the initial value, shape (d); it is copied */
    public Local(double[] start) {
        now = start.clone();
    }

    /**
     * Saves memory: steps write the next value to a shared array, which other ranges then overwrite.
     *
     * @param again repeats the last step, so that it writes the same next value again
     */
    public void share(Shared array, Runnable again) {
        shared = array;
        redo = again;
    }

    /** The committed value, shape (d); read only. */
    public double[] now() {
        return now;
    }

    /** Whether a committed step has set the value. False at the start, and after the worker's process was lost. */
    public boolean known() {
        return known;
    }

    /** The value after this step, shape (d), to be overwritten whole. */
    public double[] next() {
        written = true;
        if (shared != null) {
            next = null;
            return shared.array;
        }
        next = next == null ? now.clone() : next;
        return next;
    }

    private double[] value() {
        if (next != null) {
            return next;
        }
        redo.run();
        return shared.array;
    }

    /** Writes the vector to a checkpoint, including the open transaction. */
    public void save(StateWriter out) {
        out.flag(known).vector(now).flag(written);
        if (written) {
            out.vector(now.length, this::value);
        }
    }

    /** Restores what {@link #save} wrote. */
    public void load(StateReader in) throws DecodeException {
        known = in.flag();
        in.vector(now);
        written = in.flag();
        if (written) {
            next = new double[now.length];
            in.vector(next);
        }
    }

    /** Commits the step's value if the step counts, and else discards it. */
    public void settle(boolean counts) {
        if (counts && written) {
            double[] value = value();
            if (shared == null) {
                next = now;
            } else if (next == null) {
                shared.array = now;
            }
            now = value;
            known = true;
        }
        next = shared == null ? next : null;
        written = false;
    }
}
