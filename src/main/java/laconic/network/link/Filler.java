package laconic.network.link;

import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One endpoint's end of the measurement of a link. The link carries filler in both directions at once, as it will carry a round's messages.
 * It does so over one connection, and then over all. Only the second half of each phase counts, when TCP has found its rate. If one
 * connection is about as fast as all, the link goes on with one.
 *
 * <p>TCP alone would fill a router's buffer, which can hold many seconds of a slow link. Heartbeats would wait there, and members would
 * count as lost. So the receiver acknowledges each packet with the time that it has waited in queues. As in LEDBAT, the sender's window
 * grows only while that time is short.
 */
public final class Filler {

    public static final Logger LOG = LoggerFactory.getLogger("laconic.links");

    private static final long ONE_MILLIS = 3000;
    private static final long ALL_MILLIS = 2000;

    /** The bits a second, and the seconds of a round trip, that are assumed between two processes of one computer. */
    public static final double LOCAL_RATE = 1e9;

    private static final double LOCAL_ROUND_TRIP = 0.001;

    /** A link is slow below so many bits a second in both directions. */
    private static final double SLOW = 128_000;

    /** Below this rate only a few packets arrive in a phase, so a long phase follows. */
    private static final double FEW_PACKETS = 75_000;

    /** Its first half outlasts the gossip after a member has joined, which takes a third of such a link. */
    private static final long SLOW_MILLIS = 11_000;

    /** One connection suffices if it has this share of the rate of all. */
    private static final double SUFFICES = 0.6;

    /** From this share on, one connection is measured again. Its first phase has met handshakes, and code that was not compiled yet. */
    private static final double DOUBTFUL = 0.25;

    /** With a round trip of fewer seconds, one connection recovers from losses soon enough, and needs no comparison. */
    private static final double SHORT_ROUND_TRIP = 0.005;

    private static final double ASSUMED_ROUND_TRIP = 0.02;

    private static final long QUEUED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int PACKET_MIN = 1300;
    private static final int WINDOW_MIN = 3 * PACKET_MIN;
    private static final int WINDOW_MAX = 16 << 20;

    /** A window has this many packets, unless they would be shorter than {@link #PACKET_MIN}. */
    private static final int PACKETS = 32;

    /** In bits a second. */
    private record Rates(double sent, double received) {

        boolean areBelow(double rate) {
            return Math.max(sent, received) < rate;
        }
    }

    private record Count(long nanos, long sent, long received) {

        Rates since(Count earlier) {
            double factor = Byte.SIZE * 1e9 / (nanos - earlier.nanos);
            return new Rates(factor * (sent - earlier.sent), factor * (received - earlier.received));
        }
    }

    private final EventLoop loop;
    private final ChunkSender bulk;
    private final LongSupplier receivedBytes;
    private final Consumer<Packet> packets;
    private final Consumer<Signal> signals;
    /** Completes with whether both ends run on one computer. */
    private final CompletableFuture<Boolean> path = new CompletableFuture<>();

    private CompletableFuture<Double> measurement;
    private volatile boolean isLimited;
    private int window = WINDOW_MIN;
    private int unacknowledged;
    private long acknowledged;
    private double roundTrip = Double.POSITIVE_INFINITY;

    /** The shortest time from a packet's timestamp to its arrival. It includes the difference of the two clocks. */
    private long transitMin = Long.MAX_VALUE;

    Filler(
            EventLoop loop,
            ChunkSender bulk,
            LongSupplier receivedBytes,
            Consumer<Packet> packets,
            Consumer<Signal> signals) {
        this.loop = loop;
        this.receivedBytes = receivedBytes;
        this.bulk = bulk;
        this.packets = packets;
        this.signals = signals;
    }

    /**
     * Sends filler, once. The result is the bits a second that have arrived from the other end.
     *
     * @param mayBeLimited whether an injected fault may limit a link within one computer
     */
    public CompletableFuture<Double> measure(boolean mayBeLimited) {
        isLimited = mayBeLimited;
        return path.thenComposeAsync(known -> begin(), loop);
    }

    private synchronized CompletableFuture<Double> begin() {
        if (measurement != null) {
            return measurement;
        }
        bulk.useAtMost(1);
        if (isLocal()) {
            measurement = CompletableFuture.completedFuture(LOCAL_RATE);
        } else {
            measurement = phase(ONE_MILLIS).thenCompose(first -> prolong(first).thenCompose(this::compareWithAll));
            fill();
        }
        return measurement;
    }

