package laconic.network.routing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static laconic.network.routing.Inbox.TIMEOUT;
import static laconic.network.routing.Inbox.random;
import static laconic.network.routing.Inbox.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import laconic.network.ClusterException;
import laconic.network.auth.Invitation;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Dialer;
import laconic.network.frame.CompositeBuffer;
import laconic.network.link.Link;
import laconic.network.link.Packet;
import laconic.network.link.WaitingFrames;
import laconic.network.routing.Inbox.Arrived;
import laconic.network.socket.Failures;
import laconic.network.socket.Port;
import laconic.network.socket.ProxySettings;
import laconic.node.event.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests endpoints on the loopback. The first one is behind a {@link Relay}. */
class EndpointTest {

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<String> notices = new CopyOnWriteArrayList<>();
    private final Invitation invitation = Invitation.create();
    private Relay relay;
    private ServerEndpoint first;

    @BeforeEach
    void invite() throws Exception {
        relay = opened(new Relay());
        first = first(invitation);
    }

    @AfterEach
    void closeAll() throws Exception {
        relay.close();
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T opened(T each) {
        open.push(each);
        return each;
    }

    private ServerEndpoint first(Invitation of) throws ClusterException {
        ServerEndpoint endpoint = new ServerEndpoint(of, 0, "the terms");
        open.addLast(endpoint);
        relay.leadTo(endpoint.port());
        return endpoint;
    }

    private Token token() {
        return invitation.token(relay.address());
    }

    private WorkerEndpoint join(Token token, Integer port) throws Exception {
        return opened(WorkerEndpoint.open(token, port, TIMEOUT, notices::add));
    }

    private WorkerEndpoint join() throws Exception {
        WorkerEndpoint endpoint = join(token(), null);
        await().atMost(TIMEOUT).until(() -> endpoint.isConnected(endpoint.server()));
        return endpoint;
    }

    private void assertRefused(Token token, String sentence) {
        assertThatThrownBy(() -> join(token, null))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.exitCode()).isEqualTo(2))
                .hasMessageContaining(sentence)
                .hasMessageNotContaining(token.text());
    }

    @Test
    void everyChangedCharacterOfATokenIsFound() throws ClusterException {
        String text = token().text();
        assertThat(Token.parse(text + "\n").address()).isEqualTo(relay.address());
        for (int at = 0; at < text.length(); at++) {
            String changed = text.substring(0, at) + (text.charAt(at) == 'A' ? 'B' : 'A') + text.substring(at + 1);
            String cut = text.substring(0, at);
            assertThatThrownBy(() -> Token.parse(changed)).hasMessageStartingWith("the token is damaged");
            assertThatThrownBy(() -> Token.parse(cut)).hasMessageStartingWith("the token is damaged");
        }
    }

    @Test
    void aShortPartitionHoldsFramesBackAndLosesNone() throws Exception {
        WorkerEndpoint endpoint = join();
        Inbox inbox = Inbox.of(endpoint);
        Fault cut = new Fault(Fault.Kind.PARTITION, List.of(1), 0, 400_000_000);
        long began = System.nanoTime();

        assertThat(first.inject(endpoint.name(), cut)).isTrue();
        await().atMost(TIMEOUT).until(() -> !notices.isEmpty());
        send(first, endpoint, random(10));

        assertThat(inbox.next().bytes()).isEqualTo(random(10));
        assertThat(System.nanoTime() - began).isGreaterThan(cut.backNanos());
        assertThat(notices).anyMatch(each -> each.endsWith("a partition of worker 1 from 0 s to 0.4 s"));
    }

    @Test
    void aSlowLinkDropsARetryOnlyWhileItsFrameHasNotLeft() throws Exception {
        WorkerEndpoint endpoint = join();
        endpoint.links().get(first.name()).meter().assume(100_000);
        Inbox inbox = Inbox.of(first);
        CompletableFuture<Void> free = new CompletableFuture<>();
        endpoint.sendFrame(first.name() + ":7", "node", CompositeBuffer.of(random(20_000)), sent -> free.join());

        for (int length : new int[] {20_001, 20_001, 20_002}) {
            send(endpoint, first, random(length));
        }
        free.complete(null);

        for (int length : new int[] {20_000, 20_001, 20_002}) {
            assertThat(inbox.next().bytes()).isEqualTo(random(length));
        }
        send(endpoint, first, random(20_001));
        assertThat(inbox.next().bytes()).hasSize(20_001);
    }

    @Test
    void aSlowLinkDeliversAPacketOfAkkaThatNoOtherFollows() throws Exception {
        WorkerEndpoint endpoint = join();
        endpoint.links().get(first.name()).meter().assume(100_000);
        Inbox inbox = Inbox.of(first);

        endpoint.sendAkka(first.name() + ":7", random(30));

        assertThat(inbox.next().bytes()).isEqualTo(random(30));
    }

    @Test
    void anotherSecretIsRefused() {
        assertRefused(
                new Token(relay.address(), token().fingerprint(), Token.newSecret()), "does not accept the token");
        assertThat(first.links()).isEmpty();
    }

    @Test
    void aServerWithAnotherCertificateIsRefused() {
        assertRefused(
                new Token(
                        relay.address(),
                        TlsIdentity.create().fingerprint(),
                        token().pass().secret()),
                "has another certificate");
    }

    @Test
    void theTokenOfAnEndedRunIsRefusedByTheNextRun() throws Exception {
        WorkerEndpoint waiting = join();
        first(Invitation.create());
        relay.reset();

        assertRefused(token(), "the token's run has ended");
        assertThat(waiting.refusal()).succeedsWithin(TIMEOUT).asString().contains("the token's run has ended");
    }

    @Test
    void anEndpointCannotTakeAnotherEndpointsName() throws Exception {
        String name = join().name();
        Dialer dialer = new Access(TlsIdentity.create(), token(), new ProxySettings(Map.of())).dialer(first.name());

        Failures.await(dialer.probe(relay.address(), ""));
        assertThatThrownBy(() -> Failures.await(dialer.probe(relay.address(), name)))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aRestartedServerTakesItsTokenAndItsEndpointsBack(@TempDir Path folder) throws Exception {
        WorkerEndpoint endpoint = join();
        String name = endpoint.name();
        Path file = folder.resolve("invitation");
        invitation.write(file);
        ServerEndpoint restarted = first(Invitation.read(file));
        relay.reset();

        await().atMost(TIMEOUT).until(() -> restarted.isConnected(name + ":7"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void theFirstEndpointRelaysFramesUnderTheirTrueSendersName() throws Exception {
        WorkerEndpoint one = join();
        WorkerEndpoint other = join();
        Inbox inbox = Inbox.of(other);

        for (int length : new int[] {1, Link.SMALL + 1, 3_000_000}) {
            one.route(
                    new Packet(Packet.Kind.FRAME, first.name(), other.name() + ":7 node", random(length)), sent -> {});
            Arrived arrived = inbox.next();
            assertThat(arrived.from()).isEqualTo(one.name());
            assertThat(arrived.bytes()).isEqualTo(random(length));
        }
        assertThat(one.terms()).isEqualTo("the terms");
    }

    @Test
    void anEndpointThatComesAfterTheMeasurementIsMeasuredAloneAndLearnsItsRates() throws Exception {
        WorkerEndpoint early = join();
        assertThat(first.measuredLinks().slowest()).isNaN();
        first.measureLinks().join();
        await().atMost(TIMEOUT).until(() -> early.measuredLinks().slowest() > 0);

        WorkerEndpoint late = join();

        assertThat(first.measuredLinks().slowest()).isNaN();
        await().atMost(TIMEOUT).until(() -> late.measuredLinks().uplink() > 0);
        assertThat(first.measuredLinks().slowest()).isPositive();
        assertThat(first.measuredLinks().roundTrip()).isStrictlyBetween(0.0, 1.0);
    }

    @Test
    void aLinkWithinOneComputerIsNotMeasuredButOneThroughATunnelIs() throws Exception {
        WorkerEndpoint local = join(invitation.token("127.0.0.1:" + first.port()), null);
        WorkerEndpoint tunnelled = join();

        first.measureLinks().join();

        await().atMost(TIMEOUT).until(() -> local.measuredLinks().uplink() > 0);
        await().atMost(TIMEOUT).until(() -> tunnelled.measuredLinks().uplink() > 0);
        assertThat(local.measuredLinks().uplink()).isEqualTo(RateReporter.LOCAL.bitsPerSecond());
        assertThat(tunnelled.measuredLinks().uplink()).isNotEqualTo(RateReporter.LOCAL.bitsPerSecond());
    }

    @Test
    void framesToAnEndpointThatListensTakeNoDetour() throws Exception {
        WorkerEndpoint home = join();
        WorkerEndpoint cloud = join(token(), 0);
        await().atMost(TIMEOUT).until(() -> home.links().containsKey(cloud.name()));
        Inbox atHome = Inbox.of(home);
        Inbox inCloud = Inbox.of(cloud);

        send(home, cloud, random(2_000_000));
        assertThat(inCloud.next().bytes()).hasSize(2_000_000);
        send(cloud, home, random(2_000_000));
        assertThat(atHome.next().from()).isEqualTo(cloud.name());

        assertThat(relay.seen().length).isLessThan(1_000_000);
    }

    @Test
    void aCaptureShowsNeitherTheTokenNorTheContent() throws Exception {
        WorkerEndpoint endpoint = join();
        Inbox inbox = Inbox.of(first);
        for (int count : new int[] {1, 10_000}) {
            send(endpoint, first, "encoder.weight".repeat(count).getBytes(ISO_8859_1));
            assertThat(inbox.next()).isNotNull();
        }

        assertThat(new String(relay.seen(), ISO_8859_1))
                .hasSizeGreaterThan(140_000)
                .doesNotContain(
                        "encoder.weight",
                        "the terms",
                        endpoint.name(),
                        token().text(),
                        new String(token().pass().secret(), ISO_8859_1));
    }

    @Test
    void aBusyReceiverBoundsWhatWaitsAndStillGetsSmallFrames() throws Exception {
        WorkerEndpoint endpoint = join(invitation.token("127.0.0.1:" + first.port()), null);
        await().atMost(TIMEOUT).until(() -> endpoint.isConnected(endpoint.server()));
        Inbox inbox = Inbox.of(first);
        byte[] large = new byte[WaitingFrames.BYTES_MAX / 2];
        for (int k = 0; k < 3; k++) {
            send(endpoint, first, large.clone()); // One array would be sent once.
        }
        Arrived oldest = inbox.next();
        assertThat(inbox.next().bytes()).hasSameSizeAs(large);

        send(endpoint, first, new byte[5]);
        assertThat(inbox.next().bytes()).hasSize(5);
        assertThat(inbox.arrived).isEmpty();

        oldest.taken().run();
        assertThat(inbox.next().bytes()).hasSameSizeAs(large);
    }

    @Test
    void silentAndGarbledConnectionsKeepNoWorkerOut() throws Exception {
        for (int k = 0; k < 2 * Port.UNVERIFIED_MAX + 100; k++) {
            Socket socket = opened(new Socket(InetAddress.getLoopbackAddress(), first.port()));
            if (k % 2 == 1) {
                socket.getOutputStream().write(random(k));
            }
        }

        assertThat(join().terms()).isEqualTo("the terms");
    }

    @Test
    void onlyTheFirstEndpointAnnouncesExperiments() throws Exception {
        WorkerEndpoint one = join();
        WorkerEndpoint other = join(token(), 0);
        await().atMost(TIMEOUT).until(() -> one.links().containsKey(other.name()));
        Inbox inbox = Inbox.of(other);
        first.announce("workers = 2");
        await().atMost(TIMEOUT).until(() -> other.isAnnounced("workers = 2"));

        byte[] own = Endpoint.hash("workers = 3").getBytes(ISO_8859_1);
        one.route(new Packet(Packet.Kind.DIRECTORY, first.name(), other.name(), own), sent -> {});
        send(one, other, new byte[1]);

        assertThat(inbox.next()).isNotNull();
        assertThat(other.isAnnounced("workers = 3")).isFalse();
    }

    @Test
    void aMachineThatDoesNotAnswerIsNamed() throws IOException {
        relay.close();

        assertThatThrownBy(() -> WorkerEndpoint.open(token(), null, Duration.ofMillis(300), notices::add))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.exitCode()).isEqualTo(3))
                .hasMessageStartingWith("no run has answered at " + relay.address());
    }

    @Test
    void aBrokenLinkBetweenWorkersIsDialledAgain() throws Exception {
        WorkerEndpoint home = join();
        WorkerEndpoint cloud = join(token(), 0);
        Link broken = await().atMost(TIMEOUT).until(() -> home.links().get(cloud.name()), Objects::nonNull);

        broken.lifetime().end("broken");

        await().atMost(TIMEOUT).until(() -> home.links().getOrDefault(cloud.name(), broken) != broken);
    }

    @Test
    void anEndpointLearnsOnceWhichOfItsMembersWasRemoved() throws Exception {
        WorkerEndpoint endpoint = join();

        assertThat(first.tellRemoved("an endpoint that is away", "17")).isFalse();
        assertThat(first.tellRemoved(endpoint.name(), "17")).isTrue();

        await().atMost(TIMEOUT).until(() -> endpoint.takeRemoval("17"));
        assertThat(endpoint.takeRemoval("17")).isFalse();
    }

    @Test
    void alsoAnEndpointThatComesLateLearnsOfTheEnd() throws Exception {
        WorkerEndpoint early = join();
        first.announceEnd();

        assertThat(List.of(early, join()))
                .allSatisfy(each -> assertThat(each.endOfRun()).succeedsWithin(TIMEOUT));
    }
}
