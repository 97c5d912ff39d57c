package laconic.node;

import java.util.List;
import laconic.compress.NonFiniteException;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.math.Vectors;
import laconic.method.Oracle;

/**
 * The source of a node's gradients: its own data, or a model in another process that replies later. A step requests one or more gradients,
 * over the round's first mini-batch unless it selects another.
 *
 * <p>If a gradient is not ready, the node undoes the step and repeats it when the future completes. The repeat requests the same points in
 * the same order, so a source caches its results until the next {@link #begin}. Only the callback of {@link #whenDone} may run on another
 * thread. All other calls come from one node, one at a time.
 *
 * <p>A source's own state is part of the node's state. A step's changes to it take effect only when {@link #settle} commits them.
 */
public interface Gradients extends NodeFuture {

    /** Begins the step of a round. Gradients that an earlier step still waited for are no longer wanted. */
    void begin(long round);

    /**
     * Says after {@link #begin} whose uplinks the gradient is for. Without this call it is for this round's.
     *
     * @param thisRound false if this round's uplinks have left already, with the last gradient
     * @param nextRound whether the node would take the next round's uplinks from this gradient, too
     * @return for each slice, the coordinates of the next round that the gradient will have; empty if that round needs its own gradient.
     *     They stay readable until the next gradient is requested, but for those that {@link #beforeChange} announces
     */
    default List<ModelSpan> serve(boolean thisRound, boolean nextRound) {
        return List.of();
    }

    /** Selects the round's h-th mini-batch for the following gradients. A round begins with batch 0. */
    default void batch(int h) {}

    /**
     * Writes the gradient at x to {@code into}. The arrays are distinct and of shape (d). The source must retain neither.
     *
     * @return false if the gradient is not ready
     * @throws DeclinedException if this round will have no gradient
     */
    boolean gradient(double[] x, double[] into);

    /**
     * Returns the gradient at a point in ranges. The point is unchanged until {@link #settle}, so a source need not copy a large model.
     *
     * @return null if the gradient is not ready
     * @throws NonFiniteException if the gradient has an infinity or NaN
     */
    default Oracle.Gradient gradient(Ranges x) {
        double[] whole = new double[Math.toIntExact(x.length())];
        if (!gradient(x.whole(), whole)) {
            return null;
        }
        check(whole);
        return Oracle.Gradient.of(whole);
    }

    /**
     * Commits or rolls back the last step. Does nothing if no step has begun since the last call.
     *
     * @param counted whether the server has acknowledged the step's uplink; a peer's step always counts
     */
    default void settle(boolean counted) {}

    /**
     * Announces coordinates of the model before they change, for a method that leaves the residual to the source. The first call after a
     * step says what the step's uplink has sent of a range. Coordinates may be announced again, also after they have changed.
     *
     * @param offset the range's first coordinate
     * @param x the range of the model
     * @param span the coordinates, counted within the range
     * @param counted the payload that the server has counted; null for none
     */
    default void beforeChange(long offset, StateVector x, Span span, Payload counted) {}

    /** The same before x += rate · increment. To read x during a later range's call, first use {@link StateVector#finishChange}. */
    default void beforeAdding(long offset, StateVector x, Payload increment, double rate) {
        beforeChange(offset, x, increment.span(), null);
    }

    /**
     * For a worker that returns while the others train: begins the slow work before the next gradient, unless that has begun.
     *
     * @param round the run's present round
     * @return whether that work is done
     */
    default boolean prepareReturn(long round) {
        return true;
    }

    /** The worker has fetched more of the model. */
    default void onFetch(FetchProgress progress) {}

    /** As {@link laconic.method.Responders#effectiveWorkers}. A slice on this node uses it. */
    default double effectiveWorkers() {
        return Double.NaN;
    }

    /** Whether the node is to write a checkpoint before this round's gradient, because the run is being stopped. */
    default boolean wantsCheckpoint(long round) {
        return false;
    }

    /** Whether a worker of slices must keep its last checkpoint, and write no other. */
    default boolean isCheckpointPinned() {
        return false;
    }

    /** Whether the node writes no checkpoint in this round, because the last one is or may be {@link #isCheckpointPinned pinned}. */
    default boolean skipsCheckpoint(long round) {
        return isCheckpointPinned();
    }

    /** The node writes a checkpoint of its model before the next gradient. A training loop then saves its own state, too. */
    default void checkpointed() {}

    /** The disk has not taken the checkpoint that {@link #wantsCheckpoint} has asked for. */
    default void onCheckpointFailed(String error) {}

    /** Appends the source's state, if any, to the node's. That includes changes that wait for {@link #settle}. */
    default void save(StateWriter out) {}

    default void load(StateReader in) throws DecodeException {}

    /** A blocking view of this source: it waits for each gradient, and rejects one that is not finite. */
    default Oracle blocking() {
        return (x, h, into) -> {
            batch(h);
            while (!gradient(x, into)) {
                await();
            }
            check(into);
        };
    }

    /** @throws NonFiniteException if the gradient has an infinity or NaN, which must reach neither state nor wire */
    static void check(double[] gradient) {
        if (!Vectors.finite(gradient)) {
            throw new NonFiniteException("a gradient holds an infinity or NaN");
        }
    }
}
