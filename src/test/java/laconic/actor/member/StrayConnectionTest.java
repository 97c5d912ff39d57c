package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.node.Report;
import laconic.node.server.Participations;
import laconic.objective.Problem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member without TLS survives connections from browsers, scanners and misconfigured members. */
class StrayConnectionTest {

    private static final int N = 3;
    private static final Problem PROBLEM = Programs.logistic(Programs.synthetic(), N);
    /** Connections that stay: a member ends in spite of them. */
    private static final List<Socket> OPEN = new ArrayList<>();

    private static Members members;

    @BeforeAll
    static void startMembers() throws Exception {
        members = new Members(StrayConnectionTest::assemble);
        // What is not ended could say more than a disk holds.
        members.server(ConfigFactory.parseString("akka.loglevel = OFF"));
        members.worker();
    }

    @AfterAll
    static void stopMembers() throws IOException {
        assertThat(members.stop()).containsOnly(0);
        for (Socket socket : OPEN) {
            socket.close();
        }
    }

    private static Program assemble(String text) {
        return Programs.program(N, false, new TreeMap<>(), Programs.mcm(PROBLEM, 5, 20, 10, Participations.full(N)));
    }

    private static Socket send(byte[] bytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), members.seedPort(0));
        socket.getOutputStream().write(bytes);
        return socket;
    }

    private static byte[] latin(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** What a member says first, and the head of a frame. */
    private static byte[] frame(int stream, int length, int version) {
        return ByteBuffer.allocate(10)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(latin("AKKA"))
                .put((byte) stream)
                .putInt(length)
                .put((byte) version)
                .array();
    }

    private static List<byte[]> noMember() {
        List<byte[]> sent = new ArrayList<>(List.of(
                latin("GET / HTTP/1.1\r\nHost: laconic\r\n\r\n"),
                latin("SSH-2.0-scanner\r\n"),
                HexFormat.of().parseHex("16030100f5010000f10303"),
                frame(0, 100, 0),
                frame(4, 100, 0),
                frame(2, 100, 1)));
        for (int length : List.of(Integer.MIN_VALUE, -6, -5, -4, -1, 0, 27, 1 << 22, 1 << 30, Integer.MAX_VALUE)) {
            for (int stream = 1; stream <= 3; stream++) {
                // Without the version: a length must be judged when it is there.
                sent.add(Arrays.copyOf(frame(stream, length, 0), 9));
            }
        }
        return sent;
    }

    @Test
    void connectionsThatAreNoneOfAMemberAreEnded() throws IOException {
        for (byte[] sent : noMember()) {
            try (Socket socket = send(sent)) {
                assertThat(RemoteEnd.firstByte(socket))
                        .as(HexFormat.of().formatHex(sent))
                        .isEqualTo(-1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void memberWorksOnWhateverConnectionsSend(long seed) throws Exception {
        Random random = new Random(seed);
        for (int k = 0; k < 100; k++) {
            byte[] sent = new byte[random.nextInt(2000)];
            random.nextBytes(sent);
            // Every other one begins as a member does, with a head of any length.
            byte[] head = frame(1 + random.nextInt(3), 28 + random.nextInt(200), 0);
            int prefixLength = random.nextBoolean() ? head.length : random.nextInt(head.length);
            System.arraycopy(head, 0, sent, 0, Math.min(prefixLength, sent.length));
            Socket socket = send(sent);
            if (random.nextBoolean()) {
                socket.close();
            } else {
                OPEN.add(socket);
            }
        }
        List<Report> reports = new ArrayList<>();
        Members.run(members.seed(), 1, "mcm", reports::add, notice -> {});
        assertThat(Programs.digest(reports))
                .isEqualTo(Programs.digest(Programs.inLoop(N, assemble("mcm").factory())));
    }
}
