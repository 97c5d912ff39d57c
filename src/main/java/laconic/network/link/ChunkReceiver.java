package laconic.network.link;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import laconic.network.connection.Connection;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.CompositeBufferReader;
import laconic.network.socket.Lifetime;

/**
 * Puts a link's {@link Chunk}s in order, and reads the large packets from them. While a packet waits for a busy receiver, no further chunk is
 * acknowledged, which stops the sender. All methods run on the link's event loop.
 */
final class ChunkReceiver {

    private static final int FRAME_BYTES_MAX = 1 << 30;

    private record Header(Packet.Kind kind, String from, String to) {}

    private final BiConsumer<Packet, Runnable> receiver;
    private final Runnable acknowledge;
    private final WaitingFrames waiting;
    private final CompositeBufferReader frames = new CompositeBufferReader(FRAME_BYTES_MAX);
    private final Map<Long, ByteBuffer> arrived = new HashMap<>();

    private long wanted;
    private long acknowledged;

    /** Of the packet that is arriving; null between two packets. */
    private Header header;

    /** A whole packet that has no room at the receiver yet; else null. */
    private Packet complete;

    /** @param receiver as {@link Link.Receiver} */
    ChunkReceiver(Lifetime lifetime, LinkBudget budget, BiConsumer<Packet, Runnable> receiver, Runnable acknowledge) {
        this.receiver = receiver;
        this.acknowledge = acknowledge;
        waiting = new WaitingFrames(budget, () -> lifetime.execute(this::advance));
    }

    /** The number of chunks that have been read, for an acknowledgement. */
    long takeCount() {
        acknowledged = wanted;
        return wanted;
    }

    /** After an outage a chunk may come twice. */
    void onChunk(Chunk chunk) throws IOException {
        if (chunk.number() >= wanted + Chunk.WINDOW) {
            throw new IOException("a chunk is beyond the window");
        }
        if (chunk.number() >= wanted && arrived.putIfAbsent(chunk.number(), chunk.bytes()) == null) {
            advance();
        }
    }

    private void advance() throws IOException {
        while (hasDelivered() && arrived.containsKey(wanted)) {
            read(arrived.remove(wanted++));
        }
        if (wanted - acknowledged >= Chunk.ACKNOWLEDGED) {
            acknowledge.run();
        }
    }

    private boolean hasDelivered() {
        Runnable taken = complete == null ? null : waiting.admit(complete.content());
        if (taken != null) {
            Packet packet = complete;
            complete = null;
            receiver.accept(packet, taken);
        }
        return complete == null;
    }

    private void read(ByteBuffer bytes) throws IOException {
        if (header == null) {
            header = readHeader(bytes);
        }
        CompositeBuffer content = frames.read(bytes);
        if (content != null) {
            complete = new Packet(header.kind, header.from, header.to, content);
            header = null;
        }
        if (bytes.hasRemaining()) {
            throw new IOException("a chunk has bytes behind its packet");
        }
    }

    private static Header readHeader(ByteBuffer bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.array()));
        Header header =
                new Header(Connection.readKind(in, Packet.Kind.values()), Packet.readName(in), Packet.readName(in));
        if (header.kind != Packet.Kind.FRAME && header.kind != Packet.Kind.FILLER) {
            throw new IOException("a large packet of the kind " + header.kind);
        }
        bytes.position(bytes.limit() - in.available());
        return header;
    }
}
