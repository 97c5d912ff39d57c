package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.tcp.ArteryTcpTransport;
import akka.stream.KillSwitch;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.actor.wire.ActorSystems;
import laconic.actor.wire.AkkaSettings;
import laconic.network.ClusterException;
import laconic.network.tls.Certificates;
import laconic.network.tls.PortProbe;
import laconic.network.tls.TlsCredentials;
import laconic.network.tls.TlsEngines;
import laconic.node.Report;
import laconic.node.server.Participation;
import laconic.node.server.Sampling;
import laconic.objective.Problem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which peers a member with TLS accepts and refuses, on real sockets. */
class TlsTest {

    private static final int N = 4;
    private static final Problem PROBLEM = Programs.logistic(Programs.synthetic(), N);
    private static final String NOW = "-1d";
    /** Not waited for: no test ends by it. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private static Path directory;

    private static Path good;
    private static Path other;
    private static Path foreign;
    private static Path expired;
    private static Path wrongHost;
    private static Members members;
    private static ClusterMember server;

    @BeforeAll
    static void startServer() throws Exception {
        Certificates certificates = new Certificates(directory);
        String authority = certificates.authority();
        good = certificates.member(authority, "ip:127.0.0.1,dns:localhost", NOW);
        other = certificates.member(authority, "ip:127.0.0.1", NOW);
        expired = certificates.member(authority, "ip:127.0.0.1", "-2y");
        wrongHost = certificates.member(authority, "dns:elsewhere.example,ip:10.9.9.9", NOW);
        foreign = certificates.member(certificates.authority(), "ip:127.0.0.1", NOW);
        members = new Members(TlsTest::assemble);
        server = members.server(AkkaSettings.tls(good));
    }

    @AfterAll
    static void stopServer() {
        members.stop();
    }

    private static Program assemble(String text) {
        Participation everyone = new Participation(Sampling.everyone(N), 1, Participation.Deadline.NONE);
        return Programs.program(N, false, new TreeMap<>(), Programs.mcm(PROBLEM, 5, 30, 10, everyone));
    }

    @Test
    void membersOfTheAuthorityComputeWhatAPlainLoopComputes() throws Exception {
        ClusterMember worker = members.worker(AkkaSettings.tls(other));
        try {
            List<Report> reports = new ArrayList<>();
            ClusterSubmission.Client client = new ClusterSubmission.Client(other, null, null);
            try (ClusterSubmission run =
                    ClusterSubmission.submit(members.seed(), client, 1, "mcm", false, notice -> {})) {
                run.follow(reports::add);
            }
            assertThat(Programs.digest(reports))
                    .isEqualTo(
                            Programs.digest(Programs.inLoop(N, assemble("mcm").factory())));
        } finally {
            worker.leave();
            worker.await();
        }
    }

    /** Lets the inbound streams end first, as they do now and then by themselves. */
    @Test
    void memberEndsThoughItsPeerKeepsTheConnection() throws Exception {
        ActorSystem<Void> member = dialling(members.seed());
        CompletableFuture<Void> up = new CompletableFuture<>();
        Cluster.get(Adapter.toClassic(member)).registerOnMemberUp(() -> up.complete(null));
        assertThat(up).succeedsWithin(TIMEOUT);
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(member);
        Field inbound = ArteryTcpTransport.class.getDeclaredField("inboundKillSwitch");
        inbound.setAccessible(true);
        KillSwitch streams = (KillSwitch) inbound.get(((RemoteActorRefProvider) classic.provider()).transport());
        CoordinatedShutdown.get(classic)
                .addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "inbound streams end", () -> {
                    streams.shutdown();
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        member.terminate();
        assertThat(member.getWhenTerminated()).succeedsWithin(TIMEOUT);
    }

    /** A connection of a peer that shows what {@code context} has. */
    private static SSLSocket connect(SSLContext context, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", server.port());
        socket.setEnabledProtocols(new String[] {protocol});
        return socket;
    }

    private static SSLContext showing(Path credentials) throws Exception {
        TlsCredentials own = TlsCredentials.read(credentials);
        // The authority of the server is trusted, so that nothing but the server can refuse.
        List<X509Certificate> authorities = TlsCredentials.read(good).authorities();
        return new TlsCredentials(own.key(), own.chain(), authorities).context();
    }

    private static void assertRefused(SSLContext context) throws IOException {
        for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
            try (SSLSocket socket = connect(context, protocol)) {
                assertThat(RemoteEnd.firstByte(socket)).as(protocol).isEqualTo(-1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void peerOfTheAuthorityIsAccepted(String protocol) throws Exception {
        try (SSLSocket socket = connect(showing(other), protocol)) {
            socket.startHandshake();
            assertThat(socket.getSession().getCipherSuite()).contains("_GCM_");
            assertThat(socket.getSession().getPeerCertificates()[0])
                    .isEqualTo(TlsCredentials.read(good).chain().get(0));
        }
    }

    @Test
    void mistakesHaveNames() throws Exception {
        InetSocketAddress at = new InetSocketAddress("127.0.0.1", server.port());
        assertThat(PortProbe.misconfiguration(at, other)).isNull();
        assertThat(PortProbe.misconfiguration(at, null)).contains(" ends connections without TLS");
        assertThat(PortProbe.misconfiguration(at, foreign)).contains("of an authority that ca.crt does not hold");
        assertThat(PortProbe.misconfiguration(at, expired)).contains("it refuses this process's certificate");
        assertThat(PortProbe.misconfiguration(new InetSocketAddress("localhost", server.port()), other))
                .isNull();
        try (ServerSocket peer = TlsCredentials.read(wrongHost)
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            CompletableFuture.runAsync(() -> answerOnce(peer));
            assertThat(PortProbe.misconfiguration(new InetSocketAddress("127.0.0.1", peer.getLocalPort()), other))
                    .contains("the other's certificate does not name 127.0.0.1");
        }
        Members plain = new Members(TlsTest::assemble);
        try {
            plain.server();
            assertThat(PortProbe.misconfiguration(new InetSocketAddress("127.0.0.1", plain.seedPort(0)), other))
                    .contains("it does not speak TLS");
        } finally {
            plain.stop();
        }
    }

    private static void answerOnce(ServerSocket peer) {
        try (Socket socket = peer.accept()) {
            RemoteEnd.firstByte(socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void peerWithoutACertificateIsRefused() throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", TlsCredentials.read(good).authorities().get(0));
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        assertRefused(context);
    }

    @Test
    void peerOfAForeignAuthorityIsRefused() throws Exception {
        assertRefused(showing(foreign));
    }

    @Test
    void peerWithAnExpiredCertificateIsRefused() throws Exception {
        assertRefused(showing(expired));
    }

    /** It listens where a member dials, and its certificate is of the same authority, but for another host. */
    @Test
    void peerWithTheCertificateOfAnotherHostIsRefused() throws Exception {
        assertThat(firstByteFromAMemberTo(good)).isEqualTo('A');
        assertThat(firstByteFromAMemberTo(wrongHost)).isEqualTo(-1);
    }

    /** What a member says first to a peer with these credentials: the A of AKKA, or nothing (−1). */
    private static int firstByteFromAMemberTo(Path credentials) throws Exception {
        try (ServerSocket peer = TlsCredentials.read(credentials)
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            ActorSystem<Void> member = dialling("127.0.0.1:" + peer.getLocalPort());
            try (Socket socket = peer.accept()) {
                return RemoteEnd.firstByte(socket);
            } finally {
                member.terminate();
                assertThat(member.getWhenTerminated()).succeedsWithin(TIMEOUT);
            }
        }
    }

    private static ActorSystem<Void> dialling(String seed) throws ClusterException {
        Config settings = AkkaSettings.tls(other).withFallback(Members.LONG_FAILURE_TIMEOUT);
        return ActorSystems.create(
                Behaviors.empty(), AkkaSettings.member(settings, "worker", "127.0.0.1", 0, List.of(seed)), null);
    }

    @Test
    void plaintextPeerIsRefused() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", server.port())) {
            // What artery says first on a connection without TLS, and the length of a frame.
            socket.getOutputStream().write("AKKA\1\50\0\0\0".getBytes(StandardCharsets.ISO_8859_1));
            int alert = 21;
            assertThat(RemoteEnd.firstByte(socket)).isIn(alert, -1);
        }
    }

    @Test
    void memberThatOthersWouldRefuseDoesNotStart() throws Exception {
        assertThatThrownBy(() -> members.worker(AkkaSettings.tls(wrongHost)))
                .isInstanceOf(ClusterException.class)
                .hasMessage("tls: the certificate names [elsewhere.example, 10.9.9.9] but not this member's host"
                        + " 127.0.0.1; others would refuse it");
        assertThatThrownBy(() -> members.worker(AkkaSettings.tls(expired)))
                .isInstanceOf(ClusterException.class)
                .hasMessageStartingWith("tls: the certificate is not valid now: NotAfter");
        Path nothing = directory.resolve("nothing");
        assertThatThrownBy(() -> members.worker(AkkaSettings.tls(nothing)))
                .isInstanceOf(ClusterException.class)
                .hasMessage("tls: there is no " + nothing.resolve("tls.crt")
                        + "; TLS needs tls.key, tls.crt and ca.crt in one directory");
        Path mixed = copy(good, "mixed");
        Files.copy(other.resolve("tls.key"), mixed.resolve("tls.key"), StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(mixed.resolve("tls.crt"), "no certificate");
        assertThatThrownBy(() -> members.worker(AkkaSettings.tls(mixed)))
                .isInstanceOf(ClusterException.class)
                .hasMessageStartingWith("tls: " + mixed.resolve("tls.crt"));
    }

    private static Path copy(Path from, String name) throws IOException {
        Path to = Files.createDirectory(directory.resolve(name));
        for (String file : List.of("tls.key", "tls.crt", "ca.crt")) {
            Files.copy(from.resolve(file), to.resolve(file));
        }
        return to;
    }

    @Test
    void enginesHaveAuthenticatedEncryptionOnlyAndAskBothEnds() throws Exception {
        TlsEngines engines = new TlsEngines(good);
        for (SSLEngine engine :
                List.of(engines.createServerSSLEngine("127.0.0.1", 1), engines.createClientSSLEngine("127.0.0.1", 1))) {
            assertThat(engine.getEnabledProtocols()).containsExactlyInAnyOrder("TLSv1.3", "TLSv1.2");
            assertThat(engine.getEnabledCipherSuites())
                    .isNotEmpty()
                    .allMatch(it -> it.matches(
                            "TLS_(ECDHE_(ECDSA|RSA)_WITH_)?(AES_(128|256)_GCM|CHACHA20_POLY1305)_SHA(256|384)"));
        }
        assertThat(engines.createServerSSLEngine("h", 1).getNeedClientAuth()).isTrue();
        assertThat(engines.createClientSSLEngine("h", 1).getSSLParameters().getEndpointIdentificationAlgorithm())
                .isEqualTo("HTTPS");
    }

    @Test
    void newFilesServeTheNextConnectionAndBrokenOnesAreNotTaken() throws Exception {
        Path renewed = copy(good, "renewed");
        TlsEngines engines = new TlsEngines(renewed);
        SSLContext trusting = showing(other);
        assertThat(shown(engines, trusting))
                .isEqualTo(TlsCredentials.read(good).chain().get(0));
        for (String file : List.of("tls.crt", "tls.key")) {
            Files.copy(other.resolve(file), renewed.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
        assertThat(shown(engines, trusting))
                .isEqualTo(TlsCredentials.read(other).chain().get(0));
        Files.writeString(renewed.resolve("tls.crt"), "half a fi");
        assertThat(shown(engines, trusting))
                .isEqualTo(TlsCredentials.read(other).chain().get(0));
    }

    /** The certificate that a connection accepted with these engines shows. */
    private static X509Certificate shown(TlsEngines engines, SSLContext client) throws Exception {
        SSLEngine here = engines.createServerSSLEngine("127.0.0.1", 1);
        SSLEngine there = client.createSSLEngine("127.0.0.1", 1);
        there.setUseClientMode(true);
        ByteBuffer toHere = ByteBuffer.allocate(1 << 16);
        ByteBuffer toThere = ByteBuffer.allocate(1 << 16);
        there.beginHandshake();
        here.beginHandshake();
        while (there.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
            turn(there, toThere, toHere);
            turn(here, toHere, toThere);
        }
        return (X509Certificate) there.getSession().getPeerCertificates()[0];
    }

    /** Lets an engine do what it can do without the other. */
    private static void turn(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        ByteBuffer nothing = ByteBuffer.allocate(1 << 16);
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            case NEED_UNWRAP -> {
                in.flip();
                engine.unwrap(in, nothing);
                in.compact();
            }
            default -> {}
        }
    }

    @Test
    void beyondTheLoopbackThereIsTlsOrAWordThatThereIsNone() throws Exception {
        Config anywhere = ConfigFactory.parseString("akka.remote.artery.bind.hostname = 0.0.0.0");
        Config unsaid = AkkaSettings.member(anywhere, "worker", "127.0.0.1", 0, List.of());
        assertThatThrownBy(() -> ActorSystems.create(Behaviors.empty(), unsaid, null))
                .isInstanceOf(ClusterException.class)
                .hasMessageStartingWith("host = 0.0.0.0 is not the loopback and there is no tls.directory")
                .extracting(e -> ((ClusterException) e).exitCode())
                .isEqualTo(ClusterException.BAD_INPUT);
        Config configured = AkkaSettings.plaintext().withFallback(anywhere);
        ActorSystem<Void> system = ActorSystems.create(
                Behaviors.empty(), AkkaSettings.member(configured, "worker", "127.0.0.1", 0, List.of()), null);
        system.terminate();
        assertThat(system.getWhenTerminated()).succeedsWithin(TIMEOUT);
    }
}
