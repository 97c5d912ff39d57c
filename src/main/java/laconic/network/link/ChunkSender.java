package laconic.network.link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import laconic.network.connection.Connection;
import laconic.network.socket.Lifetime;
import laconic.network.socket.TcpConnection;

/**
 * Sends a link's {@link Chunk}s over its bulk connections, and keeps each chunk until it is acknowledged. A lost TCP packet halves the rate of
 * one connection only, so several fill a long, lossy link. The chunks go to the connections in turn, and skip one whose buffer is full.
 *
 * <p>On a link without losses one connection is better. Several would overflow the router's buffer at the start of each message.
 *
 * <p>All methods run on the link's event loop, unless they say otherwise.
 */
final class ChunkSender {

    /** A single connection takes so many chunks at once. A turn of the event loop costs more than encrypting a chunk. */
    private static final int BATCH = 8;

    /** Several connections leave so many unsent bytes to the kernel, together. A connection that has lost a packet then holds up few chunks. */
    private static final int KERNEL_BYTES = 1 << 19;

    /**
     * On a very slow link TCP would queue many seconds of a model in a router, and Akka's heartbeats behind them. So a ping follows each chunk
     * on the control connection, and at most so many pings are unanswered.
     */
    private static final int PINGS_MAX = 2;

    /** Covers a packet's header and its parts' lengths, which would else take a further chunk. */
    private static final int PACKET_OVERHEAD = 512;

    private final Lifetime lifetime;
    private final LinkBudget budget;
    private final LinkMeter meter;
    private final Runnable ping;
    private final IntConsumer carried;
    private final ChunkEncoder encoder;
    private final List<TcpConnection> connections = new ArrayList<>();
    private final Deque<TcpConnection> ready = new ArrayDeque<>();
    private final Deque<Chunk> unsent = new ArrayDeque<>();
    private final Deque<Chunk> unacknowledged = new ArrayDeque<>();

    private int connectionsMax = 1;
    private boolean isEncoding;
    private long encoded;

    /** The number of the first chunk for which the receiver has no room. */
    private long limit;

    private int pings;

    /** @param carried is told the bytes that have left */
    ChunkSender(Lifetime lifetime, LinkBudget budget, LinkMeter meter, Runnable ping, IntConsumer carried) {
        this.lifetime = lifetime;
        this.budget = budget;
        this.meter = meter;
        this.ping = ping;
        this.carried = carried;
        encoder = new ChunkEncoder(lifetime);
    }

    /** On any thread. See {@link ChunkEncoder#add}. */
    void send(Packet packet, Consumer<Boolean> done) {
        encoder.add(packet, done);
        lifetime.execute(this::advance);
    }

    void add(TcpConnection connection) {
        connections.add(connection);
        ready.add(connection);
        onConnectionsChanged();
    }

    /** The next connections begin with all chunks that may have been lost. */
    void detachAll() {
        connections.clear();
        ready.clear();
        while (!unacknowledged.isEmpty()) {
            unsent.addFirst(unacknowledged.removeLast());
        }
    }

    private int inUse() {
        return Math.max(1, Math.min(connectionsMax, connections.size()));
    }

    private void onConnectionsChanged() {
        long kernelBytes = inUse() == 1 ? 0 : Math.max(Connection.RECORD, KERNEL_BYTES / inUse());
        connections.forEach(each -> each.limitKernelQueue(kernelBytes));
        advance();
    }

    void onAcknowledgement(long chunks, long room) throws IOException {
        if (chunks > encoded) {
            throw new IOException("an acknowledgement of chunks that were not sent");
        }
        for (Deque<Chunk> kept : List.of(unacknowledged, unsent)) {
            while (!kept.isEmpty() && kept.peek().number() < chunks) {
                kept.remove();
            }
        }
        limit = Math.max(limit, chunks + Math.min(room, Chunk.window(budget)));
        if (connectionsMax == meter.connections()) {
            advance();
        } else {
            connectionsMax = meter.connections();
            onConnectionsChanged();
        }
    }

    void onPong() {
        pings--;
        advance();
    }

    private boolean maySendChunk() {
        return !unsent.isEmpty() && unsent.peek().number() < limit && pings < PINGS_MAX;
    }

    private void advance() {
        for (Iterator<TcpConnection> each = ready.iterator(); each.hasNext() && maySendChunk(); ) {
            TcpConnection connection = each.next();
            if (connections.indexOf(connection) < connectionsMax) {
                each.remove();
                write(connection);
            }
        }
        boolean isSlow = meter.isVerySlow();
        int ahead = isSlow ? 1 : Math.max(BATCH, inUse());
        if (!isEncoding && unsent.size() <= (isSlow ? 0 : ahead) && !connections.isEmpty() && encoder.hasMore()) {
            isEncoding = true;
            int parts = inUse();
            encoder.encode(ahead, length -> chunkBytes(length, parts), this::onEncoded);
        }
    }

    /** A packet goes to all connections in equal parts. With full chunks, several packets would travel side by side, and the first would be late. */
    private int chunkBytes(int packetLength, int parts) {
        int equalPart = (packetLength + PACKET_OVERHEAD) / parts + 1;
        return meter.isVerySlow() ? Chunk.CONTENT_MIN : Math.clamp(equalPart, Chunk.CONTENT_MIN, Chunk.CONTENT_MAX);
    }

    private void onEncoded(List<Chunk> chunks) {
        isEncoding = false;
        encoded += chunks.size();
        unsent.addAll(chunks);
        advance();
    }

    private void write(TcpConnection connection) {
        List<ByteBuffer> batch = new ArrayList<>();
        boolean isPaced = meter.isVerySlow();
        while (batch.size() < (inUse() == 1 && !isPaced ? BATCH : 1) && maySendChunk()) {
            unacknowledged.add(unsent.peek());
            batch.add(unsent.remove().bytes());
        }
        pings += isPaced ? 1 : 0;
        meter.write(connection, batch)
                .addListener(written -> lifetime.execute(() -> onWritten(connection, batch, isPaced)));
    }

    private void onWritten(TcpConnection connection, List<ByteBuffer> batch, boolean isPaced) {
        if (isPaced) {
            ping.run();
        }
        if (connections.contains(connection)) {
            carried.accept(batch.stream().mapToInt(ByteBuffer::remaining).sum());
            ready.add(connection);
            advance();
        }
    }
}
