package laconic.network.link;

import io.netty.channel.ChannelFuture;
import java.nio.ByteBuffer;
import java.util.List;
import laconic.network.socket.Lateness;
import laconic.network.socket.TcpConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns the rate at which one end of a link can send, from all that this end writes, for as long as the link lasts. It gives the clock to
 * {@link Arrivals}, {@link Deliveries}, {@link RateEstimate} and {@link ConnectionChoice}.
 *
 * <p>The results may be read, and {@link #assume} may be called, on any thread. All else runs on the link's event loop.
 */
public final class LinkMeter {

    /**
     * @param bitsPerSecond 0 if unknown
     * @param isFull false for a lower bound
     * @param usual as {@link RateEstimate#usual}
     */
    public record Rate(double bitsPerSecond, boolean isFull, double usual) {

        /** For a link with a line of its own. */
        public Rate(double bitsPerSecond, boolean isFull) {
            this(bitsPerSecond, isFull, bitsPerSecond);
        }
    }

    public static final Logger LOG = LoggerFactory.getLogger("laconic.links");

    /** A direction becomes very slow below the first of these bits a second, and is so until it has the second. */
    private static final double VERY_SLOW = 128_000;

    private static final double RECOVERED = 192_000;

    private final RateEstimate estimate = new RateEstimate();
    private final ConnectionChoice choice = new ConnectionChoice();
    private Arrivals arrivals;
    private Deliveries deliveries;

    private volatile Rate rate = new Rate(0, false);
    private volatile double roundTrip = Double.POSITIVE_INFINITY;
    private volatile boolean isVerySlow;

    Rate rate() {
        return rate;
    }

    /** The seconds of the shortest round trip; infinite if unknown. */
    double roundTrip() {
        return roundTrip;
    }

    /** Whether this direction must spare its bytes, so that heartbeats do not wait long in a router. */
    boolean isVerySlow() {
        return isVerySlow;
    }

    /** For a new link, until it has a rate of its own. The argument is the rate of this endpoint's uplink; NaN if unknown. */
    public void assume(double bitsPerSecond) {
        isVerySlow = bitsPerSecond < VERY_SLOW;
    }

    /** How many connections large packets should take. */
    int connections() {
        return choice.connections();
    }

    /** Whether further filler would tell little more. */
    boolean isSettled() {
        return !choice.isTrying() && estimate.isSettled(Lateness.now());
    }

    /** Both ends count anew with each control connection. The path may be another one, too. */
    void onControlConnection() {
        arrivals = new Arrivals();
        deliveries = new Deliveries(Lateness::before, this::onSample);
    }

    /** As {@link TcpConnection#write(List)}. */
    ChannelFuture write(TcpConnection connection, List<ByteBuffer> pieces) {
        int bytes = pieces.stream().mapToInt(ByteBuffer::remaining).sum();
        watchFor(bytes);
        Deliveries.Write write = deliveries.onWrite(bytes, Lateness.now());
        ChannelFuture written = connection.write(pieces);
        // The loop encrypts before this task, also if the socket is full.
        connection.loop().execute(() -> write.onEncrypted(Lateness.now()));
        return written;
    }

    void onArrival(int bytes) {
        watchFor(bytes);
        long now = Lateness.now();
        arrivals.add(bytes, now, Lateness.before(now));
    }

    private static void watchFor(int bytes) {
        if (bytes >= RateSample.BYTES_MIN) {
            Lateness.watch();
        }
    }

    Signal.Timing takeTiming() {
        return new Signal.Timing(Lateness.now(), arrivals.take());
    }

    void onTiming(Signal.Timing timing) {
        deliveries.onAcknowledgement(timing.millis(), timing.arrivals(), Lateness.now());
        if (Double.isFinite(deliveries.roundTrip())) {
            roundTrip = deliveries.roundTrip() / 1e3;
        }
    }

    private void onSample(RateSample sample) {
        if (!choice.triesOne()) {
            estimate.onSample(sample);
        }
        choice.onSample(sample, estimate.rate(), deliveries.roundTrip(), Lateness.now());
        rate = new Rate(estimate.rate(), estimate.isFull(), estimate.usual());
        isVerySlow = estimate.rate() < RECOVERED && (isVerySlow || estimate.isFull() && estimate.rate() < VERY_SLOW);
    }
}
