package laconic.simulator.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import laconic.compress.Wire;
import laconic.compress.coding.Chunks;
import laconic.math.SeededRandomness;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.event.Logged;
import laconic.node.event.WorkerNames;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;
import laconic.script.hub.LoopHub;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.RemoteCalls;
import laconic.script.worker.LoopNode;
import laconic.script.worker.Peers;
import org.junit.jupiter.api.Test;

/** Tests moments that {@link MainJob} rarely meets, or that a time-out hides there. No time passes here. */
class LoopNodesTest {

    private static final int HUB = 2;
    private static final Plan PLAN = new Plan(HUB, new SeededRandomness(1, HUB), Wire.FLOAT32, 1_000_000_000L);

    private static final Node WITHOUT_ROUNDS = new Node() {
        @Override
        public void onStart(Outbox out) {}

        @Override
        public void onMessage(int from, Message message, Outbox out) {}

        @Override
        public void onTimer(Timer timer, Outbox out) {}
    };

    private final Recorder out = new Recorder();
    private long processes;

    private <R> CompletableFuture<R> call(int from, int to, Node callee, LoopRequest<R> request) {
        RemoteCalls calls = new RemoteCalls(PLAN, from, ++processes, null);
        CompletableFuture<R> result = calls.call(to, request);
        calls.flush(out);
        callee.onMessage(from, out.next(Message.Call.class), out);
        while (!out.sent.isEmpty()) {
            calls.onMessage(to, out.next(Message.Reply.class), out);
        }
        return result;
    }

    private long draw(Node hub, int worker, Hand hand) {
        hand.draw(0, 1);
        Note note = new Note(Note.Status.NONE, Map.of(0, hand.note(0)), null, null, null);
        hand.onBoard(call(worker, HUB, hub, note).getNow(null).hands().get(0));
        return hand.draw(0, 1);
    }

    @Test
    void theStepOfAnUnreachableWorkerIsDealtAgainAtOnce() {
        Node hub = new LoopHub(WITHOUT_ROUNDS, PLAN, 1, 0, false, null, null);
        Hand survivor = new Hand(1, Numbers.Lane.STEPS, Ledger.EMPTY);
        assertThat(draw(hub, 1, new Hand(2, Numbers.Lane.STEPS, Ledger.EMPTY))).isZero();
        assertThat(draw(hub, 0, survivor)).isEqualTo(Hand.WAIT);

        hub.onPeers(BitSet.valueOf(new long[] {0b101}), out);

        assertThat(draw(hub, 0, survivor)).isZero();
    }

    private void log(Node hub, int worker, long step) {
        Logged logged = new Logged(Map.of("accuracy", List.of(new Logged.Value(step, 0.5, 1))));
        call(worker, HUB, hub, new Note(Note.Status.NONE, Map.of(), null, null, null, logged));
    }

    private List<Long> loggedSteps() {
        return out.of(Report.Script.class).stream()
                .flatMap(each ->
                        (each.event() instanceof Logged.Lines it ? it.lines() : List.<Logged.Line>of()).stream())
                .map(Logged.Line::step)
                .toList();
    }

    @Test
    void loggedNumbersComeWithTheProgressAndAtOnceBeforeAStop() {
        LoopHub hub = new LoopHub(WITHOUT_ROUNDS, PLAN, 1, 0, false, null, null);
        log(hub, 1, 7);
        log(hub, 0, 8);
        assertThat(loggedSteps()).isEmpty();
        hub.onTimer(new Timer(Timer.Cause.CALL, 2), out);
        assertThat(loggedSteps()).containsExactly(8L, 7L);

        hub.expectStop(true);
        log(hub, 1, 9);

        assertThat(loggedSteps()).containsExactly(8L, 7L, 9L);
    }

    @Test
    void aSiteKeepsItsNameWhileItsMachineRestarts() {
        Node hub = new LoopHub(WITHOUT_ROUNDS, PLAN, 1, 0, false, null, null);
        for (String site : Arrays.asList("Lima", null)) {
            Note.Status status = new Note.Status(0, 0, null, null, new WorkerNames.Name("b", site));
            call(1, HUB, hub, new Note(status, Map.of(), null, null, null));
        }

        assertThat(out.reports)
                .containsExactly(
                        new Report.Script(HUB, 0, new WorkerNames(Map.of(1, new WorkerNames.Name("b", "Lima")))));
    }

    @Test
    void aScriptThatTheHubHasEndedIsNotBlamedForItsOpenRound() {
        StandInLoop loop = new MainJob(1).script(1, 7);
        LoopNode worker = new LoopNode(WITHOUT_ROUNDS, PLAN, 1, 7, true, true, Chunks::inMemory, (node, calls) -> loop);
        call(HUB, 1, worker, new LoopRequest.Abort());

        worker.report(new Report.Incident(Report.Incident.Kind.DECLINED, 1, 9, "train.py was ended"));

        assertThat(out.reports).isEmpty();
    }

    @Test
    void aWorkerThatReturnsAfterTheLastRoundDoesNotHoldUpTheEnd() {
        StandInLoop loop = new MainJob(1).script(1, 7);
        Node worker = new LoopNode(WITHOUT_ROUNDS, PLAN, 1, 7, true, true, Chunks::inMemory, (node, calls) -> loop);
        worker.onMessage(
                HUB, new Message.Join(0), out); // A message of the hub does not mean that a slice knows the worker.

        assertThat(call(HUB, 1, worker, new LoopRequest.End(9, true, false))).isCompletedWithValue(null);
        assertThat(loop.hasExited).isTrue();
    }

    @Test
    void allCallersGatherTheSameListAlthoughAWorkerIsLostBetweenThem() {
        Peers peers = new MainJob(1).script(0, 7).peers();
        RemoteCalls calls = new RemoteCalls(PLAN, 0, 7, null);
        peers.connect(calls);
        LoopRequest.Gather gather = new LoopRequest.Gather(new LoopRequest.Value("waiting", 3), true);
        CompletableFuture<byte[]> first = peers.first(gather);
        calls.flush(out);
        while (!out.sent.isEmpty()) {
            Message.Call call = out.next(Message.Call.class);
            calls.onMessage(HUB, new Message.Reply(call.id(), call.peer(), 1, 0, new byte[] {'5'}), out);
        }
        assertThat(first.getNow(null)).asString(StandardCharsets.UTF_8).startsWith("[0,5");

        calls.cutOff();
        CompletableFuture<byte[]> second = peers.first(gather);
        calls.flush(out);

        assertThat(second.getNow(null)).isEqualTo(first.join());
    }
}
