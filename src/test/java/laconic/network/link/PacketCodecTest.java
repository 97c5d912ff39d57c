package laconic.network.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import laconic.network.connection.Connection;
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

    private static DataInputStream stream(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    private void offer() throws IOException {
        sender.read(stream(written(receiver, new Signal.Offer())));
    }

    private Packet packet(Packet.Kind kind, int length) {
        byte[] content = new byte[length];
        random.nextBytes(content);
        return new Packet(kind, "server-6f1b5b47c9537c13", "at-10-0-0-2-593bd222f769cfae:7 node", content);
    }

    /** Checks that the packet arrives, and returns its bytes on the link. */
    private int carry(Packet packet) throws IOException {
        byte[] bytes = written(sender, packet);
        DataInputStream in = stream(bytes);
        Packet arrived = (Packet) receiver.read(in);
        assertThat(arrived).isEqualTo(new Packet(packet.kind(), packet.from(), packet.to(), arrived.content()));
        assertThat(arrived.content().toBytes()).isEqualTo(packet.content().toBytes());
        assertThat(in.available()).isZero();
        return bytes.length;
    }

    @Test
    void packetsOfAllLengthsArriveBeforeAndAfterTheOffer() throws IOException {
        for (int pass = 0; pass < 2; pass++) {
            for (int length : new int[] {0, 1, 1000, 1001, 32_767, 32_768, 32_769, 200_000}) {
                carry(packet(Packet.Kind.AKKA, length));
                carry(packet(Packet.Kind.FRAME, length));
            }
            offer();
        }
    }

    @Test
    void anEarlierReleaseGetsItsOwnFormat() throws IOException {
        sender.read(stream(new byte[9])); // its heartbeat

        assertThat(written(sender, new Packet(Packet.Kind.FRAME, "a", "b", new byte[] {9})))
                .containsExactly(2, 0, 1, 'a', 0, 1, 'b', 0, 0, 0, 1, 9);
    }

    @Test
    void signalsHaveTheBytesOfEarlierReleases() throws IOException {
        Map<Signal, String> contents = Map.of(
                new Signal.Heartbeat(), "",
                new Signal.Offer(), "01",
                new Signal.Ping(), "0000",
                new Signal.Pong(), "000000",
                new Signal.Loopback(new Connection.Ports(1, 2)), "0000000100000002",
                new Signal.FillerReceipt(1, 2, 3), "0000000100000000000000020000000000000003");
        for (var each : contents.entrySet()) {
            byte[] bytes = HexFormat.of()
                    .parseHex("0000000000%08x%s".formatted(each.getValue().length() / 2, each.getValue()));

            assertThat(written(sender, each.getKey())).isEqualTo(bytes);
            assertThat(receiver.read(stream(bytes))).isEqualTo(each.getKey());
        }
    }

    @Test
    void headersAndRepeatedPacketsTakeFewBytesAlsoBetweenLongFrames() throws IOException {
        offer();
        Packet heartbeat = packet(Packet.Kind.AKKA, 400);
        carry(heartbeat);
        for (int k = 0; k < 20; k++) {
            assertThat(carry(packet(Packet.Kind.FRAME, 3000))).isLessThan(3025);
        }

        assertThat(carry(heartbeat)).isLessThan(25);
    }

    @Test
    void aCutOrDamagedPacketEndsTheLink() throws IOException {
        offer();
        byte[] bytes = written(sender, packet(Packet.Kind.FRAME, 1100));
        for (byte[] bad : new byte[][] {Arrays.copyOf(bytes, 20), Arrays.copyOf(bytes, 900), {-1, 0, 1, -1}}) {
            assertThatThrownBy(() -> new PacketCodec().read(stream(bad))).isInstanceOf(IOException.class);
        }
    }

    @Test
    void theStatusesOfALargeMeetingAreDeflated() throws IOException {
        offer();
        String status = "{\"round\": 912, \"step\": %s, \"pass\": [3, 4], \"restored\": null, \"missed\": false}";
        byte[] list = random.ints(64, 5000, 6000)
                .mapToObj(status::formatted)
                .toList()
                .toString()
                .getBytes(StandardCharsets.UTF_8);

        assertThat(carry(new Packet(Packet.Kind.FRAME, "a", "b", list))).isLessThan(list.length / 10);
    }
}
