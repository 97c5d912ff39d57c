package laconic.node;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;

/**
 * The retry time-out for requests to one node: four times the measured response time, doubled whenever it expires. Real transports lose a
 * message only with its connection, so retries are rarely needed, and an early one delays the reply.
 */
public final class AdaptiveTimeout {

    private static final int MARGIN = 4;

    /** The number of samples over which an outlier fades. */
    private static final int DECAY_SAMPLES = 64;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final RetryBounds retry;
    private long nanos;
    private long responseNanos;
    private long previousRequestAt = NEVER;
    private long requestAt = NEVER;
    private long lastSentAt = NEVER;
    private long nextHeartbeatAt = NEVER;
    private boolean retried;
    /** The request size for which the response time was measured. */
    private long bits;

    public AdaptiveTimeout(RetryBounds retry) {
        this.retry = retry;
        nanos = retry.initialNanos();
    }

    public void save(StateWriter out) {
        out.count(nanos).count(responseNanos);
    }

    public void load(StateReader in) throws DecodeException {
        nanos = clamp(in.count());
        responseNanos = in.count();
    }

    /**
     * Records a new request. One of more than twice the usual size waits at least the initial time-out: a model that starts at zero has
     * small first messages.
     */
    public void onRequest(long now, long bits) {
        if (bits > 2 * this.bits) {
            nanos = Math.max(nanos, retry.initialNanos());
        }
        this.bits = Math.max(bits, this.bits - this.bits / DECAY_SAMPLES);
        onRequest(now);
    }

    /** Records a new request of the usual size. */
    public void onRequest(long now) {
        previousRequestAt = requestAt;
        requestAt = now;
        lastSentAt = now;
        retried = false;
    }

    /** Records a retry. The time-out doubles only if it has expired. */
    public void onRetry(long now) {
        nanos = isExpired(now) ? clamp(2 * nanos) : nanos;
        lastSentAt = now;
        retried = true;
    }

    /** Extends the wait: the other node is computing the reply, and its next heartbeat is due in {@code againNanos}. */
    public void onHeartbeat(long againNanos, long now) {
        nextHeartbeatAt = now + Math.min(againNanos, retry.maxNanos());
    }

    public boolean isExpired(long now) {
        return now - Math.max(lastSentAt, nextHeartbeatAt) >= nanos;
    }

    /** Whether the last request may still be in flight. */
    public boolean mayBeInFlight(long now) {
        return now - lastSentAt < nanos / 2;
    }

    /**
     * Records the reply of a node that waits for no other. The longest response time counts, because methods sometimes send whole vectors.
     * After a retry it is unknown which request was answered: if the reply is slow even for the newer one, the doubled time-out stays until
     * a request is answered promptly.
     */
    public void onReply(long now) {
        if (!retried) {
            responseNanos = Math.max(now - requestAt, responseNanos - responseNanos / DECAY_SAMPLES);
        }
        if (now - lastSentAt <= responseNanos) {
            nanos = clamp(MARGIN * responseNanos);
        }
    }

    /**
     * Records the reply of a node that also waits for others. A message lost anywhere delays that reply, which must not raise every node's
     * time-out. So the shortest time counts. It is measured from the previous request, because a whole step lies between two.
     */
    public void onDependentReply(long now) {
        if (previousRequestAt != NEVER) {
            long elapsed = now - previousRequestAt;
            responseNanos =
                    responseNanos == 0 ? elapsed : Math.min(elapsed, responseNanos + responseNanos / DECAY_SAMPLES);
            nanos = clamp(MARGIN * responseNanos);
        }
    }

    private long clamp(long time) {
        return Math.max(retry.minNanos(), Math.min(retry.maxNanos(), time));
    }
}
