package laconic.cluster.host;

import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.metrics.NodeMetrics;
import laconic.node.Gradients;
import laconic.node.WatchedGradients;

/**
 * The stopwatch of one node's actor: it splits the time of every event in which a gradient was had into gradient, encoding of
 * frames and the rest, and measures the wait from one such event to the next. Where a gradient comes later, the time until then is
 * the gradient's. Used by one thread at a time.
 */
public final class StepTimer {

    private static final long NONE = -1;

    private final NodeMetrics metrics;
    private long eventBegan;
    private long stepEnded = NONE;
    private long encodingBegan;
    private long askedAt = NONE;
    private long gradientNanos;
    private long elsewhereNanos;
    private long encodeNanos;

    public StepTimer(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    /** The node's gradients, whose time it takes. */
    public Gradients watching(Gradients source) {
        return new WatchedGradients() {
            @Override
            public Gradients source() {
                return source;
            }

            @Override
            public void begin(long round) {
                askedAt = NONE;
                source.begin(round);
            }

            @Override
            public boolean gradient(double[] x, double[] into) {
                return measured(System.nanoTime(), source.gradient(x, into));
            }

            @Override
            public Oracle.Gradient gradient(Ranges x) {
                long began = System.nanoTime();
                Oracle.Gradient gradient = source.gradient(x);
                measured(began, gradient != null);
                return gradient;
            }

            private boolean measured(long began, boolean there) {
                if (there) {
                    gradientNanos += System.nanoTime() - began;
                    elsewhereNanos += askedAt == NONE ? 0 : began - askedAt;
                    askedAt = NONE;
                } else if (askedAt == NONE) {
                    askedAt = began;
                }
                return there;
            }
        };
    }

    void eventBegins() {
        gradientNanos = 0;
        elsewhereNanos = 0;
        encodeNanos = 0;
        eventBegan = System.nanoTime();
    }

    void eventEnds() {
        if (gradientNanos == 0) {
            return;
        }
        long now = System.nanoTime();
        long rest = Math.max(0, now - eventBegan - gradientNanos - encodeNanos);
        long waited = stepEnded == NONE ? NONE : Math.max(0, eventBegan - elsewhereNanos - stepEnded);
        metrics.stepped(gradientNanos + elsewhereNanos, rest, encodeNanos, waited);
        stepEnded = now;
    }

    void encodingBegins() {
        encodingBegan = System.nanoTime();
    }

    void encodingEnds() {
        encodeNanos += System.nanoTime() - encodingBegan;
    }
}
