package laconic.network.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import laconic.network.connection.Connection;

/**
 * A numbered piece of a link's large packets. A packet begins with a new chunk, which has the packet's whole header.
 *
 * <pre>
 * chunk = its length in two bytes, its number in eight, its content
 * </pre>
 *
 * @param bytes at the sender all of these; at the receiver only the content
 */
record Chunk(long number, ByteBuffer bytes) {

    static final int LENGTH_BYTES = Short.BYTES;
    static final int HEADER = LENGTH_BYTES + Long.BYTES;

    /** With its header, such a chunk fills one TLS record. */
    static final int CONTENT_MAX = Connection.RECORD - HEADER;

    /** A smaller chunk would not fill two TCP packets. */
    static final int CONTENT_MIN = 2800;

    /** The most chunks that may be under way, or wait at the receiver. */
    static final int WINDOW = 2048;

    /** The receiver acknowledges after so many chunks. Every window has room for twice as many. */
    static final int ACKNOWLEDGED = 16;

    /** Keeps an idle connection open. The receiver ignores it. */
    static final Chunk HEARTBEAT = of(-1, ByteBuffer.allocate(HEADER).position(HEADER));

    /** @param filled has room for the header, and then the content up to its position */
    static Chunk of(long number, ByteBuffer filled) {
        filled.putShort(0, (short) (filled.position() - LENGTH_BYTES)).putLong(LENGTH_BYTES, number);
        return new Chunk(number, filled.flip());
    }

    /** @param message whole, and without its length */
    static Chunk read(ByteBuf message) throws IOException {
        if (message.readableBytes() < Long.BYTES) {
            throw new IOException("a chunk has no number");
        }
        return new Chunk(message.readLong(), ByteBuffer.wrap(ByteBufUtil.getBytes(message)));
    }

    static int window(LinkBudget budget) {
        return Math.max(2 * ACKNOWLEDGED, budget.partOf(WINDOW));
    }
}
