package laconic.network.link;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.CompositeBufferWriter;
import laconic.network.socket.TcpConnection;

/** Sound bytes of a link's connections, which the tests of decoders damage. */
public final class LinkBytes {

    private LinkBytes() {}

    public static byte[] control(String to) {
        PacketCodec codec = new PacketCodec();
        return TcpConnection.bytesOf(out -> {
            codec.write(new Signal.Start(0, 1), out);
            Signal.Timing timing = new Signal.Timing(5, List.of(new Arrivals.Arrival(1, 4, 0)));
            codec.write(new Signal.Acknowledgement(0, 0, 32, timing), out);
            codec.write(new Packet(Packet.Kind.FRAME, "a", to, new byte[1100]), out);
            codec.write(new Signal.FillerReceipt(1, 2), out);
        });
    }

    /** One chunk with a whole frame. */
    public static byte[] bulk(String to) {
        Packet packet = new Packet(Packet.Kind.FRAME, "a", to, CompositeBuffer.of(List.of(new byte[9], new byte[20])));
        ByteBuffer chunk = ByteBuffer.allocate(Chunk.CONTENT_MIN).position(Chunk.HEADER);
        chunk.put(TcpConnection.bytesOf(packet::writeHeader));
        new CompositeBufferWriter().pieces(packet.content(), () -> null).forEachRemaining(chunk::put);
        return Arrays.copyOf(chunk.array(), Chunk.of(0, chunk).bytes().limit());
    }
}
