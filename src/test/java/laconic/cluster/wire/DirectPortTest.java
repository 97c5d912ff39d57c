package laconic.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import laconic.Ports;
import laconic.cluster.host.Program;
import laconic.cluster.host.Programs;
import laconic.cluster.member.Members;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.tls.Certificates;
import laconic.frame.CompositeBuffer;
import laconic.math.SeededRandomness;
import laconic.node.Report;
import laconic.objective.GeneratedProblems;
import laconic.objective.Problem;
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
                Behaviors.empty(), AkkaSettings.member(settings, "worker", "127.0.0.1", 0, List.of()));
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
                AkkaSettings.member(settings, "worker", "127.0.0.1", 0, List.of()));
        systems.add(system);
        receiver = ActorRefResolver.get(sender).resolveActorRef(name.get());
        return DirectPort.of(system);
    }

    private static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void framesArriveAsTheyLeft(boolean encrypted, @TempDir Path directory) throws Exception {
        Config settings = ConfigFactory.empty();
        if (encrypted) {
            Certificates certificates = new Certificates(directory);
            settings = AkkaSettings.tls(certificates.member(certificates.authority(), "ip:127.0.0.1", "-1d"));
        }
        ActorSystem<Void> sender = system(settings);
        DirectPort port = receiving(settings, sender);
        DirectPort own = DirectPort.of(sender);
        TransportMessage.Whole small = new TransportMessage.Whole(3, 0, CompositeBuffer.of(bytes(100)));
        assertThat(own.to(receiver).send(small)).as("before a port is known").isNull();
        DirectConnection link = own.to(receiver).offered(DirectPort.Size.LARGE, port.port(), port.key());
        link.settled().join();
        assertThat(own.to(receiver).offered(DirectPort.Size.LARGE, port.port(), port.key()))
                .as("one link to a member")
                .isSameAs(link);
        CompositeBuffer large = CompositeBuffer.of(List.of(bytes(7), bytes(3_000_000), new byte[0], bytes(4)));
        assertThat(own.to(receiver).send(small)).isSameAs(link);
        assertThat(own.to(receiver).send(new TransportMessage.Whole(3, 1L << 40, large)))
                .isSameAs(link);
        TransportMessage.Whole first = (TransportMessage.Whole) arrived.take();
        assertThat(first.frame().toBytes()).isEqualTo(small.frame().toBytes());
        TransportMessage.Whole second = (TransportMessage.Whole) arrived.take();
        assertThat(second.from()).isEqualTo(3);
        assertThat(second.number()).isEqualTo(1L << 40);
        assertThat(second.frame().toBytes()).isEqualTo(large.toBytes());

        DirectPort.Route route = own.to(receiver);
        TransportMessage.Credit credit = new TransportMessage.Credit(3, 17, 4000, 99);
        assertThat(route.send(credit))
                .as("small messages do not take the link of large ones")
                .isNull();
        route.offered(DirectPort.Size.SMALL, port.port(), port.key()).settled().join();
        route.send(new TransportMessage.Frame(bytes(FrameSender.PIECE_BYTES)));
        route.send(credit);
        assertThat(((TransportMessage.Frame) arrived.take()).bytes()).isEqualTo(bytes(FrameSender.PIECE_BYTES));
        assertThat(arrived.take()).isEqualTo(credit);
    }

    @Test
    void whoeverDoesNotKnowTheKeyIsNotHeard() throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(ConfigFactory.empty(), sender);
        DirectPort own = DirectPort.of(sender);
        own.to(receiver)
                .offered(DirectPort.Size.LARGE, port.port(), port.key() + 1)
                .ended()
                .join();
        assertThat(own.to(receiver).send(new TransportMessage.Whole(0, 0, CompositeBuffer.of(bytes(10)))))
                .isNull();
        try (Socket stranger = new Socket("127.0.0.1", port.port())) {
            stranger.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
        }
        DirectConnection link = own.to(receiver).offered(DirectPort.Size.LARGE, port.port(), port.key());
        link.settled().join();
        assertThat(link.open()).isTrue();
    }

    /** More than a frame may hold is not waited for, let alone made room for. */
    @Test
    void framesThatAreTooLongEndTheConnection() throws Exception {
        DirectPort port = receiving(ConfigFactory.empty(), system(ConfigFactory.empty()));
        for (int length : new int[] {FrameSender.FRAME_BYTES_MAX + 1, -5}) {
            try (Socket member = new Socket("127.0.0.1", port.port())) {
                DataOutputStream out = new DataOutputStream(member.getOutputStream());
                DataInputStream in = new DataInputStream(member.getInputStream());
                out.write(DirectPort.greeting(DirectPort.Size.LARGE, port.key()));
                assertThat(in.read()).isEqualTo(DirectPort.WELCOME);
                out.writeUTF("akka://laconic/user/receiver");
                out.writeInt(0);
                out.writeLong(0);
                out.writeInt(length);
                assertThat(in.read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void linkEndsWithTheOtherEndAndWhereNobodyListens() throws Exception {
        ActorSystem<Void> sender = system(ConfigFactory.empty());
        DirectPort port = receiving(ConfigFactory.empty(), sender);
        DirectPort own = DirectPort.of(sender);
        DirectConnection link = own.to(receiver).offered(DirectPort.Size.LARGE, port.port(), port.key());
        link.settled().join();
        systems.get(1).terminate();
        link.ended().join();
        assertThat(own.to(receiver).send(new TransportMessage.Whole(0, 0, CompositeBuffer.of(bytes(10)))))
                .isNull();
        DirectConnection nowhere = own.to(receiver).offered(DirectPort.Size.LARGE, Ports.reserve(), 1);
        nowhere.settled().join();
        assertThat(nowhere.closed()).isTrue();
    }

    /** A gradient of 60 000 numbers is larger than a piece. */
    @Test
    void runWithLargeMessagesComputesWhatAPlainLoopComputes() throws Exception {
        int n = 2;
        Problem problem = GeneratedProblems.meanEstimation(n, 60_000, new SeededRandomness(1, n));
        Program.Assembler assembler = text -> Programs.program(n, false, new TreeMap<>(), Programs.gd(problem, 30));
        Members members = new Members(assembler);
        try {
            members.server();
            members.worker();
            List<Report> reports = new ArrayList<>();
            Members.run(members.seed(), 1, "gd", reports::add, notice -> {});
            assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .as("the threads of both ways")
                    .filteredOn(name -> name.startsWith("bulk-to-") && name.endsWith("-writer"))
                    .hasSize(2);
            assertThat(Programs.digest(reports))
                    .isEqualTo(Programs.digest(
                            Programs.inLoop(n, assembler.assemble("gd").processes())));
        } finally {
            members.stop();
        }
    }
}
