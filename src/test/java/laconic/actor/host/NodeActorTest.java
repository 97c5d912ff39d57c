package laconic.actor.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import laconic.actor.protocol.Commands;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.TransportMessage;
import laconic.experiment.FaultsConfig;
import laconic.network.frame.FrameCodec;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the actor that hosts a node, in virtual time, with probes in place of the other nodes. */
class NodeActorTest {

    private static final Config QUIET = ConfigFactory.parseString("akka.loglevel = OFF, akka.log-dead-letters = off");
    private static final ActorTestKit KIT = ActorTestKit.create(
            "laconic", ManualTime.config().withFallback(QUIET).withFallback(AkkaSettings.embedded()));
    private static final ManualTime TIME = ManualTime.get(KIT.system());
    private static final int HUB = 2;

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private final TestProbe<Commands.Node> neighbour = KIT.createTestProbe();
    private final TestProbe<Commands.Node> hub = KIT.createTestProbe();
    private final TestProbe<Object> events = KIT.createTestProbe();

    /** A node that reports its events to the probe and acts as each message directs. */
    private class Scripted implements Node {

        @Override
        public void onStart(Outbox out) {
            events.getRef().tell("start");
        }

        @Override
        public void onMessage(int from, Message message, Outbox out) {
            events.getRef().tell(message);
            if (message instanceof Message.Grant grant) {
                out.wakeAfter(Duration.ofSeconds(grant.tick()).toNanos(), new Timer(Timer.Cause.RETRY, grant.tick()));
            } else if (message instanceof Message.NodeFailure broken) {
                throw new IllegalStateException(broken.reason());
            } else {
                out.send(from, message);
                out.report(new Report.Incident(Report.Incident.Kind.LATE, from, 0, "echo"));
            }
        }

        @Override
        public void onTimer(Timer timer, Outbox out) {
            events.getRef().tell(timer);
        }

        @Override
        public void onPeers(BitSet reachable, Outbox out) {
            events.getRef().tell(reachable);
        }
    }

    private ActorRef<Commands.Node> started(int number, TransportMessage... early) {
        return started(number, InjectedFaults.NONE, early);
    }

    private ActorRef<Commands.Node> started(int number, InjectedFaults faults, TransportMessage... early) {
        NodeActor.Hosting hosting = new NodeActor.Hosting(
                number,
                HUB,
                new Scripted(),
                Router.local(number, HUB, new FrameCodec(9, HUB)),
                NodeActor.StateStore.NONE,
                events.getRef()::tell,
                e -> events.getRef().tell(e.getMessage()),
                null,
                faults.of(number, HUB, 0));
        ActorRef<Commands.Node> actor = KIT.spawn(NodeActor.create(hosting));
        List.of(early).forEach(actor::tell);
        actor.tell(new NodeActor.Connect(Map.of(0, actor, 1, neighbour.getRef(), HUB, hub.getRef())));
        events.expectNoMessage(Duration.ZERO);
        actor.tell(new NodeActor.Begin());
        events.expectMessage("start");
        return actor;
    }

    @Test
    void messagesGoToTheNodeAndItsOwnToOthers() {
        ActorRef<Commands.Node> actor = started(0);
        Message join = new Message.Join(7);
        actor.tell(new NodeActor.Deliver(1, join));
        events.expectMessage(join);
        NodeActor.Deliver sent = neighbour.expectMessageClass(NodeActor.Deliver.class);
        assertThat(sent.from()).isZero();
        assertThat(sent.message()).as("by reference").isSameAs(join);
    }

    @Test
    void reportsGoThroughTheHubsActor() {
        Report echo = new Report.Incident(Report.Incident.Kind.LATE, 1, 0, "echo");
        started(0).tell(new NodeActor.Deliver(1, new Message.Join(7)));
        hub.expectMessage(new NodeActor.Reported(echo));
        events.expectMessage(new Message.Join(7));

        started(HUB).tell(new NodeActor.Reported(echo));
        Report.Incident passed = events.expectMessageClass(Report.Incident.class);
        assertThat(passed.nanos()).as("the hub's clock").isPositive();
        assertThat(passed.detail()).isEqualTo("echo");
    }

