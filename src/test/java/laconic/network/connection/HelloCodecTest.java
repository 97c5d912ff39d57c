package laconic.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import laconic.network.Garbage;
import laconic.network.Release;
import laconic.network.auth.Pass;
import laconic.network.connection.Hello.Purpose;
import laconic.network.socket.TcpConnection;
import org.junit.jupiter.api.Test;

class HelloCodecTest {

    private static final String SECRET = "00112233445566778899aabbccddeeff";
    private static final Pass PASS = new Pass(Pass.Kind.OWN, "m", HexFormat.of().parseHex(SECRET));

    @Test
    void greetingsHaveTheirDocumentedBytes() throws IOException {
        assertBytes(new Hello.Link(PASS, Purpose.BULK, "a", 7, 9, null), "000161 01 0000000000000007 0009 00");
        assertBytes(new Hello.Election(PASS, "a", 7, "b", 2), "000161 03 0000000000000007 0000 01 000162 02");
        assertBytes(
                new Hello.Call(PASS, Purpose.STOP, new Hello.Route("b", -1)),
                "0000 05 0000000000000000 0000 01 000162 ff");
    }

    @Test
    void theGreetingOfAnotherReleaseIsRecognizedByItsFirstBytes() throws IOException {
        for (int other : new int[] {Release.NUMBER - 1, Release.NUMBER + 1}) {
            assertThat(read(new byte[] {'L', 's', 't', (byte) other})).isEmpty();
        }
    }

    @Test
    void damagedGreetingsTakeLittleMemory() throws Exception {
        Hello hello = new Hello.Election(PASS, "north", 7, "a:1,b:2", 1);
        Garbage.feed(TcpConnection.bytesOf(out -> HelloCodec.write(hello, out)), HelloCodecTest::read);
    }

    private static Optional<Hello> read(byte[] bytes) throws IOException {
        return HelloCodec.read(new DataInputStream(new ByteArrayInputStream(bytes)));
    }

    private static void assertBytes(Hello hello, String fields) throws IOException {
        byte[] expected = HexFormat.of()
                .parseHex("4c7374%02x".formatted(Release.NUMBER) + SECRET + "0100016d" + fields.replace(" ", ""));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        HelloCodec.write(hello, new DataOutputStream(written));

        assertThat(written.toByteArray()).isEqualTo(expected);
        assertThat(read(expected).orElseThrow()).usingRecursiveComparison().isEqualTo(hello);
    }
}
