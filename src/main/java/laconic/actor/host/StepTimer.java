package laconic.actor.host;

import laconic.math.Ranges;
import laconic.method.Oracle;
import laconic.node.Gradients;
import laconic.node.WatchedGradients;
import laconic.report.metrics.NodeMetrics;

/**
 * Measures a node's training steps for metrics: time in the gradient, in frame encoding, in the rest, and waiting between steps. A step is
 * an event that obtains a gradient. The wait for an asynchronous gradient counts as gradient time. Used by one thread at a time.
 */
public final class StepTimer {

    private static final long NONE = -1;

    private final NodeMetrics metrics;
    private long eventBegan;
    private long stepEnded = NONE;
    private long encodingBegan;
    private long askedAt = NONE;
    private long gradientNanos;
    private long pendingNanos;
    private long encodeNanos;

    public StepTimer(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    /** Wraps a gradient source to time its calls. */
    public Gradients watching(Gradients source) {
        return new WatchedGradients(source) {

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

            private boolean measured(long began, boolean available) {
                if (available) {
                    gradientNanos += System.nanoTime() - began;
                    pendingNanos += askedAt == NONE ? 0 : began - askedAt;
                    askedAt = NONE;
                } else if (askedAt == NONE) {
                    askedAt = began;
                }
                return available;
            }
        };
    }

    void beginEvent() {
        gradientNanos = 0;
        pendingNanos = 0;
        encodeNanos = 0;
        eventBegan = System.nanoTime();
    }

    void endEvent() {
        if (gradientNanos == 0) {
            return;
        }
        long now = System.nanoTime();
        long rest = Math.max(0, now - eventBegan - gradientNanos - encodeNanos);
        long waited = stepEnded == NONE ? NONE : Math.max(0, eventBegan - pendingNanos - stepEnded);
        metrics.stepped(gradientNanos + pendingNanos, rest, encodeNanos, waited);
        stepEnded = now;
    }

    void beginEncoding() {
        encodingBegan = System.nanoTime();
    }

    void endEncoding() {
        encodeNanos += System.nanoTime() - encodingBegan;
    }
}
