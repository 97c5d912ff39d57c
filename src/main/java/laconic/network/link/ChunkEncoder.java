package laconic.network.link;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import laconic.network.frame.CompositeBufferWriter;
import laconic.network.socket.EventLoops;
import laconic.network.socket.Lifetime;
import laconic.network.socket.TcpConnection;

/**
 * Queues a link's large packets, and cuts them into {@link Chunk}s on a thread beside the event loop. A packet's numbers are encoded only then.
 * So encoding overlaps with TLS and sending, and no packet is copied whole.
 */
final class ChunkEncoder {

    private static final int QUEUE = 1 << 10;

    /** @param done is told whether the whole packet was encoded */
    private record Outgoing(Packet packet, Consumer<Boolean> done) {}

    private final Lifetime lifetime;
    private final Executor thread = EventLoops.nextEncoder();
    private final BlockingQueue<Outgoing> queue = new LinkedBlockingQueue<>(QUEUE);
    private final CompositeBufferWriter frames = new CompositeBufferWriter();

    /** The packet that is being cut; null between two packets. */
    private volatile Outgoing current;

    private Iterator<ByteBuffer> pieces;
    private ByteBuffer piece;
    private int chunkBytes;
    private long number;

    ChunkEncoder(Lifetime lifetime) {
        this.lifetime = lifetime;
        lifetime.onEnd(() -> thread.execute(this::dropAll));
    }

    /** Never waits. The packet is lost if the queue is full. */
    void add(Packet packet, Consumer<Boolean> done) {
        if (!queue.offer(new Outgoing(packet, done))) {
            done.accept(false);
        } else if (lifetime.hasEnded()) {
            thread.execute(this::dropAll);
        }
    }

    private void dropAll() {
        if (current != null) {
            current.done.accept(false);
            current = null;
        }
        for (Outgoing lost = queue.poll(); lost != null; lost = queue.poll()) {
            lost.done.accept(false);
        }
    }

    /** Reliable only while no call of {@link #encode} is under way. */
    boolean hasMore() {
        return current != null || !queue.isEmpty();
    }

    /**
     * Makes up to so many chunks, and hands them over on the link's event loop.
     *
     * @param chunkSize gives the bytes of a packet's chunks, from the packet's length
     */
    void encode(int count, IntUnaryOperator chunkSize, Consumer<List<Chunk>> encoded) {
        thread.execute(() -> lifetime.run(() -> {
            List<Chunk> chunks = new ArrayList<>();
            while (chunks.size() < count && hasMore()) {
                if (current == null) {
                    begin(queue.remove(), chunkSize);
                }
                chunks.add(nextChunk());
            }
            lifetime.execute(() -> encoded.accept(chunks));
        }));
    }

    private void begin(Outgoing next, IntUnaryOperator chunkSize) {
        current = next;
        chunkBytes = chunkSize.applyAsInt(next.packet.content().length());
        piece = ByteBuffer.wrap(TcpConnection.bytesOf(next.packet::writeHeader));
        pieces = frames.pieces(next.packet.content(), () -> {
            Outgoing after = queue.peek();
            return after == null ? null : after.packet.content();
        });
    }

    private ByteBuffer fill(ByteBuffer chunk) {
        while (chunk.hasRemaining() && (piece.hasRemaining() || pieces.hasNext())) {
            piece = piece.hasRemaining() ? piece : pieces.next();
            int count = Math.min(chunk.remaining(), piece.remaining());
            chunk.put(piece.slice().limit(count));
            piece.position(piece.position() + count);
        }
        return chunk;
    }

    private Chunk nextChunk() {
        Chunk chunk = Chunk.of(
                number++, fill(ByteBuffer.allocate(Chunk.HEADER + chunkBytes).position(Chunk.HEADER)));
        if (!piece.hasRemaining() && !pieces.hasNext()) {
            Outgoing finished = current;
            current = null;
            pieces = null;
            finished.done.accept(true);
        }
        return chunk;
    }
}
