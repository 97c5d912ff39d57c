package laconic.node.server;

import static laconic.Contents.contentsOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import laconic.compress.Identity;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.method.Gd;
import laconic.method.Mcm;
import laconic.method.Optimiser;
import laconic.method.ServerMethod;
import laconic.node.Message;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Report.Incident.Kind;
import laconic.node.Timer;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import org.junit.jupiter.api.Test;

/** Tests the protocol between server and workers message by message. */
class ServerProtocolTest {

    @Test
    void countsWhatItSends() {
        ServerFixture fixture = ServerFixture.gd(2);
        long bits = 8L * uplinkOf(fixture).increments().get(0).bytes().length;
        fixture.round();
        fixture.round();
        Report.RoundClosed second = fixture.out.closed().get(1);
        assertThat(second.responders()).containsExactly(0, 1);
        assertThat(second.participants()).isEqualTo(2);
        assertThat(second.upBits()).isEqualTo(4 * bits);
        // Round 0 goes out without an increment, round 1 with one, to two workers.
        assertThat(second.downBits()).isEqualTo(2 * bits);
        // γ = ½, mean gradient x − 1.5: 0, 0.75, 1.125, all exact in float32.
        assertThat(fixture.server.model()).containsExactly(1.125, 1.125);
    }

    private static Message.Uplink uplinkOf(ServerFixture fixture) {
        ServerFixture other = ServerFixture.gd(fixture.n);
        return other.answer(0, other.out.next(Message.Downlink.class));
    }

    @Test
    void countsARepeatedUplinkOnce() {
        ServerFixture fixture = ServerFixture.gd(2);
        Message.Uplink first = fixture.answer(0, fixture.out.next(Message.Downlink.class));
        fixture.server.onMessage(0, first, fixture.out);
        fixture.server.onMessage(0, first, fixture.out);
        assertThat(fixture.out.closed()).isEmpty();
        assertThat(fixture.out.lastIncident().kind()).isEqualTo(Kind.LATE);
    }

    /** What a process has sent again counts once, also when it has joined anew since. */
    @Test
    void countsRepeatsOnceAcrossAJoin() {
        ServerFixture fixture = ServerFixture.gd(1);
        WorkerNode worker = fixture.workers.get(0);
        Message.Downlink first = fixture.out.next(Message.Downlink.class);
        long bits = fixture.answer(0, first).payloadBits();
        fixture.server.onMessage(0, fixture.answer(0, first), fixture.out);
        fixture.round();
        Message.Downlink third = fixture.out.next(Message.Downlink.class);
        worker.onMessage(
                1,
                new Message.Downlink(third.term(), 0, third.round(), 0, third.acknowledged(), third.offers(), 4711),
                fixture.outs.get(0));
        fixture.server.onMessage(0, fixture.outs.get(0).next(Message.Join.class), fixture.out);
        worker.onMessage(1, fixture.out.next(Message.Welcome.class), fixture.outs.get(0));
        fixture.round();
        assertThat(fixture.out.closed()).hasSize(3);
        assertThat(fixture.out.closed().get(2).upBits()).isEqualTo(4 * bits);
    }

    /** I8: what an earlier process sent does not count any more once its successor has joined. */
    @Test
    void dropsUplinksOfAnOldIncarnation() {
        ServerFixture fixture = ServerFixture.diana(2);
        Message.Uplink old = fixture.answer(0, fixture.out.next(Message.Downlink.class));
        fixture.server.onMessage(0, fixture.restart(0, 1), fixture.out);
        fixture.server.onMessage(0, old, fixture.out);
        assertThat(fixture.out.lastIncident().kind()).isEqualTo(Kind.LATE);
        Message.Downlink toSecond = fixture.out.next(Message.Downlink.class);
        fixture.server.onMessage(1, fixture.answer(1, toSecond), fixture.out);
        assertThat(fixture.out.closed())
                .as("the round waits for the new process")
                .isEmpty();
    }

    /** A buffered uplink of a process that died before the round closed is taken back: its successor answers anew. */
    @Test
    void takesBackABufferedUplinkWhenItsWorkerJoins() {
        ServerFixture fixture = ServerFixture.diana(2);
        fixture.server.onMessage(0, fixture.answer(0, fixture.out.next(Message.Downlink.class)), fixture.out);
        Message.Downlink toSecond = fixture.out.next(Message.Downlink.class);
        fixture.server.onMessage(0, fixture.restart(0, 1), fixture.out);
        fixture.server.onMessage(1, fixture.answer(1, toSecond), fixture.out);
        assertThat(fixture.out.closed()).isEmpty();
        fixture.workers.get(0).onMessage(2, fixture.out.next(Message.Welcome.class), fixture.outs.get(0));
        fixture.server.onMessage(0, fixture.answer(0, fixture.out.next(Message.Downlink.class)), fixture.out);
        assertThat(fixture.out.closed()).hasSize(1);
        assertThat(fixture.server.shared(1, 0).version()).isEqualTo(1);
    }

