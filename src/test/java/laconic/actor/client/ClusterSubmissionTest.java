package laconic.actor.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.FrameSender;
import laconic.actor.wire.TransportMessage;
import laconic.network.ClusterException;
import laconic.network.Release;
import laconic.network.frame.FrameCodec;
import laconic.node.Report;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a client that submits a run retries when messages to or from the server are lost. */
class ClusterSubmissionTest {

    private static final ActorTestKit KIT = ActorTestKit.create("laconic", AkkaSettings.embedded());
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long SESSION = 7;

    private final TestProbe<Commands.Contact> contact = KIT.createTestProbe();
    private final TestProbe<Commands.Server> server = KIT.createTestProbe();
    private final TestProbe<Commands.Run> run = KIT.createTestProbe();
    private final List<String> notices = new ArrayList<>();
    private CompletableFuture<ClusterSubmission> begun;

    @BeforeEach
    void submit() {
        BlockingClient blockingClient = new BlockingClient(notices::add);
        KIT.spawn(blockingClient.actor(List.of(contact.getRef())));
        begun = CompletableFuture.supplyAsync(() -> {
            try {
                return ClusterSubmission.begun(
                        blockingClient,
                        false,
                        client -> new Control.Submit("x", 1, false, Release.NUMBER, client, ""),
                        notices::add);
            } catch (ClusterException | InterruptedException e) {
                throw new CompletionException(e);
            }
        });
        found(server.getRef());
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private void found(ActorRef<Commands.Server> there) {
        contact.expectMessageClass(Control.Find.class, LIMIT)
                .client()
                .tell(new Control.Found(List.of(there), List.of(), Release.NUMBER));
    }

    private Control.Started started() {
        return new Control.Started(SESSION, false, -1, "x", run.getRef());
    }

    @Test
    @Tag("long")
    void retriesUntilItsRunHasStarted() {
        Control.Submit lost = server.expectMessageClass(Control.Submit.class, LIMIT);
        Control.Submit received = server.expectMessageClass(Control.Submit.class, LIMIT);
        assertThat(received).isEqualTo(lost);
        received.client().tell(started());
        assertThat(begun.join().session()).isEqualTo(SESSION);
    }

    @Test
    void takesReportsThatCameBeforeTheWordThatItStarted() throws Exception {
        ActorRef<Commands.Submit> client =
                server.expectMessageClass(Control.Submit.class, LIMIT).client();
        Report.Finished end = new Report.Finished(Report.Outcome.STOPPED, "rounds", new double[] {1});
        FrameSender frameSender =
                new FrameSender(0, true, 10, message -> client.tell((TransportMessage.Piece) message));
        frameSender.send(new FrameCodec(SESSION, 0).encode(0, end), 0);
        client.tell(new Control.Notice("it waits for its turn"));
        client.tell(started());
        List<Report> reports = new ArrayList<>();
        begun.join().follow(reports::add);
        assertThat(reports).singleElement().extracting("reason").isEqualTo("rounds");
        assertThat(run.expectMessageClass(TransportMessage.Credit.class, LIMIT).received())
                .isEqualTo(1);
        assertThat(notices).containsExactly("it waits for its turn");
    }

    @Test
    void asksTheSuccessorOfAServerThatIsLostBeforeItHasTheRun() {
        server.expectMessageClass(Control.Submit.class, LIMIT);
        server.stop();
        TestProbe<Commands.Server> successor = KIT.createTestProbe();
        found(successor.getRef());
        successor.expectMessageClass(Control.Submit.class, LIMIT).client().tell(started());
        assertThat(begun.join().session()).isEqualTo(SESSION);
    }

    @Test
    void refusesAClusterOfAnotherRelease() {
        server.expectMessageClass(Control.Submit.class, LIMIT);
        server.stop();
        contact.expectMessageClass(Control.Find.class, LIMIT)
                .client()
                .tell(new Control.Found(List.of(), List.of(), Release.NUMBER + 1));

        assertThatThrownBy(begun::join)
                .cause()
                .hasMessage("the cluster runs another release of Laconic: install the same one on all machines");
    }

    @Test
    void saysThatTheServerWasLostWithTheRun() {
        server.expectMessageClass(Control.Submit.class, LIMIT).client().tell(started());
        ClusterSubmission following = begun.join();
        run.stop();
        assertThatThrownBy(() -> following.follow(report -> {}))
                .isInstanceOf(ClusterException.class)
                .hasMessageEndingWith("was lost");
    }
}
