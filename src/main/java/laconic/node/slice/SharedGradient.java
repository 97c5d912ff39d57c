package laconic.node.slice;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import laconic.compress.NonFiniteException;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.method.Oracle;
import laconic.node.DeclinedException;
import laconic.node.Gradients;

/**
 * Computes a worker's gradient once a round, and gives each slice of the model its part. The computation starts when all slices have their
 * part of the model for the same round. Each slice's step requests one gradient a round. With an {@link Overlap}, a slice takes the
 * gradient of the round before, and waits for no other slice.
 */
final class SharedGradient {

    private static final long NONE = Long.MIN_VALUE;

    private final Gradients source;
    private final Slices slices;
    private final LongConsumer beforeGradient;
    private final LongPredicate mayOverlap;
    private final Overlap overlap;
    /** Each slice's part of the model; null until the slice requests a gradient. */
    private final Ranges[] point;
    /** The round of each slice's step. */
    private final long[] rounds;

    /** The newest round for which the source was asked. */
    private long round = NONE;
    /** Whether the source's step is not settled yet. */
    private boolean open;

    private Oracle.Gradient gradient;
    /** Why this round has no gradient; null if it has one. */
    private RuntimeException refusal;

    /** A refusal that came after all uplinks of its round had left. It is the next round's instead. */
    private RuntimeException lateRefusal;

    private boolean restoring;

    /**
     * @param beforeGradient called with the round, while all replicas hold that round's model
     * @param mayOverlap whether a round's uplinks may be early
     */
    SharedGradient(Gradients source, Slices slices, LongConsumer beforeGradient, LongPredicate mayOverlap) {
        this.mayOverlap = mayOverlap;
        overlap = new Overlap(slices.count());
        this.source = source;
        this.slices = slices;
        this.beforeGradient = beforeGradient;
        point = new Ranges[slices.count()];
        rounds = new long[slices.count()];
        Arrays.fill(rounds, NONE);
    }

    /** Whether this round's gradient, or its refusal, is known. */
    boolean isReady() {
        return gradient != null || refusal != null;
    }

    /** Whether the gradient has been requested and is still pending. */
    boolean isPending() {
        return open && round != NONE && !isReady();
    }

    /** Whether the gradient that a slice waits for will never arrive. {@code newest} is the highest round of any slice. */
    boolean isMissed(int slice, long newest) {
        return rounds[slice] == round ? !open : rounds[slice] < newest && !overlap.isOpen(rounds[slice]);
    }

    /** Whether a slice's downlink of the round {@code next} must wait until the pending gradient has arrived. */
    boolean isBeforeGradient(int slice, long next) {
        return overlap.isEarly(slice) && next == rounds[slice] + 1 && rounds[slice] == round && isPending();
    }

    /** Whether it must wait until the other slices have reached this slice's round, whose gradient is requested only then. */
    boolean isBeforeOthers(int slice, long next) {
        return overlap.isEarly(slice) && next == rounds[slice] + 1 && overlap.isOpen(rounds[slice]);
    }

    /** Requests the gradient from the source, or polls for it again. */
    void request() {
        try {
            gradient = source.gradient(Ranges.joined(List.of(point)));
            overlap.onGradient(gradient);
        } catch (NonFiniteException | DeclinedException e) {
            refusal = e;
            lateRefusal = overlap.areAllEarly() ? e : null;
        }
    }

    /** Call it between the slices' steps, because the request ends the last gradient, which an early slice reads during its step. */
    void askIfComplete() {
        long next = rounds[0];
        if (next == round || !IntStream.range(0, point.length).allMatch(s -> point[s] != null && rounds[s] == next)) {
            return;
        }
        beforeGradient.accept(next);
        round = next;
        open = true;
        refusal = lateRefusal;
        lateRefusal = null;
        if (refusal == null) {
            source.begin(round);
            overlap.expect(round + 1, source.serve(!overlap.areAllEarly(), mayOverlap.test(round + 1)));
            source.batch(0);
            request();
        }
    }

    /** Brackets the restoring of the slice workers. At other times a worker that resets itself must not reset the shared source. */
    void restoring(boolean whether) {
        restoring = whether;
        open = true;
    }

    /** The gradient source for one slice's worker. Slice 0 saves and loads the shared source's state. */
    Gradients of(int slice) {
        long offset = slices.bounds()[slice];
        return new Gradients() {
            @Override
            public void begin(long next) {
                rounds[slice] = next;
                overlap.closeUpTo(next - 1);
            }

            @Override
            public boolean gradient(double[] x, double[] into) {
                Oracle.Gradient own = gradient(Ranges.of(x));
                if (own != null) {
                    own.read(0, into);
                }
                return own != null;
            }

            @Override
            public Oracle.Gradient gradient(Ranges x) {
                if (point[slice] == null) {
                    point[slice] = x;
                    Oracle.Gradient early = overlap.take(slice, rounds[slice]);
                    if (early != null) {
                        return early.from(offset);
                    }
                    askIfComplete();
                }
                if (refusal != null) {
                    throw refusal;
                }
                return gradient == null ? null : gradient.from(offset);
            }

            /** The first slice to settle notifies the source, before any part of the model changes. */
            @Override
            public void settle(boolean counted) {
                if (point[slice] != null) {
                    overlap.closeUpTo(rounds[slice]);
                }
                overlap.onSettled(slice);
                point[slice] = null;
                if (open && !restoring) {
                    open = false;
                    gradient = null;
                    refusal = null;
                    source.settle(counted);
                }
            }

            @Override
            public void beforeChange(long from, StateVector x, Span span, Payload counted) {
                overlap.onChange(slice, span.inModel(offset + from));
                source.beforeChange(offset + from, x, span, counted);
            }

            @Override
            public void beforeAdding(long from, StateVector x, Payload increment, double rate) {
                overlap.onChange(slice, increment.span().inModel(offset + from));
                source.beforeAdding(offset + from, x, increment, rate);
            }

            @Override
            public void save(StateWriter out) {
                if (slice == 0) {
                    source.save(out);
                }
            }

            @Override
            public void load(StateReader in) throws DecodeException {
                if (slice == 0 && restoring) {
                    source.load(in);
                }
            }
        };
    }
}