    /** A process that dies over and over in one round, answering each time, while another worker is slow. */
    @Test
    void bearsAnyNumberOfReturnsInOneRound() {
        ServerFixture fixture = ServerFixture.diana(2);
        Message.Downlink first = fixture.out.next(Message.Downlink.class);
        Message.Downlink toSecond = fixture.out.next(Message.Downlink.class);
        List<Message.Uplink> answers = new ArrayList<>(List.of(fixture.answer(0, first)));
        fixture.server.onMessage(0, answers.get(0), fixture.out);
        for (int process = 1; process < 20; process++) {
            fixture.server.onMessage(0, fixture.restart(0, process), fixture.out);
            fixture.workers.get(0).onMessage(2, fixture.out.next(Message.Welcome.class), fixture.outs.get(0));
            answers.add(fixture.answer(0, fixture.out.next(Message.Downlink.class)));
            fixture.server.onMessage(0, answers.get(process), fixture.out);
        }
        answers.add(fixture.answer(1, toSecond));
        fixture.server.onMessage(1, answers.get(20), fixture.out);
        assertThat(fixture.out.closed()).hasSize(1);
        assertThat(fixture.out.closed().get(0).upBits())
                .as("all have been sent")
                .isEqualTo(
                        answers.stream().mapToLong(Message.Uplink::payloadBits).sum());
        assertThat(fixture.server.shared(1, 0).version()).isEqualTo(1);
    }

    /** A join may come many times: it is one incarnation, and every copy is answered, for the welcome may be lost. */
    @Test
    void takesARepeatedJoinForOne() {
        ServerFixture fixture = ServerFixture.gd(2);
        Message.Join join = fixture.restart(0, 7);
        fixture.out.sent.clear();
        for (int k = 0; k < 5; k++) {
            fixture.server.onMessage(0, join, fixture.out);
        }
        assertThat(fixture.out.incidents())
                .filteredOn(i -> i.kind() == Kind.JOINED)
                .hasSize(1);
        assertThat(fixture.out.sent)
                .filteredOn(sent -> sent.message() instanceof Message.Welcome)
                .hasSize(5)
                .allMatch(sent -> ((Message.Welcome) sent.message()).incarnation() == (1 << 16) + 1);
        assertThat(fixture.out.sent)
                .filteredOn(sent -> sent.message() instanceof Message.Downlink)
                .hasSize(1);
    }

    /** Two processes of one worker never share a join's name, however often each has joined. */
    @Test
    void namesEveryJoinDifferently() {
        ServerFixture fixture = ServerFixture.gd(1);
        Set<Long> names = new HashSet<>();
        for (int process = 0; process < 20; process++) {
            long name = fixture.restart(0, process).nonce();
            names.add(name);
            for (int again = 1; again < 20; again++) {
                Recorder out = fixture.outs.get(0);
                fixture.workers.get(0).onMessage(1, new Message.Welcome(name, 1, again), out);
                Message.Downlink newer = new Message.Downlink(1, again + 1, 0, 0, Message.Downlink.NONE, List.of(), 0);
                fixture.workers.get(0).onMessage(1, newer, out);
                name = out.next(Message.Join.class).nonce();
                names.add(name);
            }
        }
        assertThat(names).hasSize(400);
    }

    @Test
    void refusesUplinksThatNoWorkerSends() {
        ServerFixture fixture = ServerFixture.diana(2);
        Message.Uplink good = fixture.answer(0, fixture.out.next(Message.Downlink.class));
        byte[] garbage = {1, 2, 3, 4, 5};
        long[] versions = good.versions();
        List<Message.Uplink> bad = List.of(
                with(good, versions, List.of(new Increment(0, garbage))),
                with(
                        good,
                        versions,
                        List.of(good.increments().get(0), good.increments().get(0))),
                with(good, new long[] {0}, good.increments()),
                with(good, new long[] {99, 0}, good.increments()),
                with(good, new long[] {-5, 0}, good.increments()),
                with(good, new long[] {0, 1}, good.increments()));
        for (Message.Uplink uplink : bad) {
            fixture.server.onMessage(0, uplink, fixture.out);
            assertThat(fixture.out.lastIncident().kind()).isEqualTo(Kind.UNDECODABLE);
        }
        assertThat(fixture.out.incidents()).hasSize(bad.size());
        fixture.server.onMessage(0, good, fixture.out);
        fixture.server.onMessage(1, fixture.answer(1, fixture.out.next(Message.Downlink.class)), fixture.out);
        assertThat(fixture.out.closed()).hasSize(1);
    }

