package laconic.cluster.tls;

/** A bound on how often something happens: a burst at once, and so many a second in the long run. */
public final class RateLimiter {

    private static final double NANOS = 1e9;

    private final double burst;
    private final double perSecond;
    private double left;
    private long at;

    /**
     * @param burst ≥ 1
     * @param perSecond > 0
     */
    public RateLimiter(double burst, double perSecond) {
        this.burst = burst;
        this.perSecond = perSecond;
        left = burst;
    }

    /** Whether it may happen once more at this time of a clock in nanoseconds. */
    public boolean admits(long nanos) {
        left = Math.min(burst, left + Math.max(0, nanos - at) / NANOS * perSecond);
        at = nanos;
        if (left < 1) {
            return false;
        }
        left--;
        return true;
    }
}
