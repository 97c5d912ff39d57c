package laconic.network.link;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import laconic.network.socket.Lifetime;
import laconic.network.socket.TcpConnection;

/**
 * A link's small packets and signals, in both directions. Each arrives once and in order, over whichever control connection the link has.
 * For that, both ends count the messages, and the sender keeps each one until it is acknowledged.
 *
 * <p>All methods but {@link #send} run on the link's event loop.
 */
final class ControlStream {

    private static final int QUEUE = 1 << 14;

    /** No further message is written while so many bytes are not acknowledged. */
    private static final int WINDOW_BYTES = 8 << 20;

    private static final int ACKNOWLEDGED_BYTES = WINDOW_BYTES / 32;
    private static final int WRITE_BYTES = 1 << 16;

    /** What a message counts besides its content. */
    private static final int MESSAGE_BYTES = 256;

    /** On a slow link Akka's packets wait so long for others. TLS, TCP and the acknowledgement add 170 bytes to a heartbeat of 30. */
    private static final long GATHER_MILLIS = 300;

    /** @param done is told whether the message was written */
    private record Outgoing(LinkMessage message, Consumer<Boolean> done) {}

    private final Lifetime lifetime;
    private final LinkMeter meter;
    private final LongFunction<Signal.Acknowledgement> acknowledgement;
    private final BlockingQueue<Outgoing> unsent = new LinkedBlockingQueue<>(QUEUE);
    private final AtomicBoolean isFlushDue = new AtomicBoolean();
    private final AtomicBoolean isGathering = new AtomicBoolean();
    private final Deque<LinkMessage> unacknowledged = new ArrayDeque<>();

    /** Null during an outage. */
    private TcpConnection connection;

    private PacketCodec codec;
    private boolean isWriting;
    private long unacknowledgedBytes;
    private long acknowledged;
    private long received;

    /** The number of the next message on this connection. After an outage it may be less than {@link #received}. */
    private long arriving;

    private long receivedBytes;
    private boolean mustAcknowledge;
    private int ticksSinceWrite;
    private int ticksSinceAcknowledgement;

    /** @param acknowledgement makes that signal from the number of received messages */
    ControlStream(Lifetime lifetime, LinkMeter meter, LongFunction<Signal.Acknowledgement> acknowledgement) {
        this.lifetime = lifetime;
        this.meter = meter;
        this.acknowledgement = acknowledgement;
        lifetime.onEnd(this::dropUnsent);
    }

    /** Never waits. The message is lost if the queue is full. */
    void send(LinkMessage message, Consumer<Boolean> done) {
        if (size(message) - MESSAGE_BYTES > PacketCodec.CONTENT_MAX || !unsent.offer(new Outgoing(message, done))) {
            done.accept(false);
        } else if (lifetime.hasEnded()) {
            dropUnsent();
        } else if (meter.isVerySlow() && message instanceof Packet packet && packet.kind() == Packet.Kind.AKKA) {
            if (!isGathering.getAndSet(true)) {
                lifetime.after(GATHER_MILLIS, () -> flushFor(isGathering));
            }
        } else if (!isFlushDue.getAndSet(true)) {
            lifetime.execute(() -> flushFor(isFlushDue));
        }
    }

    private void flushFor(AtomicBoolean reason) {
        reason.set(false);
        flush();
    }

    private void dropUnsent() {
        for (Outgoing lost = unsent.poll(); lost != null; lost = unsent.poll()) {
            lost.done.accept(false);
        }
    }

    private static int size(LinkMessage message) {
        return MESSAGE_BYTES
                + (message instanceof Packet packet ? packet.content().length() : 0);
    }

    /** Begins with all messages that may have been lost. */
    void attach(TcpConnection next, PacketCodec itsCodec, long ends) {
        connection = next;
        codec = itsCodec;
        write(out -> {
            codec.write(new Signal.Start(acknowledged, ends), out);
            writeAcknowledgement(out);
            for (LinkMessage message : unacknowledged) {
                codec.write(message, out);
            }
        });
    }

    void detach() {
        connection = null;
    }

    /** Writes what is queued, and then a goodbye. */
    void sayGoodbye() {
        if (connection != null) {
            isWriting = false;
            flush();
            connection.write(out -> codec.write(new Signal.Goodbye(), out));
        }
    }

    void acknowledge() {
        mustAcknowledge = true;
        flush();
    }

    /** An idle stream sends a heartbeat. A busy one adds the acknowledgement to its next messages. */
    void tick() {
        ticksSinceAcknowledgement++;
        if (++ticksSinceWrite >= Presence.HEARTBEAT_TICKS) {
            acknowledge();
        }
    }

    private boolean mayWriteMessage() {
        return !unsent.isEmpty() && unacknowledgedBytes < WINDOW_BYTES;
    }

    private void flush() {
        if (connection == null || isWriting || !mustAcknowledge && !mayWriteMessage()) {
            return;
        }
        List<Outgoing> batch = new ArrayList<>();
        write(out -> {
            if (mustAcknowledge || ticksSinceAcknowledgement >= Presence.HEARTBEAT_TICKS) {
                writeAcknowledgement(out);
            }
            for (Outgoing next = poll(out); next != null; next = poll(out)) {
                batch.add(next);
                unacknowledged.add(next.message);
                unacknowledgedBytes += size(next.message);
                codec.write(next.message, out);
            }
        });
        batch.forEach(each -> each.done.accept(true));
    }

    /** The next message that fits into this write; null for none. */
    private Outgoing poll(DataOutputStream out) {
        return out.size() < WRITE_BYTES && mayWriteMessage() ? unsent.poll() : null;
    }

    private void writeAcknowledgement(DataOutputStream out) throws IOException {
        codec.write(acknowledgement.apply(received), out);
        mustAcknowledge = false;
        receivedBytes = 0;
        ticksSinceAcknowledgement = 0;
    }

    private void write(TcpConnection.Writer writer) {
        TcpConnection used = connection;
        isWriting = true;
        ticksSinceWrite = 0;
        meter.write(used, List.of(ByteBuffer.wrap(TcpConnection.bytesOf(writer))))
                .addListener(written -> lifetime.execute(() -> {
                    if (used == connection) {
                        isWriting = false;
                        flush();
                    }
                }));
    }

    void onStart(Signal.Start start) throws IOException {
        if (start.next() < 0 || start.next() > received) {
            throw new IOException("the link has lost messages");
        }
        arriving = start.next();
    }

    void onAcknowledgement(long messages) throws IOException {
        if (messages > acknowledged + unacknowledged.size()) {
            throw new IOException("an acknowledgement of messages that were not sent");
        }
        for (; acknowledged < messages; acknowledged++) {
            unacknowledgedBytes -= size(unacknowledged.remove());
        }
        if (!isGathering.get()) {
            flush();
        }
    }

    /** Counts a numbered message. Returns false if it has come before. */
    boolean isNew(LinkMessage message) {
        if (arriving++ < received) {
            return false;
        }
        received++;
        receivedBytes += size(message);
        if (receivedBytes >= ACKNOWLEDGED_BYTES) {
            acknowledge();
        }
        return true;
    }
}