    private static Message.Uplink with(Message.Uplink good, long[] versions, List<Increment> increments) {
        return new Message.Uplink(good.incarnation(), good.round(), versions, increments, 0, 0);
    }

    /** Below quorum a round is asked again with the same bytes, and only those whose answers are missing are asked. */
    @Test
    void asksAgainWithTheSameBytes() {
        Participation strict = new Participation(Sampling.everyone(2), 1, new Participation.Deadline(100));
        ServerFixture fixture = new ServerFixture(ServerFixture.gradientDescent(2), strict, 2, 100);
        fixture.round();
        Message.Downlink first = fixture.out.next(Message.Downlink.class);
        Message.Downlink second = fixture.out.next(Message.Downlink.class);
        fixture.server.onMessage(0, fixture.answer(0, first), fixture.out);
        fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, 1), fixture.out);
        assertThat(fixture.out.sent).as("it may be at work").isEmpty();
        fixture.out.now = ServerFixture.RETRY;
        fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, 1), fixture.out);
        assertThat(fixture.out.lastIncident().kind()).isEqualTo(Kind.ASKED_AGAIN);
        assertThat(fixture.out.sent).hasSize(1);
        Message.Downlink again = fixture.out.next(Message.Downlink.class);
        assertThat(again).has(contentsOf(second));
        Message.Uplink uplink = fixture.answer(1, second);
        Message.Uplink repeated = fixture.answer(1, again);
        assertThat(repeated).as("nothing is computed again").isEqualTo(uplink);
        assertThat(fixture.server.model()).as("nothing moves before the close").containsExactly(0.75, 0.75);
    }

    /** A request that arrived is not repeated; a lost one is retried soon. */
    @Test
    void doesNotAskAWorkerAgainThatIsAtWork() {
        ServerFixture fixture = ServerFixture.diana(2);
        Message.Downlink first = fixture.out.next(Message.Downlink.class);
        fixture.out.next(Message.Downlink.class);
        fixture.out.now = ServerFixture.RETRY / 2;
        fixture.server.onMessage(0, new Message.Heartbeat(first.round(), ServerFixture.RETRY), fixture.out);
        fixture.server.onMessage(1, new Message.Heartbeat(first.round() - 1, ServerFixture.RETRY), fixture.out);
        fixture.out.now = 2 * ServerFixture.RETRY;
        fixture.server.onTimer(fixture.out.timers.get(0), fixture.out);
        assertThat(fixture.out.sent).extracting(Recorder.Sent::to).containsExactly(1);
    }

    @Test
    void closesAtTheDeadlineWithAQuorum() {
        Participation half = new Participation(Sampling.everyone(2), 0.5, new Participation.Deadline(100));
        ServerFixture fixture = new ServerFixture(ServerFixture.gradientDescent(2), half, 2, 100);
        assertThat(fixture.out.delays).containsExactly(100L);
        fixture.server.onMessage(0, fixture.answer(0, fixture.out.next(Message.Downlink.class)), fixture.out);
        fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, 7), fixture.out);
        assertThat(fixture.out.closed()).as("a deadline of another round").isEmpty();
        fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, 0), fixture.out);
        assertThat(fixture.out.closed()).hasSize(1);
        assertThat(fixture.out.closed().get(0).responders()).containsExactly(0);
    }

    /** A late uplink does not count, but it says what its worker has: that is not sent again. */
    @Test
    void takesNoteOfTheVersionsInALateUplink() {
        Participation half = new Participation(Sampling.everyone(2), 0.5, new Participation.Deadline(100));
        ServerFixture fixture = new ServerFixture(ServerFixture.gradientDescent(2), half, 2, 100);
        Message.Downlink toFirst = fixture.out.next(Message.Downlink.class);
        Message.Downlink toSecond = fixture.out.next(Message.Downlink.class);
        for (long round = 0; round < 5; round++) {
            Message.Uplink late = fixture.answer(1, toSecond);
            fixture.server.onMessage(0, fixture.answer(0, toFirst), fixture.out);
            fixture.server.onTimer(new Timer(Timer.Cause.DEADLINE, round), fixture.out);
            toFirst = fixture.out.next(Message.Downlink.class);
            assertThat(fixture.out.sent).as("the second owes an answer").isEmpty();
            fixture.server.onMessage(1, late, fixture.out);
            assertThat(fixture.out.lastIncident().kind()).isEqualTo(Kind.LATE);
            toSecond = fixture.out.next(Message.Downlink.class);
            CatchUp.Replay replay = (CatchUp.Replay) toSecond.offers().get(0);
            assertThat(replay.from()).isEqualTo(round);
            assertThat(replay.increments()).hasSize(1);
        }
        assertThat(fixture.out.of(Report.Evaluated.class).get(5).row().resyncs())
                .isZero();
    }

    /** Without a deadline a round ends when all that are believed reachable have answered; who is back is asked. */
    @Test
    void waitsForThoseThatAreReachable() {
        ServerFixture fixture = ServerFixture.gd(3);
        fixture.server.onMessage(0, fixture.answer(0, fixture.out.next(Message.Downlink.class)), fixture.out);
        fixture.server.onMessage(1, fixture.answer(1, fixture.out.next(Message.Downlink.class)), fixture.out);
        fixture.out.sent.clear();
        fixture.server.onPeers(reachable(0, 1, 3), fixture.out);
        assertThat(fixture.out.closed()).hasSize(1);
        assertThat(fixture.out.sent).extracting(Recorder.Sent::to).containsExactly(0, 1);
        fixture.out.sent.clear();
        fixture.server.onPeers(reachable(0, 1, 2, 3), fixture.out);
        assertThat(fixture.out.sent).extracting(Recorder.Sent::to).containsExactly(2);
    }

    private static BitSet reachable(int... nodes) {
        BitSet set = new BitSet();
        for (int node : nodes) {
            set.set(node);
        }
        return set;
    }

    /** A reader that is behind gets the increments it lacks, or the whole state where that is fewer bits. */
    @Test
    void catchesUpTheCheaperWay() {
        double[] zero = new double[100];
        ServerMethod dense = new Gd(2, zero, Optimiser.plain(0.5), new Identity(), 1);
        TopK one = new TopK(Size.count(1));
        ServerMethod sparse = new Mcm(2, zero, Optimiser.plain(0.5), 1, 1, 0, new Identity(), one, zero, false);

        ServerFixture behindByDense = afterFourRoundsWithoutTheFirst(dense);
        assertThat(firstOffer(behindByDense)).isInstanceOf(CatchUp.Snapshot.class);
        ServerFixture behindBySparse = afterFourRoundsWithoutTheFirst(sparse);
        assertThat(firstOffer(behindBySparse)).isInstanceOf(CatchUp.Replay.class);
        assertThat(((CatchUp.Replay) firstOffer(behindBySparse)).increments()).hasSize(5);
        for (ServerFixture fixture : List.of(behindByDense, behindBySparse)) {
            fixture.round();
            assertThat(fixture.workers.get(0).replica(0).version()).isEqualTo(5);
            assertThat(fixture.out.incidents()).isEmpty();
            assertThat(fixture.out.of(Report.Evaluated.class).get(6).row().resyncs())
                    .isZero();
        }
    }

    private static ServerFixture afterFourRoundsWithoutTheFirst(ServerMethod method) {
        Sampling sampling = new Sampling() {
            @Override
            public int[] sample(long round) {
                return round % 5 == 0 ? new int[] {0, 1} : new int[] {1};
            }

            @Override
            public double probability() {
                return 1;
            }
        };
        ServerFixture fixture =
                new ServerFixture(method, new Participation(sampling, 1, Participation.Deadline.NONE), 2, 100);
        for (int round = 0; round < 5; round++) {
            fixture.round();
        }
        return fixture;
    }

    private static CatchUp firstOffer(ServerFixture fixture) {
        return ((Message.Downlink) fixture.out.sent.peek().message()).offers().get(0);
    }

    @Test
    void whatALostRelayHasSwallowedIsAskedForAtOnce() {
        ServerFixture run = ServerFixture.gd(2);
        run.server.onMessage(0, run.answer(0, run.out.next(Message.Downlink.class)), run.out);
        run.out.sent.clear();
        run.server.onNewRelay(run.out);
        assertThat(run.out.sent).extracting(each -> each.to()).containsExactly(1);
    }
}
