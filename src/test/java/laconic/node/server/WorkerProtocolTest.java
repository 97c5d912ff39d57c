package laconic.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import laconic.node.Message;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Report.Incident.Kind;
import laconic.node.Timer;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import org.junit.jupiter.api.Test;

/** Tests how a worker handles valid and invalid downlinks. Stream 0 is the model, stream 1 DIANA's memory h. */
class WorkerProtocolTest {

    /** I2 and I3: the memory moves when that very uplink is acknowledged, and an unacknowledged step never happened. */
    @Test
    void movesItsMemoryWhenItsUplinkCounted() {
        ServerFixture fixture = ServerFixture.diana(1);
        Message.Downlink first = fixture.out.next(Message.Downlink.class);
        Message.Uplink uplink = fixture.answer(0, first);
        assertThat(fixture.workers.get(0).replica(1).version()).isZero();
        fixture.server.onMessage(0, uplink, fixture.out);
        Message.Downlink second = fixture.out.next(Message.Downlink.class);
        assertThat(second.acknowledged()).isZero();
        fixture.answer(0, second);
        assertThat(fixture.workers.get(0).replica(1).version()).isEqualTo(1);
        // h = ½ (0 − 1), from one acknowledged uplink.
        assertThat(fixture.workers.get(0).replica(1).now()).containsExactly(-0.5, -0.5);
    }

    @Test
    void forgetsAStepThatDidNotCount() {
        Participation half = new Participation(Sampling.everyone(2), 0.5, new Participation.Deadline(100));
        ServerFixture fixture = new ServerFixture(ServerFixture.diana(2).method, half, 2, 100);
        Message.Downlink toFirst = fixture.out.next(Message.Downlink.class);
        fixture.answer(1, fixture.out.next(Message.Downlink.class));
        fixture.server.onMessage(0, fixture.answer(0, toFirst), fixture.out);
        fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, 0), fixture.out);
        fixture.out.now = ServerFixture.RETRY;
        fixture.out.sent.clear();
        fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, 1), fixture.out);
        Message.Downlink next = (Message.Downlink) fixture.out.sent.stream()
                .filter(sent -> sent.to() == 1)
                .findFirst()
                .orElseThrow()
                .message();
        assertThat(next.acknowledged()).isEqualTo(Message.Downlink.NONE);
        Message.Uplink uplink = fixture.answer(1, next);
        assertThat(fixture.workers.get(1).replica(1).version()).isZero();
        assertThat(uplink.lostBits()).isPositive();
        assertThat(fixture.workers.get(1).joining()).isFalse();
    }

    @Test
    void ignoresWhatIsOver() {
        ServerFixture fixture = ServerFixture.diana(1);
        Message.Downlink first = fixture.out.next(Message.Downlink.class);
        fixture.server.onMessage(0, fixture.answer(0, first), fixture.out);
        Message.Downlink second = fixture.out.next(Message.Downlink.class);
        fixture.answer(0, second);
        WorkerNode worker = fixture.workers.get(0);
        Recorder out = fixture.outs.get(0);
        worker.onMessage(1, first, out);
        worker.onMessage(1, like(second, 0, second.incarnation(), 9), out);
        worker.onMessage(1, like(second, second.term(), -1, 9), out);
        worker.onMessage(1, new Message.Welcome(12345, 9, 9), out);
        assertThat(out.sent).isEmpty();
        assertThat(out.reports).isEmpty();
    }

    /** Increments in between are missing: the state must be had anew. */
    @Test
    void joinsAnewAcrossAGap() {
        expectJoin(second -> offer(second, new CatchUp.Replay(5, List.of()), 0), Kind.GAP);
    }

    @Test
    void joinsAnewWhereBytesCannotBeDecoded() {
        CatchUp garbage = new CatchUp.Replay(0, List.of(new Increment(0, new byte[] {9, 9, 9})));
        expectJoin(second -> offer(second, garbage, 0), Kind.UNDECODABLE);
    }

    @Test
    void joinsAnewWhereCopiesDiffer() {
        CatchUp good = new CatchUp.Replay(0, List.of());
        expectJoin(second -> offer(second, good, 4711), Kind.DIGEST_MISMATCH);
    }

    /** Joining again would bring the same state, in an endless loop. */
    @Test
    void endsARunWhoseStateNobodyCanTake() {
        ServerFixture fixture = ServerFixture.diana(1);
        WorkerNode worker = fixture.workers.get(0);
        Recorder out = fixture.outs.get(0);
        worker.onMessage(
                1, offer(fixture.out.next(Message.Downlink.class), new CatchUp.Replay(0, List.of()), 4711), out);
        fixture.server.onMessage(0, out.next(Message.Join.class), fixture.out);
        worker.onMessage(1, fixture.out.next(Message.Welcome.class), out);
        Message.Downlink whole = fixture.out.next(Message.Downlink.class);
        worker.onMessage(1, offer(whole, whole.offers().get(0), 4711), out);

        assertThat(worker.joining()).isFalse();
        fixture.server.onMessage(0, out.next(Message.NodeFailure.class), fixture.out);
        fixture.server.onMessage(0, out.next(Message.Uplink.class), fixture.out);
        Report.Finished end = fixture.out.of(Report.Finished.class).get(0);
        assertThat(end.outcome()).isEqualTo(Report.Outcome.FAILED);
        assertThat(end.reason()).isEqualTo("in round 0, worker 0 cannot take the state that the server sent whole");
    }

    private interface Change {
        Message.Downlink of(Message.Downlink second);
    }

    private static void expectJoin(Change change, Kind kind) {
        ServerFixture fixture = ServerFixture.diana(1);
        Message.Downlink first = fixture.out.next(Message.Downlink.class);
        fixture.server.onMessage(0, fixture.answer(0, first), fixture.out);
        Message.Downlink second = fixture.out.next(Message.Downlink.class);
        WorkerNode worker = fixture.workers.get(0);
        Recorder out = fixture.outs.get(0);
        worker.onMessage(1, change.of(second), out);
        assertThat(out.lastIncident().kind()).isEqualTo(kind);
        assertThat(worker.joining()).isTrue();
        worker.onMessage(1, second, out);
        Message.Join join = out.next(Message.Join.class);
        assertThat(out.sent).as("a worker that joins takes part in nothing").isEmpty();

        worker.onTimer(out.timers.get(0), out);
        assertThat(out.next(Message.Join.class))
                .as("asked again under the same name")
                .isEqualTo(join);
        fixture.server.onMessage(0, join, fixture.out);
        worker.onMessage(1, fixture.out.next(Message.Welcome.class), out);
        fixture.server.onMessage(0, fixture.answer(0, fixture.out.next(Message.Downlink.class)), fixture.out);
        assertThat(fixture.out.closed()).hasSize(2);
        assertThat(worker.replica(0).digest()).isNotZero();
        assertThat(worker.replica(1).version()).isEqualTo(1);
        assertThat(worker.replica(1).now()).containsExactly(-0.5, -0.5);
    }

    private static Message.Downlink like(Message.Downlink d, int term, int incarnation, long round) {
        return new Message.Downlink(term, incarnation, round, d.coins(), d.acknowledged(), d.offers(), d.digest());
    }

    private static Message.Downlink offer(Message.Downlink d, CatchUp catchUp, long digest) {
        List<CatchUp> offers = List.of(catchUp, d.offers().get(1));
        return new Message.Downlink(d.term(), d.incarnation(), d.round(), d.coins(), d.acknowledged(), offers, digest);
    }
}
