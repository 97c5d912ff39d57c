package laconic.node.slice;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import laconic.math.ModelSpan;
import laconic.method.Oracle;

/**
 * A gradient that also serves the next round, so that two rounds are in flight. Suppose that a training loop reports fragment 5 in round 4.
 * A slice then sends its uplink of round 5 as soon as it has its own answer of round 4, while other slices' uplinks of round 4 still travel.
 *
 * <p>That is exact as long as round 4 has touched no coordinate of fragment 5. Otherwise the slice waits for round 5's own gradient.
 */
final class Overlap {

    private static final long NONE = Long.MIN_VALUE;

    /** By slice, the coordinates that have been sent or changed since the gradient was requested. */
    private final ModelSpan[] touched;

    /** The slices whose present uplink is from an earlier round's gradient. */
    private final BitSet early = new BitSet();

    private long round = NONE;
    private List<ModelSpan> spans = List.of();

    /** Null until it has arrived. */
    private Oracle.Gradient gradient;

    Overlap(int slices) {
        touched = new ModelSpan[slices];
        Arrays.fill(touched, ModelSpan.EMPTY);
    }

    /** @param of the coordinates of each slice that the requested gradient will have for the round {@code next}; empty for none */
    void expect(long next, List<ModelSpan> of) {
        round = of.isEmpty() ? NONE : next;
        spans = of;
        gradient = null;
        Arrays.fill(touched, ModelSpan.EMPTY);
    }

    void onGradient(Oracle.Gradient arrived) {
        gradient = round == NONE ? null : arrived;
    }

    void onChange(int slice, ModelSpan span) {
        touched[slice] = touched[slice].hull(span);
    }

    /** Whether there is a gradient for this round, and no slice has gone beyond that round. */
    boolean isOpen(long in) {
        return gradient != null && round == in;
    }

    /** The gradient for a slice's step; null if the slice needs that round's own. */
    Oracle.Gradient take(int slice, long in) {
        early.set(slice, isOpen(in) && touched[slice].and(spans.get(slice)).isEmpty());
        return early.get(slice) ? gradient : null;
    }

    boolean isEarly(int slice) {
        return early.get(slice);
    }

    boolean areAllEarly() {
        return early.cardinality() == touched.length;
    }

    /** A slice has ended its step. */
    void onSettled(int slice) {
        early.clear(slice);
    }

    /** A slice has ended or missed this round, so the slices will not meet there. */
    void closeUpTo(long passed) {
        if (passed >= round) {
            expect(NONE, List.of());
        }
    }
}
