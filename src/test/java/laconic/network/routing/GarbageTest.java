package laconic.network.routing;

import static laconic.network.routing.Inbox.TIMEOUT;
import static laconic.network.routing.Inbox.random;
import static laconic.network.routing.Inbox.send;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import laconic.Ports;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.job.election.ElectionMessage;
import laconic.network.Garbage;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.election.ElectionLinks;
import laconic.network.election.ElectionNetwork;
import laconic.network.link.Link;
import laconic.network.link.LinkBytes;
import laconic.network.socket.Failures;
import laconic.network.socket.ProxySettings;
import laconic.node.DismissalCause;
import laconic.process.Timeouts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends damaged bytes to each stage of a real port, before and after the secret. A sound link beside them must go on. */
@Timeout(300)
class GarbageTest {

    private static final int SEEDS = Garbage.SEEDS / 25;

    private final SharedInvitation invitation;
    private final ElectionNetwork machine;
    private final ServerEndpoint first;
    private final WorkerEndpoint worker;
    private final TlsIdentity identity = TlsIdentity.create();
    private final int port = Ports.reserve();
    private final String address = "127.0.0.1:" + port;
    private final Dialer dialer;
    private final Link sound;
    private final Inbox inbox;

    GarbageTest() throws Exception {
        invitation = new SharedInvitation(List.of(address), "0123456789abcdef".repeat(2), "");
        Token token = invitation.token();
        machine = new ElectionNetwork(
                token, Optional.of(invitation.identity()), port, "north", new Voter(), notice -> {});
        machine.start();
        machine.serveCalls((call, in, out) -> out.write(1));
        first = machine.openServer("");
        worker = WorkerEndpoint.open(token, null, TIMEOUT, notice -> {});
        dialer = new Access(identity, token, new ProxySettings(Map.of())).dialer(token.serverName());
        sound = first.links().get(worker.name());
        inbox = Inbox.of(first);
    }

    @AfterEach
    void theSoundLinkGoesOn() throws InterruptedException {
        inbox.arrived.clear();
        send(worker, first, random(100_000));
        assertThat(inbox.next().bytes()).hasSize(100_000);
        assertThat(first.links().get(worker.name())).isSameAs(sound);
        assertThat(sound.isInterrupted()).isFalse();
        worker.close();
        first.cutOff();
        machine.close();
    }

    /** Cut bytes close nothing, so this end stops sending. The other end must then close, too. */
    private static void sendAndAwaitClosing(Socket plain, Socket secured, byte[] bytes) throws IOException {
        plain.setSoTimeout(Timeouts.millis(TIMEOUT));
        try (plain) {
            secured.getOutputStream().write(bytes);
            plain.shutdownOutput();
            plain.getInputStream().readAllBytes();
        } catch (SocketException e) {
            assertThat(e).hasMessageFindingMatch("reset|Broken pipe|not connected");
        }
    }

    private void sendEncrypted(byte[] bytes) throws IOException {
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
        SSLSocket secured =
                (SSLSocket) dialer.context().getSocketFactory().createSocket(plain, "127.0.0.1", port, false);
        secured.startHandshake();
        sendAndAwaitClosing(plain, secured, bytes);
    }

    @Test
    void beforeTls() throws IOException {
        SSLEngine engine = dialer.context().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(1 << 15);
        engine.wrap(ByteBuffer.allocate(0), hello);
        for (int seed = 0; seed < 4 * SEEDS; seed++) {
            Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
            sendAndAwaitClosing(plain, plain, Garbage.of(Arrays.copyOf(hello.array(), hello.position()), seed));
        }
    }

    @Test
    void inTheGreeting() throws IOException {
        byte[] hello = HexFormat.of().parseHex("4c737404" + "00".repeat(16) + "000161" + "00".repeat(11) + "00016200");
        for (int seed = 0; seed < SEEDS; seed++) {
            sendEncrypted(Garbage.of(hello, seed));
        }
    }

    private Connection open(Hello hello) throws IOException {
        return Failures.await(dialer.open(address, () -> hello, (connection, welcome) -> {
            connection.tcp().read(bytes -> bytes.skipBytes(bytes.readableBytes()));
            return connection;
        }));
    }

    /** The ones behind the damaged bytes complete any message, and are then refused as a length. */
    private static void assertClosedBy(byte[] bytes, Connection connection) {
        byte[] ones = new byte[(4 << 20) + 8];
        Arrays.fill(ones, (byte) -1);
        connection.tcp().write(List.of(ByteBuffer.wrap(bytes), ByteBuffer.wrap(ones)));
        assertThat(connection.tcp().closed()).succeedsWithin(TIMEOUT);
    }

    @Test
    void onAControlConnection() throws IOException {
        byte[] bytes = LinkBytes.control(first.name() + ":8 node");
        for (int seed = 0; seed < SEEDS; seed++) {
            assertClosedBy(Garbage.of(bytes, seed), open(dialer.hello("", Hello.Purpose.CONTROL, seed, 0)));
        }
    }

    @Test
    void onABulkConnection() throws IOException {
        byte[] bytes = LinkBytes.bulk(first.name() + ":8 node");
        for (int seed = 0; seed < SEEDS; seed++) {
            Connection control = open(dialer.hello("", Hello.Purpose.CONTROL, seed, 0));
            assertClosedBy(Garbage.of(bytes, seed), open(dialer.hello("", Hello.Purpose.BULK, seed, 0)));
            assertThat(control.tcp().closed()).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void onAnElectionsConnection() throws IOException {
        byte[] message = Records.encode(ElectionMessage.class, new ElectionMessage.VoteRequest(7));
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES + message.length)
                .putInt(message.length)
                .put(message)
                .array();
        Hello hello = new Hello.Election(invitation.token().pass(), "south", 0, address, 0);
        for (int seed = 0; seed < SEEDS; seed++) {
            assertClosedBy(Garbage.of(bytes, seed), open(hello));
        }
    }

    @Test
    void anElectionsMessage() throws Exception {
        byte[] message = Records.encode(
                ElectionMessage.class, new ElectionMessage.Dismissal(3, 2, "over", DismissalCause.values()[0]));
        Garbage.feed(message, bytes -> Records.decode(ElectionMessage.class, bytes));
    }

    private static final class Voter implements ElectionLinks.Receiver {
        @Override
        public void onRequest(String from, byte[] request) {}

        @Override
        public void onAnswer(String from, byte[] answer) throws DecodeException {
            Records.decode(ElectionMessage.class, answer);
        }

        @Override
        public void onPlace(int place) {}

        @Override
        public void onPlaceLost() {}

        @Override
        public void onDisconnected(int place) {}

        @Override
        public void onRefused(String sentence) {}

        @Override
        public void onExcluded(String sentence) {}

        @Override
        public void onFailure(String sentence) {}
    }
}
