package laconic.cluster.host;

import laconic.cluster.tls.RateLimiter;
import laconic.cluster.wire.TrafficMeter;
import laconic.metrics.Traffic;
import laconic.node.Message;

/** Limits the rate at which a hub accepts restarted workers into its run. Each node may join twice at once, and then once a second. */
final class JoinLimiter {

    private static final int JOINS_MIN = 100;

    private final RateLimiter joins;
    private final TrafficMeter meter;

    JoinLimiter(int nodes, TrafficMeter meter) {
        joins = new RateLimiter(JOINS_MIN + 2.0 * nodes, JOINS_MIN + nodes);
        this.meter = meter;
    }

    /** Whether to pass a message on. A refused message is counted. */
    boolean admits(Message message) {
        boolean admitted = !(message instanceof Message.Join) || joins.tryAcquire(System.nanoTime());
        if (!admitted) {
            meter.reached(Traffic.Bound.JOINS);
        }
        return admitted;
    }
}