    /** Only the first call counts. Within one computer, filler would only measure how busy the processor is, and delay the starting scripts. */
    synchronized void onPath(boolean isWithinComputer) {
        if (path.complete(isWithinComputer) && isWithinComputer) {
            bulk.useAtMost(1);
            roundTrip = LOCAL_ROUND_TRIP;
        }
    }

    public boolean isWithinComputer() {
        return path.getNow(false);
    }

    boolean isLocal() {
        return isWithinComputer() && !isLimited;
    }

    /** For a link that opens during a run, and is not measured. The rate is that of this endpoint's uplink; NaN if unknown. */
    public synchronized void assume(double bitsPerSecond) {
        if (measurement == null && !isLocal() && bitsPerSecond > 0) {
            bulk.useAtMost(connections(bitsPerSecond, ASSUMED_ROUND_TRIP));
            if (bitsPerSecond < SLOW) {
                bulk.slowDown();
            }
        }
    }

    /** A connection with fewer than two packets under way notices a loss only by its time-out. On 2 Mbit/s a message then took seconds. */
    private static int connections(double bitsPerSecond, double roundTripSeconds) {
        return Math.max(1, (int) (bitsPerSecond / Byte.SIZE * roundTripSeconds / (2 * PACKET_MIN)));
    }

    /** The seconds of the shortest round trip; infinite if nothing was measured. */
    public synchronized double roundTrip() {
        return roundTrip;
    }

    /** The first phase may have met a busy processor or a lost packet, so the long phase decides. */
    private CompletableFuture<Rates> prolong(Rates first) {
        if (!first.areBelow(FEW_PACKETS)) {
            return CompletableFuture.completedFuture(first);
        }
        return phase(SLOW_MILLIS).thenApply(rates -> {
            // The other end may have taken the link for faster, and stopped sooner.
            return rates.received > first.received / 2 ? rates : new Rates(rates.sent, first.received);
        });
    }

    private CompletableFuture<Double> compareWithAll(Rates one) {
        if (one.areBelow(SLOW)) {
            bulk.slowDown();
        }
        if (bulk.isSlow() || roundTrip() < SHORT_ROUND_TRIP) {
            return CompletableFuture.completedFuture(one.received);
        }
        bulk.useAtMost(Link.BULK_CONNECTIONS_MAX);
        return phase(ALL_MILLIS).thenCompose(all -> {
            if (one.sent > SUFFICES * all.sent || one.sent < DOUBTFUL * all.sent) {
                return CompletableFuture.completedFuture(choose(one, all));
            }
            bulk.useAtMost(1);
            return phase(ALL_MILLIS).thenApply(again -> choose(new Rates(again.sent, one.received), all));
        });
    }

    /** Sets the number of connections, and returns the rate at which this endpoint has received. */
    private double choose(Rates one, Rates all) {
        bulk.useAtMost(one.sent > SUFFICES * all.sent ? 1 : connections(all.sent, roundTrip()));
        LOG.debug(
                "a link has sent {} kbit/s over one connection, and {} over all",
                Math.round(one.sent / 1e3),
                Math.round(all.sent / 1e3));
        return Math.max(one.received, all.received);
    }

    private CompletableFuture<Rates> phase(long millis) {
        Executor halfLater = task -> loop.schedule(task, millis / 2, TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(this::count, halfLater)
                .thenApplyAsync(half -> count().since(half), halfLater);
    }

    private synchronized Count count() {
        return new Count(System.nanoTime(), acknowledged, receivedBytes.getAsLong());
    }

    private void fill() {
        while (unacknowledged < window && measurement != null && !measurement.isDone()) {
            int length = Math.max(PACKET_MIN, window / PACKETS);
            unacknowledged += length;
            byte[] content =
                    ByteBuffer.allocate(length).putLong(System.nanoTime()).array();
            packets.accept(new Packet(Packet.Kind.FILLER, "", "", content));
        }
    }

    public synchronized void onFiller(byte[] content) {
        long stamp = ByteBuffer.wrap(content).getLong();
        long transit = System.nanoTime() - stamp;
        transitMin = Math.min(transitMin, transit);
        signals.accept(new Signal.FillerReceipt(content.length, stamp, transit - transitMin));
    }

    synchronized void onReceipt(Signal.FillerReceipt receipt) {
        int length = (int) Math.max(0, Math.min(receipt.length(), unacknowledged));
        unacknowledged -= length;
        acknowledged += length;
        roundTrip = Math.min(roundTrip, (System.nanoTime() - receipt.sentNanos()) / 1e9);
        window += receipt.queuedNanos() < QUEUED_NANOS_MAX ? length : -length / 2;
        window = Math.max(WINDOW_MIN, Math.min(WINDOW_MAX, window));
        fill();
    }
}
