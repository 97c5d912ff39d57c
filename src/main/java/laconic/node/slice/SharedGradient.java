package laconic.node.slice;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.NonFiniteException;
import laconic.compress.Payload;
import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.node.DeclinedException;
import laconic.node.Gradients;

/**
 * One worker's gradient for all slices. It is computed when every slice has its part of the model in the same round, and each slice reads
 * its part. A slice's step asks for one gradient a round, and a round gets one gradient at most.
 */
final class SharedGradient {

    private static final long NONE = Long.MIN_VALUE;

    private final Gradients source;
    private final Slices slices;
    private final LongConsumer beforeGradient;
    /** Each slice's part of the point; null until it has asked. */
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

    private boolean restoring;

    /** @param beforeGradient told the round, while all replicas have its model */
    SharedGradient(Gradients source, Slices slices, LongConsumer beforeGradient) {
        this.source = source;
        this.slices = slices;
        this.beforeGradient = beforeGradient;
        point = new Ranges[slices.count()];
        rounds = new long[slices.count()];
        Arrays.fill(rounds, NONE);
    }

    /** Whether this round's gradient, or its refusal, is known. */
    boolean isThere() {
        return gradient != null || refusal != null;
    }

    /** Whether the source has been asked, and has not answered. */
    boolean isLate() {
        return open && round != NONE && !isThere();
    }

    /**
     * Whether the gradient that a slice waits for will not come.
     *
     * @param newest the round of the slice that is furthest
     */
    boolean isMissed(int slice, long newest) {
        return rounds[slice] == round ? !open : rounds[slice] < newest;
    }

    /** Asks the source, for the first time or again. */
    void take() {
        try {
            gradient = source.gradient(Ranges.joined(List.of(point)));
        } catch (NonFiniteException | DeclinedException e) {
            refusal = e;
        }
    }

    private void askIfComplete(long next) {
        if (next != round && IntStream.range(0, point.length).allMatch(s -> point[s] != null && rounds[s] == next)) {
            beforeGradient.accept(next);
            round = next;
            open = true;
            source.begin(round);
            source.batch(0);
            take();
        }
    }

    /** Between the two calls the workers are restored. Else a worker that resets itself leaves the source alone, which is all slices'. */
    void restoring(boolean whether) {
        restoring = whether;
        open = true;
    }

    /** The gradients of one slice's worker. The first slice keeps the source's state. */
    Gradients of(int slice) {
        int offset = slices.bounds()[slice];
        return new Gradients() {
            @Override
            public void begin(long next) {
                rounds[slice] = next;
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
                    askIfComplete(rounds[slice]);
                }
                if (refusal != null) {
                    throw refusal;
                }
                Oracle.Gradient all = gradient;
                return all == null ? null : (from, into) -> all.read(offset + from, into);
            }

            /** The source hears it from the first slice, before any part of the point changes. */
            @Override
            public void settle(boolean counted) {
                point[slice] = null;
                if (open && !restoring) {
                    open = false;
                    gradient = null;
                    refusal = null;
                    source.settle(counted);
                }
            }

            @Override
            public void sent(int from, double[] x, Payload counted) {
                source.sent(offset + from, x, counted);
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
