package laconic.node;

import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;

/**
 * The retry time-out for requests to one node: four times the measured response time, doubled whenever it expires. Real transports lose a
 * message only with its connection, so retries are rarely needed, and an early one delays the reply.
 */
public final class AdaptiveTimeout {

    private static final int MARGIN = 4;

    /** The number of samples over which an outlier fades. */
    private static final int MEMORY = 64;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final RetryBounds retry;
    private long nanos;
    private long usual;
    private long before = NEVER;
    private long begun = NEVER;
    private long asked = NEVER;
    private long silentUntil = NEVER;
    private boolean repeated;
    /** The request size for which the response time was measured. */
    private long bits;

    public AdaptiveTimeout(RetryBounds retry) {
        this.retry = retry;
        nanos = retry.firstNanos();
    }

    public void save(StateWriter out) {
        out.count(nanos).count(usual);
    }

    public void load(StateReader in) throws DecodeException {
        nanos = within(in.count());
        usual = in.count();
    }

    /**
     * Records a new request. One of more than twice the usual size waits at least the initial time-out: a model that starts at zero has
     * small first messages.
     */
    public void ask(long now, long bits) {
        if (bits > 2 * this.bits) {
            nanos = Math.max(nanos, retry.firstNanos());
        }
        this.bits = Math.max(bits, this.bits - this.bits / MEMORY);
        ask(now);
    }

    /** Records a new request of the usual size. */
    public void ask(long now) {
        before = begun;
        begun = now;
        asked = now;
        repeated = false;
    }

    /** Records a retry. The time-out doubles only if it has expired. */
    public void askAgain(long now) {
        nanos = isOver(now) ? within(2 * nanos) : nanos;
        asked = now;
        repeated = true;
    }

    /** Extends the wait: the other node is computing the reply, and its next heartbeat is due in {@code againNanos}. */
    public void works(long againNanos, long now) {
        silentUntil = now + Math.min(againNanos, retry.mostNanos());
    }

    public boolean isOver(long now) {
        return now - Math.max(asked, silentUntil) >= nanos;
    }

    /** Whether the last request may still be in flight. */
    public boolean isFresh(long now) {
        return now - asked < nanos / 2;
    }

    /**
     * Records the reply of a node that waits for no other. The longest response time counts, because methods sometimes send whole vectors.
     * After a retry it is unknown which request was answered: if the reply is slow even for the newer one, the doubled time-out stays until
     * a request is answered promptly.
     */
    public void answered(long now) {
        if (!repeated) {
            usual = Math.max(now - begun, usual - usual / MEMORY);
        }
        if (now - asked <= usual) {
            nanos = within(MARGIN * usual);
        }
    }

    /**
     * Records the reply of a node that also waits for others. A message lost anywhere delays that reply, which must not raise every node's
     * time-out. So the shortest time counts. It is measured from the previous request, because a whole step lies between two.
     */
    public void answeredInTime(long now) {
        if (before != NEVER) {
            long took = now - before;
            usual = usual == 0 ? took : Math.min(took, usual + usual / MEMORY);
            nanos = within(MARGIN * usual);
        }
    }

    private long within(long time) {
        return Math.max(retry.leastNanos(), Math.min(retry.mostNanos(), time));
    }
}
