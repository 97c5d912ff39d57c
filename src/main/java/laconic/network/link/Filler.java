package laconic.network.link;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import laconic.network.socket.Lifetime;

/**
 * Fills a link for some seconds before the rounds, so that its {@link LinkMeter} has a first rate. Both ends do so at once, as they will send a
 * round's messages. All methods but {@link #isRunning} and {@link #hasEnded} run on the link's event loop.
 *
 * <p>TCP alone would fill a router's buffer, which can hold many seconds of a slow link. Heartbeats would wait there, and members would
 * count as lost. So the receiver acknowledges each packet with the time that it has waited in queues. As in LEDBAT, the sender's window
 * grows only while that time is short.
 */
final class Filler {

    /** Between these times the filler ends as soon as the meter has settled. */
    private static final long MILLIS_MIN = 2500;

    private static final long MILLIS_MAX = 5000;
    private static final long POLL_MILLIS = 100;

    private static final long QUEUED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int PACKET_MIN = 1300;
    private static final int WINDOW_MIN = 3 * PACKET_MIN;
    private static final int WINDOW_MAX = 16 << 20;

    /** A window has this many packets, unless they would be shorter than {@link #PACKET_MIN}. */
    private static final int PACKETS = 32;

    private final Lifetime lifetime;
    private final BooleanSupplier isSettled;
    private final Consumer<Packet> packets;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile boolean hasBegun;
    private int window = WINDOW_MIN;
    private int unacknowledged;

    /** The shortest time from a packet's timestamp to its arrival. It includes the difference of the two clocks. */
    private long transitMin = Long.MAX_VALUE;

    Filler(Lifetime lifetime, BooleanSupplier isSettled, Consumer<Packet> packets) {
        this.lifetime = lifetime;
        this.isSettled = isSettled;
        this.packets = packets;
        lifetime.onEnd(() -> ended.complete(null));
    }

    /** Only the first call sends. The result completes at the filler's end, or at the link's. */
    CompletableFuture<Void> run() {
        if (!hasBegun) {
            hasBegun = true;
            fill();
            endAfter(MILLIS_MIN, MILLIS_MAX - MILLIS_MIN);
        }
        return ended;
    }

    private void endAfter(long millis, long furtherMillis) {
        lifetime.after(millis, () -> {
            if (furtherMillis <= 0 || isSettled.getAsBoolean()) {
                ended.complete(null);
            } else {
                endAfter(POLL_MILLIS, furtherMillis - POLL_MILLIS);
            }
        });
    }

    boolean isRunning() {
        return hasBegun && !ended.isDone();
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    private void fill() {
        while (unacknowledged < window && isRunning()) {
            int length = Math.max(PACKET_MIN, window / PACKETS);
            unacknowledged += length;
            byte[] content =
                    ByteBuffer.allocate(length).putLong(System.nanoTime()).array();
            packets.accept(new Packet(Packet.Kind.FILLER, "", "", content));
        }
    }

    /** The answer to a packet of the other end's filler. */
    Signal.FillerReceipt receipt(byte[] content) {
        long transit = System.nanoTime() - ByteBuffer.wrap(content).getLong();
        transitMin = Math.min(transitMin, transit);
        return new Signal.FillerReceipt(content.length, transit - transitMin);
    }

    void onReceipt(Signal.FillerReceipt receipt) {
        int length = Math.clamp(receipt.length(), 0, unacknowledged);
        unacknowledged -= length;
        window += receipt.queuedNanos() < QUEUED_NANOS_MAX ? length : -length / 2;
        window = Math.clamp(window, WINDOW_MIN, WINDOW_MAX);
        fill();
    }
}
