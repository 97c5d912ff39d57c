package laconic.node;

import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.NonFiniteException;
import laconic.compress.Payload;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.method.Oracle;

/**
 * Where a node's gradients come from: its own data, or a model elsewhere that answers after a while. A step asks for one gradient
 * or more, over the first mini-batch of its round unless it says another.
 *
 * <p>A gradient may not be there yet. The node then takes the step back as if it had not begun, and takes it again when there is
 * news: it asks for the same points in the same order, so a source keeps what it has answered until the next {@link #begin}. Only
 * {@link #whenDone} may be answered from another thread; everything else is one node's, one call at a time.
 *
 * <p>A source may have a state of its own. It is part of the node's: what a step makes of it counts when {@link #settle} says so.
 */
public interface Gradients extends NodeFuture {

    /** The step of a round begins. What a step before it still waited for is not wanted any more. */
    void begin(long round);

    /** What is asked from here on is over the h-th mini-batch of the round, which begins with its 0th. */
    default void batch(int h) {
        // What has no mini-batches answers as before.
    }

    /**
     * Writes the gradient at x to {@code into}; both of shape (d), not the same array, and neither to be kept.
     *
     * @return false if it is not there yet
     * @throws DeclinedException if this round will have none
     */
    boolean gradient(double[] x, double[] into);

    /**
     * The same at a point in ranges, which stays as it is until {@link #settle}. A source with a large model keeps no copy of it.
     *
     * @return null if it is not there yet
     * @throws NonFiniteException if it holds an infinity or NaN
     */
    default Oracle.Gradient gradient(Ranges x) {
        double[] whole = new double[x.length()];
        if (!gradient(x.whole(), whole)) {
            return null;
        }
        check(whole);
        return Oracle.Gradient.of(whole);
    }

    /**
     * The step that began last is over: it counts, or it never happened. Where none has begun since, there is nothing to settle.
     *
     * @param counted whether the server has acknowledged its uplink; a peer's step always counts
     */
    default void settle(boolean counted) {
        // What has no state has nothing to settle.
    }

    /**
     * For a method that leaves the residual to the source: says what became of a range of the last displacement. It comes before the range
     * of the model changes, and may come again after that.
     *
     * @param from the range's first coordinate
     * @param x the range of the model
     * @param counted what the server has counted of it; null for nothing
     */
    default void sent(int from, double[] x, Payload counted) {
        // It keeps no residual.
    }

    /** The node has written a checkpoint of its model before the next gradient. A training loop then saves its own state, too. */
    default void checkpointed() {
        // It has nothing that belongs to a round.
    }

    /** Writes the source's own state, what waits for {@link #settle} included, to its node's; nothing where it has none. */
    default void save(StateWriter out) {
        // It has none.
    }

    /** Takes over what {@link #save} wrote. */
    default void load(StateReader in) throws DecodeException {
        // It wrote nothing.
    }

    /** The same gradients for who can do nothing without them: it waits for each, and takes none that is not finite. */
    default Oracle awaited() {
        return (x, h, into) -> {
            batch(h);
            while (!gradient(x, into)) {
                await();
            }
            check(into);
        };
    }

    /** @throws NonFiniteException if it must be kept from state and wire */
    static void check(double[] gradient) {
        if (!Vectors.finite(gradient)) {
            throw new NonFiniteException("a gradient holds an infinity or NaN");
        }
    }
}
