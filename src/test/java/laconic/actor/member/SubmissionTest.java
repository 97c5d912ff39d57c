package laconic.actor.member;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import laconic.actor.host.Programs;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.rules.MemberReservations;
import laconic.actor.web.LivePage;
import laconic.actor.wire.AkkaSettings;
import laconic.network.Release;
import laconic.report.metrics.NodeMetrics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests that a client's repeated submission starts only one run. */
class SubmissionTest {

    private static final ActorTestKit KIT = ActorTestKit.create("laconic", AkkaSettings.embedded());
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static Control.Submit submit(ActorRef<Commands.Submit> client) {
        return new Control.Submit("x", 1, false, Release.NUMBER, client, "");
    }

    @Test
    void neitherARetryNorAClientOfAnotherReleaseStartsARun() {
        AtomicInteger assembled = new AtomicInteger();
        NodeMetrics metrics = new NodeMetrics("server", "test", NodeMetrics.Limits.DEFAULT);
        ActorRef<Commands.Server> server = KIT.spawn(ServerActor.create(new RunActor.Host(
                text -> {
                    assembled.incrementAndGet();
                    return Programs.program(
                            2, false, new TreeMap<>(), (number, process, returning, watch) -> new BoundsTest.Idle());
                },
                metrics,
                metrics.runs(),
                new LivePage("server", "test"),
                new MemberReservations<>(),
                LIMIT,
                null,
                0)));
        TestProbe<Commands.Submit> client = KIT.createTestProbe();
        server.tell(new Control.Submit("x", 1, false, Release.NUMBER - 1, client.getRef(), ""));
        client.expectMessage(LIMIT, new Control.Rejected(2, "the cluster " + Release.OTHER, false));
        server.tell(submit(client.getRef()));
        Control.Started lost = client.expectMessageClass(Control.Started.class, LIMIT);
        server.tell(submit(client.getRef()));
        assertThat(client.fishForMessage(
                                LIMIT,
                                it -> it instanceof Control.Started
                                        ? FishingOutcomes.complete()
                                        : FishingOutcomes.continueAndIgnore())
                        .get(0))
                .isEqualTo(lost);
        assertThat(assembled).hasValue(1);
        metrics.close();
    }
}
