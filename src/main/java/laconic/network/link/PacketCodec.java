package laconic.network.link;

import java.io.ByteArrayInputStream;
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

/**
 * The packets and signals on one end of a control connection. One thread may write while another reads.
 *
 * <p>Addresses, Akka's heartbeats and notes repeat, and would fill a slow link. So all packets of a direction go through one deflate stream.
 * A long frame has compressed numbers, so only its header is deflated. A long text is deflated whole: at a meeting
 * each worker gets the list of all workers' statuses.
 *
 * <pre>
 * plain    = kind, from, to, the content's length, the content
 * deflated = DEFLATED, a length in two bytes, the deflated beginning of a plain packet, the rest of its content
 * </pre>
 */
final class PacketCodec {

    private static final int DEFLATED = 0xff;
    private static final int CONTENT_MAX = 2 << 20;
    private static final int DEFLATED_FRAME_MAX = 1000;
    private static final int TEXT_SAMPLE = 32;
    private static final int DEFLATED_CONTENT_MAX = 1 << 15;

    private final ByteArrayOutputStream deflated = new ByteArrayOutputStream();
    private final DeflaterOutputStream deflater =
            new DeflaterOutputStream(deflated, new Deflater(Deflater.DEFAULT_COMPRESSION, true), true);
    private final Inflater inflater = new Inflater(true);
    private final byte[] inflated = new byte[2 * DEFLATED_CONTENT_MAX];
    private volatile boolean deflates;

    /** Whether a {@link Signal.Offer} has come. False for an earlier release, which gets plain packets. */
    boolean hasOffer() {
        return deflates;
    }

    void write(LinkMessage message, DataOutputStream out) throws IOException {
        Packet packet = message instanceof Signal signal
                ? new Packet(Packet.Kind.SIGNAL, "", "", SignalCodec.encode(signal))
                : (Packet) message;
        byte[] content = packet.content().toBytes();
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        DataOutputStream fields = new DataOutputStream(header);
        packet.writeHeader(fields);
        fields.writeInt(content.length);
        int written = 0;
        if (deflates && header.size() < DEFLATED_CONTENT_MAX / 2) {
            boolean isLongFrame =
                    packet.kind() == Packet.Kind.FRAME && content.length > DEFLATED_FRAME_MAX && !isText(content);
            written = isLongFrame ? 0 : Math.min(content.length, DEFLATED_CONTENT_MAX);
            deflated.reset();
            header.writeTo(deflater);
            deflater.write(content, 0, written);
            deflater.flush();
            out.write(DEFLATED);
            out.writeShort(deflated.size());
            deflated.writeTo(out);
        } else {
            header.writeTo(out);
        }
        out.write(content, written, content.length - written);
    }

    /** Judges by the bytes in the middle. A wrong answer only costs time or bytes. */
    private static boolean isText(byte[] content) {
        return IntStream.range(0, TEXT_SAMPLE).allMatch(k -> content[content.length / 2 + k] >= ' ');
    }

    /** @param in must support {@code mark} */
    LinkMessage read(DataInputStream in) throws IOException {
        DataInputStream beginning = beginning(in);
        Packet.Kind kind = Connection.readKind(beginning, Packet.Kind.values());
        String from = beginning.readUTF();
        String to = beginning.readUTF();
        byte[] content = new byte[Connection.readLength(beginning, CONTENT_MAX)];
        int read = beginning.readNBytes(content, 0, content.length);
        in.readFully(content, read, content.length - read);
        if (kind != Packet.Kind.SIGNAL) {
            return new Packet(kind, from, to, content);
        }
        Signal signal = SignalCodec.decode(content);
        if (signal instanceof Signal.Offer) {
            deflates = true;
        }
        return signal;
    }

    private DataInputStream beginning(DataInputStream in) throws IOException {
        in.mark(1);
        if (in.readUnsignedByte() != DEFLATED) {
            in.reset();
            return in;
        }
        byte[] bytes = new byte[in.readUnsignedShort()];
        in.readFully(bytes);
        inflater.setInput(bytes);
        try {
            int length = inflater.inflate(inflated);
            if (length == inflated.length) {
                throw new IOException("a deflated packet is too long");
            }
            return new DataInputStream(new ByteArrayInputStream(inflated, 0, length));
        } catch (DataFormatException e) {
            throw new IOException("a deflated packet is damaged", e);
        }
    }
}
