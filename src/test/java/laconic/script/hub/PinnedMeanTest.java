package laconic.script.hub;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import laconic.compress.Wire;
import laconic.compress.coding.Chunks;
import laconic.math.SeededRandomness;
import laconic.method.DPsgd;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Durable;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.node.Recorder;
import laconic.node.Report;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.Timer;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.LoopCoordinatorNode;
import laconic.node.gossip.PeerCalls;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Numbers;
import laconic.script.deal.Shares;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.RemoteCalls;
import laconic.script.message.SiteNote;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the model that a ring of three sites keeps. Site 0 was lost, and still prepares its return. */
class PinnedMeanTest {

    private static final int N = 3;

    private final Plan plan = new Plan(N, new SeededRandomness(1, N), Wire.FLOAT64, 1);
    private final Recorder out = new Recorder();
    private final List<RemoteCalls> peers = IntStream.range(0, N)
            .mapToObj(peer -> new RemoteCalls(plan, peer, peer, (from, request) -> answer(peer, request)))
            .toList();
    private final List<Hand> hands = IntStream.range(0, N)
            .mapToObj(peer -> new Hand(peer, Numbers.Lane.STEPS, Ledger.EMPTY))
            .toList();
    private final List<Integer> exporters = new ArrayList<>();
    private final CompletableFuture<LoopRequest.Bulk> file = new CompletableFuture<>();
    private LoopHub hub;
    private long granted;

    private CompletableFuture<?> answer(int peer, LoopRequest<?> request) {
        if (request instanceof LoopRequest.Export) {
            exporters.add(peer);
            return file;
        }
        return request instanceof LoopRequest.PeerAverage
                ? completedFuture(new PeerCalls.Averaged(true, 0, 1, 7))
                : new CompletableFuture<>();
    }

    @BeforeEach
    void loseSiteAndTakeMean() {
        DPsgd method = new DPsgd(new double[N][2], t -> 0.1, DPsgd.Order.ADAPT_THEN_COMBINE, false);
        Evaluator evaluator = x -> new Evaluator.Evaluation(1, 1, Double.NaN);
        Schedule schedule =
                Schedules.of(evaluator, 1000, Double.NaN, Stop.after(1000), new Durable.Policy(Durable.Mode.STRICT, 1));
        LoopCoordinatorNode coordinator =
                new LoopCoordinatorNode(plan, schedule, method, MixingMatrix.metropolis(Graph.ring(N)));
        hub = new LoopHub(coordinator, plan, 1, 0, false, null, Chunks::inMemory);
        hub.onStart(out);
        IntStream.range(0, N).forEach(this::sendNote);

        hub.onPeers(BitSet.valueOf(new long[] {0b1110}), out);
        hub.onPeers(BitSet.valueOf(new long[] {0b1111}), out);
        sendNote(1);
        for (int peer = 1; peer < N; peer++) {
            hub.onMessage(peer, new Message.PeerStatus(1, new double[0], 0, 0, 0, 0, 0, 0), out);
        }
        deliver();
    }

    private void sendNote(int peer) {
        hands.get(peer).onSite(new Hand.Site(new Shares(peer, List.of(1L, 1L, 1L)), false, -1));
        SiteNote site = new SiteNote(peer, List.of("Oslo", "Lima", "Pune"), List.of(9L, 9L, 9L), true, null, Map.of());
        peers.get(peer)
                .call(N, new Note(Note.Status.NONE, Map.of(0, hands.get(peer).note(0)), null, null, site));
        deliver();
    }

    /** Delivers all calls and replies, and fires the hub's timers that have no delay. */
    private void deliver() {
        List<Recorder> outboxes = peers.stream().map(peer -> new Recorder()).toList();
        do {
            while (!out.sent.isEmpty()) {
                Recorder.Sent sent = out.sent.remove();
                granted = sent.message() instanceof Message.Grant grant ? grant.tick() : granted;
                peers.get(sent.to()).onMessage(N, sent.message(), outboxes.get(sent.to()));
            }
            for (int peer = 0; peer < N; peer++) {
                Recorder own = outboxes.get(peer);
                peers.get(peer).flush(own);
                while (!own.sent.isEmpty()) {
                    hub.onMessage(peer, own.next(Message.class), out);
                }
            }
            for (int due = out.delays.indexOf(0L); due >= 0; due = out.delays.indexOf(0L)) {
                out.delays.remove(due);
                hub.onTimer(out.timers.remove(due), out);
            }
        } while (!out.sent.isEmpty());
    }

    @Test
    void theFileComesFromAPeerThatHasTakenTheMean() {
        assertThat(exporters).containsExactly(1);
    }

    @Test
    void thePeersHoldTheirMeanUntilItsFileHasCome() {
        hub.onTimer(new Timer(Timer.Cause.RETRY, 0), out);
        deliver();
        assertThat(granted).isOne();

        file.complete(new LoopRequest.Bulk(1, List.of(new byte[8])));
        deliver();
        hub.onTimer(new Timer(Timer.Cause.RETRY, 0), out);
        deliver();

        assertThat(out.of(Report.ModelFile.class)).hasSize(1);
        assertThat(granted).isEqualTo(2);
    }
}
