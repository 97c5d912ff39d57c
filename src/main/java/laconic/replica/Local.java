package laconic.replica;

import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;

/**
 * A worker's private vector, such as a residual or momentum, whose changes commit only when the server acknowledges the step's uplink. What
 * the step wrote to {@link #next} then becomes {@link #now}.
 */
public final class Local {

    /** An array in which the ranges of a model take turns. */
    public static final class Shared {
        private double[] array;

        public Shared(int length) {
            array = new double[length];
        }
    }

    private double[] now;
    /** Null until it is needed, and while it is {@link #shared}. */
    private double[] next;

    private boolean written;
    private boolean known;
    private Shared shared;
    private Runnable redo;

    /** @param start to be copied, shape (d) */
    public Local(double[] start) {
        now = start.clone();
    }

    /**
     * Saves the second vector: steps write their value to an array that others overwrite.
     *
     * @param again makes the last step write it again, with the same bits
     */
    public void share(Shared array, Runnable again) {
        shared = array;
        redo = again;
    }

    /** The value that counts, shape (d); not to be written to. */
    public double[] now() {
        return now;
    }

    /** Whether a step that counted has given the value: not at the start, nor after its process was lost. */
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

    /** Takes over what {@link #save} wrote. */
    public void load(StateReader in) throws DecodeException {
        known = in.flag();
        in.vector(now);
        written = in.flag();
        if (written) {
            next = new double[now.length];
            in.vector(next);
        }
    }

    /** Ends the transaction: the step counted, or it never happened. */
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
