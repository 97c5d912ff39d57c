package laconic.node.server;

import java.util.Arrays;
import java.util.List;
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
 * One worker's gradient for all slices. It is computed when every slice has its part of the model, and each slice reads its part. A slice's
 * step asks for one gradient a round.
 */
final class SharedGradient {

    private static final long NONE = Long.MIN_VALUE;

    private final Gradients source;
    private final Slices slices;
    /** Each slice's part of the point; null until it has asked. */
    private final Ranges[] point;

    private long round = NONE;
    private Oracle.Gradient gradient;
    /** Why this round has no gradient; null if it has one. */
    private RuntimeException refusal;

    private boolean settled;

    SharedGradient(Gradients source, Slices slices) {
        this.source = source;
        this.slices = slices;
        point = new Ranges[slices.count()];
    }

    /** Whether this round's gradient, or its refusal, is known. */
    boolean isThere() {
        return gradient != null || refusal != null;
    }

    /** Whether all slices have asked and the source has not answered. */
    boolean isLate() {
        return !isThere() && !Arrays.asList(point).contains(null);
    }

    /** Asks the source, for the first time or again. */
    void take() {
        try {
            gradient = source.gradient(Ranges.joined(List.of(point)));
        } catch (NonFiniteException | DeclinedException e) {
            refusal = e;
        }
    }

    /** The gradients of one slice's worker. The first slice keeps the source's state. */
    Gradients of(int slice) {
        int offset = slices.bounds()[slice];
        return new Gradients() {
            @Override
            public void begin(long next) {
                if (next != round) {
                    round = next;
                    Arrays.fill(point, null);
                    gradient = null;
                    refusal = null;
                }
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
                    if (isLate()) {
                        settled = false;
                        source.begin(round);
                        source.batch(0);
                        take();
                    }
                }
                if (refusal != null) {
                    throw refusal;
                }
                Oracle.Gradient all = gradient;
                return all == null ? null : (from, into) -> all.read(offset + from, into);
            }

            /** All slices count alike. The source hears it from the first of them, before any part of the point changes. */
            @Override
            public void settle(boolean counted) {
                if (!settled) {
                    settled = true;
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
                if (slice == 0) {
                    source.load(in);
                }
                settled = false;
            }
        };
    }
}
