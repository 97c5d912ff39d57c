package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import laconic.network.Garbage;
import org.junit.jupiter.api.Test;

class PacketCodecTest {

    private final PacketCodec sender = new PacketCodec();
    private final PacketCodec receiver = new PacketCodec();
    private final Random random = new Random(1);

    private static byte[] written(PacketCodec codec, LinkMessage message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        codec.write(message, new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static LinkMessage read(PacketCodec codec, byte[] bytes) throws IOException {
        return codec.read(Unpooled.wrappedBuffer(bytes).skipBytes(Math.min(bytes.length, PacketCodec.LENGTH_BYTES)));
    }

    private Packet packet(Packet.Kind kind, int length) {
        byte[] content = new byte[length];
        random.nextBytes(content);
        return new Packet(kind, "server-6f1b5b47c9537c13", "at-10-0-0-2-593bd222f769cfae:7 node", content);
    }

    /** Checks that the packet arrives, and returns its bytes on the link. */
    private int carry(Packet packet) throws IOException {
        byte[] bytes = written(sender, packet);
        Packet arrived = (Packet) read(receiver, bytes);
        assertThat(arrived).isEqualTo(new Packet(packet.kind(), packet.from(), packet.to(), arrived.content()));
        assertThat(arrived.content().toBytes()).isEqualTo(packet.content().toBytes());
        assertThat(Unpooled.wrappedBuffer(bytes).readUnsignedMedium())
                .isEqualTo(bytes.length - PacketCodec.LENGTH_BYTES);
        return bytes.length;
    }

    @Test
    void packetsOfAllLengthsArrive() throws IOException {
        for (int length : new int[] {0, 1, 1000, 1001, 32_767, 32_768, 32_769, PacketCodec.CONTENT_MAX}) {
            carry(packet(Packet.Kind.AKKA, length));
            carry(packet(Packet.Kind.FRAME, length));
        }
    }

    @Test
    void allSignalsArrive() throws IOException {
        List<Arrivals.Arrival> arrivals = List.of(new Arrivals.Arrival(7, -30, 2), new Arrivals.Arrival(90, -12, 5));
        for (Signal each : List.of(
                new Signal.Start(1, -2),
                new Signal.Acknowledgement(3, 4, 5, new Signal.Timing(-9, arrivals)),
                new Signal.Goodbye(),
                new Signal.Ping(),
                new Signal.Pong(),
                new Signal.FillerReceipt(6, 7))) {
            assertThat(read(receiver, written(sender, each))).isEqualTo(each);
        }
    }

    /** The server endpoint would relay them, and so end the link of their receiver. */
    @Test
    void aLongNameOrContentIsRefused() {
        for (Packet each : List.of(
                new Packet(Packet.Kind.AKKA, "a", "b".repeat(1200), new byte[1]),
                packet(Packet.Kind.AKKA, PacketCodec.CONTENT_MAX + 1))) {
            assertThatThrownBy(() -> read(new PacketCodec(), written(new PacketCodec(), each)))
                    .hasMessageContaining("of more than");
        }
    }

    @Test
    void headersAndRepeatedPacketsTakeFewBytesAlsoBetweenLongFrames() throws IOException {
        Packet heartbeat = packet(Packet.Kind.AKKA, 400);
        carry(heartbeat);
        for (int k = 0; k < 20; k++) {
            assertThat(carry(packet(Packet.Kind.FRAME, 3000))).isLessThan(3025);
        }

        assertThat(carry(heartbeat)).isLessThan(25);
    }

    @Test
    void damagedMessagesTakeLittleMemory() throws Exception {
        for (LinkMessage each :
                List.of(packet(Packet.Kind.FRAME, 1100), packet(Packet.Kind.AKKA, 50), new Signal.Start(1, 2))) {
            Garbage.feed(written(new PacketCodec(), each), bytes -> read(new PacketCodec(), bytes));
        }
    }

    @Test
    void theStatusesOfALargeMeetingAreDeflated() throws IOException {
        String status = "{\"round\": 912, \"step\": %s, \"pass\": [3, 4], \"restored\": null, \"missed\": false}";
        byte[] list = random.ints(64, 5000, 6000)
                .mapToObj(status::formatted)
                .toList()
                .toString()
                .getBytes(StandardCharsets.UTF_8);

        assertThat(carry(new Packet(Packet.Kind.FRAME, "a", "b", list))).isLessThan(list.length / 10);
    }
}