    @Test
    void wakesComeWhenTheirTimeHasCome() {
        ActorRef<Commands.Node> actor = started(0);
        actor.tell(new NodeActor.Deliver(1, new Message.Grant(30, Epoch.first(1), new BitSet())));
        actor.tell(new NodeActor.Deliver(1, new Message.Grant(10, Epoch.first(1), new BitSet())));
        events.expectMessage(new Message.Grant(30, Epoch.first(1), new BitSet()));
        events.expectMessage(new Message.Grant(10, Epoch.first(1), new BitSet()));
        TIME.timePasses(Duration.ofSeconds(9));
        events.expectNoMessage(Duration.ZERO);
        TIME.timePasses(Duration.ofSeconds(1));
        events.expectMessage(new Timer(Timer.Cause.RETRY, 10));
        TIME.timePasses(Duration.ofSeconds(20));
        events.expectMessage(new Timer(Timer.Cause.RETRY, 30));
    }

    @Test
    void anInjectedDelayDoesNotWaitForTheSchedulersTick() {
        FaultsConfig none = FaultsConfig.NONE;
        List<FaultsConfig.Slow> slow = List.of(new FaultsConfig.Slow(List.of(0), 3_000_000));
        FaultsConfig faults = new FaultsConfig(
                none.odds(), 0, List.of(), List.of(), List.of(), slow, List.of(), none.disk(), none.untilNanos());
        ActorRef<Commands.Node> actor = started(0, new InjectedFaults(faults, 1));
        long sent = System.nanoTime();

        actor.tell(new NodeActor.Deliver(1, new Message.Join(7)));

        neighbour.expectMessage(Duration.ofMinutes(1), new NodeActor.Deliver(0, new Message.Join(7)));
        assertThat(System.nanoTime() - sent).isGreaterThanOrEqualTo(3_000_000);
    }

    @Test
    void changedReachabilityGoesToTheNode() {
        BitSet reachable = BitSet.valueOf(new long[] {0b101});
        started(0).tell(new NodeActor.Reachable(reachable));
        events.expectMessage(reachable);
    }

    @Test
    void aNodesExceptionIsReportedAndStopsTheActor() {
        ActorRef<Commands.Node> actor = started(0);
        actor.tell(new NodeActor.Deliver(1, new Message.NodeFailure(Report.Outcome.FAILED, "no more")));
        events.expectMessage(new Message.NodeFailure(Report.Outcome.FAILED, "no more"));
        events.expectMessage("no more");
        events.expectTerminated(actor);
    }

    @Test
    void framesAreDecodedAndOthersBecomeIncidents() {
        ActorRef<Commands.Node> actor = started(HUB);
        Message join = new Message.Join(7);
        byte[] frame = new FrameCodec(9, HUB).encode(1, join).toBytes();
        actor.tell(new TransportMessage.Frame(frame));
        events.expectMessage(join);
        assertThat(neighbour.expectMessageClass(NodeActor.Deliver.class).message())
                .isEqualTo(join);
        assertThat(events.expectMessageClass(Report.Incident.class).detail()).isEqualTo("echo");

        byte[] otherSession = new FrameCodec(8, HUB).encode(1, join).toBytes();
        for (byte[] bad : List.of(otherSession, new byte[0], new byte[300])) {
            actor.tell(new TransportMessage.Frame(bad));
            Report.Incident incident = events.expectMessageClass(Report.Incident.class);
            assertThat(incident.kind()).isEqualTo(Report.Incident.Kind.UNDECODABLE);
            assertThat(incident.node()).isEqualTo(HUB);
        }
    }

    @Test
    void aFrameBeforeTheBeginningWaitsForIt() {
        Message join = new Message.Join(7);
        started(
                0,
                new TransportMessage.Frame(
                        new FrameCodec(9, HUB).encode(HUB, 0, join).toBytes()));
        events.expectMessage(join);
        assertThat(hub.expectMessageClass(NodeActor.Deliver.class).message()).isEqualTo(join);
    }

    @Test
    void piecesAndCreditsOfUnknownSendersAreIgnored() {
        ActorRef<Commands.Node> actor = started(0);
        actor.tell(new TransportMessage.Piece(1, 0, true, true, new byte[10]));
        actor.tell(new TransportMessage.Piece(77, 0, true, true, new byte[10]));
        actor.tell(new TransportMessage.Credit(77, 4));
        actor.tell(new TransportMessage.Credit(1, 4));
        actor.tell(new NodeActor.Deliver(1, new Message.Join(7)));
        events.expectMessage(new Message.Join(7));
    }
}
