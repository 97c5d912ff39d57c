package laconic.actor.wire;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import laconic.network.frame.CompositeBuffer;
import laconic.node.Message;
import laconic.report.metrics.NodeMetrics;
import laconic.report.metrics.Traffic;

/**
 * Counts one node's network traffic, for the member's meters and the run's {@code wire_bytes}. The run counts every byte once: the hub counts
 * what it sends and receives, and the other nodes what they send to each other.
 */
public final class TrafficMeter {

    private final int self;
    private final int hub;
    private final NodeMetrics metrics;
    private final FramePhases phases;
    private final AtomicLong wireBytes;
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();

    /**
     * @param metrics null if all nodes are in one JVM
     * @param earlierBytes what an earlier process of this node has counted
     */
    public TrafficMeter(int self, int hub, NodeMetrics metrics, long earlierBytes) {
        this.self = self;
        this.hub = hub;
        this.metrics = metrics;
        phases = metrics == null ? null : new FramePhases();
        wireBytes = new AtomicLong(earlierBytes);
    }

    /** Counts the frames of one message by direction and phase. */
    public void message(int to, Message message, List<CompositeBuffer> frames) {
        Traffic.Direction direction =
                self == hub ? Traffic.Direction.DOWN : to == hub ? Traffic.Direction.UP : Traffic.Direction.GOSSIP;
        Traffic.Phase phase = phases.of(to, message);
        long bits = message.payloadBits();
        for (CompositeBuffer frame : frames) {
            long share = Math.min(bits, 8L * frame.length());
            metrics.frame(direction, phase, frame.length(), share);
            bits -= share;
        }
    }

    public void report(CompositeBuffer frame) {
        metrics.frame(Traffic.Direction.UP, Traffic.Phase.CONTROL, frame.length(), 0);
    }

    /** Adds to the run's count, from any thread. */
    void count(int to, int bytes) {
        if (self == hub || to != hub) {
            wireBytes.addAndGet(bytes);
        }
    }

    void sent(Traffic.Transport transport, int bytes) {
        sentBytes.addAndGet(bytes);
        metrics.sent(transport, bytes);
    }

    public void received(int bytes) {
        receivedBytes.addAndGet(bytes);
        if (metrics != null) {
            metrics.received(bytes);
        }
        if (self == hub) {
            wireBytes.addAndGet(bytes);
        }
    }

    public void dropped(Traffic.Loss cause) {
        if (metrics != null) {
            metrics.dropped(cause);
        }
    }

    public void reached(Traffic.Bound bound) {
        if (metrics != null) {
            metrics.reached(bound);
        }
    }

    public long wireBytes() {
        return wireBytes.get();
    }

    /** What this node has sent to other members since the last call. */
    public long takeSentBytes() {
        return sentBytes.getAndSet(0);
    }

    public long takeReceivedBytes() {
        return receivedBytes.getAndSet(0);
    }
}
