package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.Invalid;
import akka.cluster.Valid$;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import laconic.actor.host.NodeActor;
import laconic.actor.host.Program;
import laconic.actor.host.Programs;
import laconic.actor.host.Router;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Services;
import laconic.actor.rules.MemberReservations;
import laconic.actor.web.LivePage;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.FrameSizeChecker;
import laconic.actor.wire.Reassembler;
import laconic.actor.wire.TrafficMeter;
import laconic.actor.wire.TransportMessage;
import laconic.actor.wire.Transports;
import laconic.network.Release;
import laconic.network.frame.FrameCodec;
import laconic.network.tls.RateLimiter;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Timer;
import laconic.report.metrics.NodeMetrics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a member enforces every limit on incoming requests and counts the refusals. */
class BoundsTest {

    private static final ActorTestKit KIT = ActorTestKit.create("laconic", AkkaSettings.embedded());
    private static final int HUB = 2;

    private final NodeMetrics metrics = new NodeMetrics("server", "test", NodeMetrics.Limits.DEFAULT);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @AfterEach
    void close() {
        metrics.close();
    }

    private double reached(String bound) {
        String meter = "laconic_bounds_reached_total{bound=\"" + bound + "\"} ";
        return metrics.scrape()
                .lines()
                .filter(line -> line.startsWith(meter))
                .mapToDouble(line -> Double.parseDouble(line.substring(meter.length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void rateLimiterAdmitsABurstAndThenItsRate() {
        RateLimiter limiter = new RateLimiter(3, 2);
        long now = 7_000_000_000L;
        for (boolean admitted : new boolean[] {true, true, true, false, false}) {
            assertThat(limiter.tryAcquire(now)).isEqualTo(admitted);
        }
        assertThat(limiter.tryAcquire(now + 500_000_000L)).isTrue();
        assertThat(limiter.tryAcquire(now + 600_000_000L)).isFalse();
        assertThat(limiter.tryAcquire(now + 100_000_000_000L)).isTrue();
    }

    @Test
    void submissionsBeyondTheRateLimitAreRefused() {
        ActorRef<Commands.Server> server = KIT.spawn(ServerActor.create(new RunActor.Host(
                text -> {
                    throw new IllegalStateException("no");
                },
                metrics,
                metrics.runs(),
                new LivePage("server", "test"),
                new MemberReservations<>(),
                Duration.ofSeconds(60),
                null,
                0)));
        List<TestProbe<Commands.Submit>> clients = Stream.generate(() -> KIT.<Commands.Submit>createTestProbe())
                .limit(1_000)
                .toList();
        clients.forEach(client -> server.tell(new Control.Submit("x", 1, false, Release.NUMBER, client.getRef(), "")));
        // A thousand take a hundred seconds at this rate.
        TestProbe<Commands.Submit> last = clients.get(clients.size() - 1);
        assertThat(last.expectMessageClass(Control.Rejected.class, Duration.ofMinutes(1))
                        .reason())
                .isEqualTo("the server has too many submissions; try again later");
        last.awaitAssert(Duration.ofMinutes(1), () -> {
            assertThat(reached("submissions")).isPositive();
            return null;
        });
    }

    @Test
    void memberDeclinesOneSessionTooMany() {
        Program program =
                Programs.program(HUB, false, new TreeMap<>(), (number, process, returning, watch) -> new Idle());
        ActorRef<Commands.Member> member = KIT.spawn(MemberActor.create(
                Services.WORKERS, text -> program, metrics, new LivePage("worker", "0"), Members.NO_RECOVERY));
        for (int session = 0; session < 8; session++) {
            TestProbe<Commands.Deployment> deployment = KIT.createTestProbe();
            member.tell(host(session, deployment));
            deployment.expectMessageClass(Control.Hosted.class);
        }
        TestProbe<Commands.Deployment> deployment = KIT.createTestProbe();
        member.tell(host(8, deployment));
        assertThat(deployment.expectMessageClass(Control.Declined.class).reason())
                .isEqualTo("it hosts nodes of 8 runs already");
        assertThat(reached("sessions")).isEqualTo(1);
        member.tell(new Control.End(3, false));
        member.tell(host(8, deployment));
        deployment.expectMessageClass(Control.Hosted.class);
    }

    @Test
    void memberTakesTablesOnlyWithItsKeys() {
        Program program =
                Programs.program(HUB, false, new TreeMap<>(), (number, process, returning, watch) -> new Idle());
        ActorRef<Commands.Member> member = KIT.spawn(MemberActor.create(
                Services.WORKERS, text -> program, metrics, new LivePage("worker", "0"), Members.NO_RECOVERY));
        TestProbe<Commands.Deployment> deployment = KIT.createTestProbe();
        member.tell(host(0, deployment));
        deployment.expectMessageClass(Control.Hosted.class);
        member.tell(new Control.Begin(0, 0, 9, List.of(2L), List.of(), Map.of(), deployment.getRef()));
        member.tell(new Control.Begin(0, 0, 8, List.of(), List.of(), Map.of(), deployment.getRef()));
        member.tell(new Control.Begin(0, 0, 1, List.of(1L), List.of(), Map.of(), deployment.getRef()));
        assertThat(deployment.expectMessageClass(Control.Begun.class).table()).isEqualTo(1);
    }

    private static Control.Host host(long session, TestProbe<Commands.Deployment> deployment) {
        return new Control.Host(session, "x", List.of(0), List.of(1L), 0, false, false, Map.of(), deployment.getRef());
    }

    /** A node that takes no notice of anything. */
    static class Idle implements Node {
        @Override
        public void onStart(Outbox out) {}

        @Override
        public void onMessage(int from, Message message, Outbox out) {}

        @Override
        public void onTimer(Timer timer, Outbox out) {}

        @Override
        public void onPeers(BitSet reachable, Outbox out) {}
    }

    @Test
    void joinsBeyondTheRateAreNotDelivered() {
        FrameCodec codec = new FrameCodec(9, HUB);
        TestProbe<Message> delivered = KIT.createTestProbe();
        Node node = new Idle() {
            @Override
            public void onMessage(int from, Message message, Outbox out) {
                delivered.getRef().tell(message);
            }
        };
        Router router = new Router(HUB, HUB, codec, new TrafficMeter(HUB, HUB, metrics, 0), Transports.ONLY_AKKA, null);
        ActorRef<Commands.Node> hub = KIT.spawn(NodeActor.create(new NodeActor.Hosting(
                HUB, HUB, node, router, NodeActor.StateStore.NONE, report -> {}, e -> {}, null, null)));
        for (int k = 0; k < 100_000; k++) {
            hub.tell(new TransportMessage.Frame(
                    codec.encode(1, new Message.Join(7)).toBytes()));
        }
        hub.tell(new TransportMessage.Frame(
                codec.encode(1, new Message.Heartbeat(0, 1)).toBytes()));
        int joins = 0;
        while (delivered.receiveMessage(Duration.ofMinutes(1)) instanceof Message.Join) {
            joins++;
        }
        assertThat(reached("joins")).isEqualTo(100_000 - joins).isPositive();
        assertThat(joins).isGreaterThanOrEqualTo(104);
    }

    @Test
    void frameThatGrowsTooLongIsGivenUp() {
        Reassembler assembly = new Reassembler(100);
        assertThat(assembly.add(new TransportMessage.Piece(1, 0, true, false, new byte[60])))
                .isNull();
        assertThat(assembly.overflows()).isFalse();
        assertThat(assembly.add(new TransportMessage.Piece(1, 1, false, false, new byte[60])))
                .isNull();
        assertThat(assembly.overflows()).isTrue();
        assertThat(assembly.add(new TransportMessage.Piece(1, 2, false, true, new byte[1])))
                .isNull();
        assertThat(assembly.overflows()).isFalse();
        assertThat(assembly.add(new TransportMessage.Piece(1, 3, true, true, new byte[7]))
                        .length())
                .isEqualTo(7);
    }

    @Test
    void membersWithAnotherLimitOfFramesAreNamedByTheKey() {
        FrameSizeChecker checker = new FrameSizeChecker();
        Config cluster = AkkaSettings.member(ConfigFactory.empty(), "server", "127.0.0.1", 0, List.of());
        Config other = ConfigFactory.parseString("akka.remote.artery.advanced.maximum-frame-size = 256 KiB");
        assertThat(checker.check(cluster, cluster)).isEqualTo(Valid$.MODULE$);
        assertThat(((Invalid) checker.check(other.withFallback(cluster), cluster))
                        .errorMessages()
                        .mkString())
                .contains("akka.remote.artery.advanced.maximum-frame-size");
        assertThat(cluster.getString("akka.cluster.configuration-compatibility-check.checkers.laconic-frame-size"))
                .isEqualTo(FrameSizeChecker.class.getName());
    }
}
