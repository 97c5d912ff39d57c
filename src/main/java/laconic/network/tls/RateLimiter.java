package laconic.network.tls;

/** A token-bucket rate limiter: it allows a burst of events at once, and a fixed number per second in the long run. */
public final class RateLimiter {

    private static final double NANOS = 1e9;

    private final double burst;
    private final double perSecond;
    private double tokens;
    private long at;

    /** Requires {@code burst} ≥ 1 and {@code perSecond} &gt; 0. */
    public RateLimiter(double burst, double perSecond) {
        this.burst = burst;
        this.perSecond = perSecond;
        tokens = burst;
    }

    /** Takes a token if one is available at this time, in nanoseconds of any clock. */
    public boolean tryAcquire(long nanos) {
        tokens = Math.min(burst, tokens + Math.max(0, nanos - at) / NANOS * perSecond);
        at = nanos;
        if (tokens < 1) {
            return false;
        }
        tokens--;
        return true;
    }
}
