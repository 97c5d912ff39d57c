package laconic.actor.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import laconic.Ports;
import laconic.network.ClusterException;
import laconic.network.Garbage;
import laconic.network.frame.CompositeBuffer;
import laconic.network.socket.TcpConnection;
import laconic.network.tls.Certificates;
import laconic.network.tls.LoggingTrust;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections for frames, between actor systems on real sockets. */
class DirectPortTest {

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final BlockingQueue<TransportMessage> arrived = new LinkedBlockingQueue<>();
    private ActorRef<TransportMessage> receiver;

    @AfterEach
    void end() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(
                system -> system.getWhenTerminated().toCompletableFuture().join());
    }

    private ActorSystem<Void> system(Config settings) throws ClusterException {
        ActorSystem<Void> system = ActorSystems.create(
                Behaviors.empty(), AkkaSettings.member(settings, "worker", "127.0.0.1", 0, List.of()), null);
        systems.add(system);
        return system;
    }

    /** A system with an actor that keeps what it gets, and that actor as another system knows it. */
    private DirectPort receiving(Config settings, ActorSystem<Void> sender) throws Exception {
        CompletableFuture<String> name = new CompletableFuture<>();
        ActorSystem<Void> system = ActorSystems.create(
                Behaviors.setup(context -> {
                    ActorRef<TransportMessage> actor = context.spawn(
                            Behaviors.receiveMessage(it -> {
                                arrived.add(it);
                                return Behaviors.same();
                            }),
                            "receiver");
                    name.complete(ActorRefResolver.get(context.getSystem()).toSerializationFormat(actor));
                    return Behaviors.empty();
                }),
                AkkaSettings.member(settings, "worker", "127.0.0.1", 0, List.of()),
                null);
        systems.add(system);
        receiver = ActorRefResolver.get(sender).resolveActorRef(name.get());
        return DirectPort.of(system);
    }

    private static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    private DirectConnection connect(ActorSystem<Void> sender, int port, long key) {
        DirectConnection connection =
                DirectPort.of(sender).connect(receiver.path().address(), port, key);
        connection.settled().join();
        return connection;
    }

    private static final class Counts implements Consumer<Boolean> {
        private final AtomicInteger lost = new AtomicInteger();

        @Override
        public void accept(Boolean written) {
            lost.addAndGet(written ? 0 : 1);
        }
    }

    private static Config tls(Path directory) throws Exception {
        Certificates certificates = new Certificates(Files.createDirectories(directory));
        return AkkaSettings.tls(certificates.member(certificates.authority(), "ip:127.0.0.1", "-1d"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void smallAndLargeFramesShareOneConnection(boolean encrypted, @TempDir Path directory) throws Exception {
        Config settings = encrypted ? tls(directory) : ConfigFactory.empty();
        ActorSystem<Void> sender = system(settings);
        DirectPort port = receiving(settings, sender);
        DirectConnection connection = connect(sender, port.port(), port.key());
        assertThat(connect(sender, port.port(), port.key())).isSameAs(connection);

        List<CompositeBuffer> frames = List.of(
                CompositeBuffer.of(bytes(100)),
                CompositeBuffer.of(List.of(bytes(7), bytes(3_000_000), new byte[0], bytes(4))),
                CompositeBuffer.of(bytes(1)));
        frames.forEach(frame -> connection.send(DirectPort.of(sender).nameOf(receiver), frame, new Counts()));

        for (CompositeBuffer frame : frames) {
            assertThat(((TransportMessage.Direct) arrived.take()).frame().toBytes())
                    .isEqualTo(frame.toBytes());
        }
    }

    /** Two frames of 24 MiB fit into 64 MiB. */
    @Test
    void aThirdLargeFrameWaitsUntilTheReceiverTakesOne() throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(ConfigFactory.empty(), sender);
        DirectConnection connection = connect(sender, port.port(), port.key());
        CountDownLatch written = new CountDownLatch(3);
        for (int k = 0; k < 3; k++) {
            connection.send(
                    DirectPort.of(sender).nameOf(receiver),
                    CompositeBuffer.of(new byte[24 << 20]),
                    done -> written.countDown());
        }
        TransportMessage.Direct oldest = (TransportMessage.Direct) arrived.take();
        arrived.take();
        written.await();

        assertThat(arrived.poll(200, TimeUnit.MILLISECONDS)).isNull();
        oldest.taken().run();
        assertThat(arrived.take().size()).isEqualTo(24 << 20);
    }

    @Test
    void damagedBytesBeforeAndAfterTheKeyCloseOnlyTheirConnection() throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(ConfigFactory.empty(), sender);
        DirectConnection sound = connect(sender, port.port(), port.key());
        byte[] greeting = TcpConnection.bytesOf(out -> DirectPort.greet(out, port.key(), sender.address()));
        byte[] frame = HexFormat.of().parseHex("0001000161" + "00000001ff" + "00000000");
        for (int seed = 0; seed < Garbage.SEEDS / 5; seed++) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
                byte[] bytes = seed % 2 == 0
                        ? Garbage.of(greeting, seed)
                        : Unpooled.copiedBuffer(greeting, Garbage.of(frame, seed))
                                .array();
                socket.setSoTimeout(60_000);
                socket.getOutputStream().write(bytes);
                socket.shutdownOutput();
                assertThat(socket.getInputStream().readAllBytes()).hasSizeLessThan(3);
            }
        }

        sound.send(DirectPort.of(sender).nameOf(receiver), CompositeBuffer.of(bytes(9)), new Counts());
        assertThat(arrived.take().size()).isEqualTo(9);
    }

    @Test
    void wrongKeysAreRefusedAndCounted() throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(ConfigFactory.empty(), sender);
        long refused = LoggingTrust.REFUSED.sum();

        assertThat(connect(sender, port.port(), port.key() + 1).isOpen()).isFalse();

        assertThat(LoggingTrust.REFUSED.sum()).isGreaterThan(refused);
        assertThat(connect(sender, port.port(), port.key()).isOpen()).isTrue();
    }

    @Test
    void clientWithoutTlsIsRefusedAndCounted(@TempDir Path directory) throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(tls(directory), sender);
        long refused = LoggingTrust.REFUSED.sum();

        connect(sender, port.port(), port.key()).ended().join();

        await().until(() -> LoggingTrust.REFUSED.sum() > refused);
    }

    @Test
    void connectionsToAndFromARemovedMemberAreClosed() throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(ConfigFactory.empty(), sender);
        DirectConnection first = connect(sender, port.port(), port.key());

        DirectPort.of(sender).disconnect(receiver.path().address());
        assertThat(first.ended()).isCompletedWithValue("the member was removed");

        DirectConnection second = connect(sender, port.port(), port.key());
        assertThat(second.isOpen()).isTrue();
        port.disconnect(sender.address());
        assertThat(second.ended()).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void connectionEndsWithItsReceiverAndWhereNobodyListens() throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(ConfigFactory.empty(), sender);
        DirectConnection connection = connect(sender, port.port(), port.key());

        systems.get(1).terminate();
        connection.ended().join();
        Counts counts = new Counts();
        connection.send("anybody", CompositeBuffer.of(bytes(10)), counts);
        assertThat(counts.lost).hasValue(1);
        assertThat(connection.needsReplacing()).isTrue();

        DirectConnection nowhere = connect(sender, Ports.reserve(), 1);
        assertThat(nowhere.isOpen()).isFalse();
        assertThat(nowhere.needsReplacing()).as("the next attempt waits").isFalse();
    }
}
