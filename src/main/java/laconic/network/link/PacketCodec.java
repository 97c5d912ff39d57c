package laconic.network.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.stream.IntStream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;
import laconic.network.connection.Connection;
import laconic.network.socket.TcpConnection;

/**
 * The packets and signals on one end of a control connection. One thread may write while another reads.
 *
 * <p>Addresses, Akka's heartbeats and notes repeat, and would fill a slow link. So all messages of a direction go through one deflate stream.
 * A long frame has compressed numbers, so only its header is deflated. A long text is deflated whole: at a meeting
 * each worker gets the list of all workers' statuses.
 *
 * <pre>
 * message = its length in three bytes, a length in two bytes, the deflated beginning, the rest
 * packet  = kind, from, to, the content
 * signal  = the kind SIGNAL, the bytes of {@link SignalCodec}
 * </pre>
 */
final class PacketCodec {

    static final int LENGTH_BYTES = 3;
    static final int CONTENT_MAX = 2 << 20;
    static final int MESSAGE_MAX = CONTENT_MAX + (1 << 16);

    private static final int DEFLATED_FRAME_MAX = 1000;
    private static final int TEXT_SAMPLE = 32;
    private static final int DEFLATED_CONTENT_MAX = 1 << 15;

    private final ByteArrayOutputStream deflated = new ByteArrayOutputStream();
    private final DeflaterOutputStream deflater =
            new DeflaterOutputStream(deflated, new Deflater(Deflater.DEFAULT_COMPRESSION, true), true);
    private final Inflater inflater = new Inflater(true);
    private final byte[] inflated = new byte[2 * DEFLATED_CONTENT_MAX];

    void write(LinkMessage message, DataOutputStream out) throws IOException {
        byte[] content = message instanceof Packet packet ? packet.content().toBytes() : new byte[0];
        boolean isLongFrame = message instanceof Packet packet
                && packet.kind() == Packet.Kind.FRAME
                && content.length > DEFLATED_FRAME_MAX
                && !isText(content);
        int beginning = isLongFrame ? 0 : Math.min(content.length, DEFLATED_CONTENT_MAX);
        deflated.reset();
        deflater.write(TcpConnection.bytesOf(header -> writeHeader(message, header)));
        deflater.write(content, 0, beginning);
        deflater.flush();
        int length = Short.BYTES + deflated.size() + content.length - beginning;
        out.write(length >> Short.SIZE);
        out.writeShort(length);
        out.writeShort(deflated.size());
        deflated.writeTo(out);
        out.write(content, beginning, content.length - beginning);
    }

    private static void writeHeader(LinkMessage message, DataOutputStream out) throws IOException {
        switch (message) {
            case Packet packet -> packet.writeHeader(out);
            case Signal signal -> {
                out.write(Packet.Kind.SIGNAL.ordinal());
                SignalCodec.write(signal, out);
            }
        }
    }

    /** Judges by the bytes in the middle. A wrong answer only costs time or bytes. */
    private static boolean isText(byte[] content) {
        return IntStream.range(0, TEXT_SAMPLE).allMatch(k -> content[content.length / 2 + k] >= ' ');
    }

    /** @param message whole, and without its length */
    LinkMessage read(ByteBuf message) throws IOException {
        if (message.readableBytes() < Short.BYTES
                || message.getUnsignedShort(message.readerIndex()) > message.readableBytes() - Short.BYTES) {
            throw new IOException("a message ends within its deflated bytes");
        }
        ByteBuf beginning = inflate(ByteBufUtil.getBytes(message.readSlice(message.readUnsignedShort())));
        DataInputStream in = new DataInputStream(new ByteBufInputStream(beginning));
        Packet.Kind kind = Connection.readKind(in, Packet.Kind.values());
        if (kind == Packet.Kind.SIGNAL) {
            return SignalCodec.read(in);
        }
        String from = Packet.readName(in);
        String to = Packet.readName(in);
        int first = beginning.readableBytes();
        if (first + message.readableBytes() > CONTENT_MAX) {
            throw new IOException("a packet of more than " + CONTENT_MAX + " bytes");
        }
        byte[] content = new byte[first + message.readableBytes()];
        beginning.readBytes(content, 0, first);
        message.readBytes(content, first, content.length - first);
        return new Packet(kind, from, to, content);
    }

    private ByteBuf inflate(byte[] bytes) throws IOException {
        inflater.setInput(bytes);
        try {
            int length = inflater.inflate(inflated);
            if (length == inflated.length) {
                throw new IOException("a deflated packet is too long");
            }
            return Unpooled.wrappedBuffer(inflated, 0, length);
        } catch (DataFormatException e) {
            throw new IOException("a deflated packet is damaged", e);
        }
    }
}
