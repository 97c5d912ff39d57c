package laconic.node.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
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
import laconic.node.evaluation.Schedule;
import laconic.node.event.Wording;
import org.junit.jupiter.api.Test;

/** Tests that a restarted gossip coordinator grants the peers again the ticks that its predecessor granted. */
class CoordinatorReturnTest {

    private static final int N = 3;
    private static final long BITS = 70;

    private final Recorder out = new Recorder();

    private static CoordinatorNode coordinator() {
        Plan plan = new Plan(N, new SeededRandomness(1, N), Wire.FLOAT64, 1);
        DPsgd method = new DPsgd(new double[N][2], t -> 0.1, DPsgd.Order.ADAPT_THEN_COMBINE, false);
        Evaluator evaluator = x -> new Evaluator.Evaluation(1, 1, Double.NaN);
        Durable.Policy strict = new Durable.Policy(Durable.Mode.STRICT, 1);
        Schedule schedule = Schedules.of(evaluator, 10, Double.NaN, Stop.after(100), strict);
        return new CoordinatorNode(
                plan,
                schedule,
                method,
                MixingMatrix.metropolis(Graph.complete(N)),
                CoordinatorNode.Divided.STOP_MINORITY,
                new double[N][2]);
    }

    private CoordinatorNode begun() {
        CoordinatorNode coordinator = coordinator();
        coordinator.onStart(out);
        return coordinator;
    }

    private void reportPaused(CoordinatorNode coordinator, long tick, int... peers) {
        for (int peer : peers) {
            coordinator.onMessage(
                    peer, new Message.PeerStatus(tick, new double[] {peer, tick}, BITS, 0, 0, 0, 0, 0), out);
        }
    }

    @Test
    void aPeerThatHasFinishedFirstIsNotMissing() {
        CoordinatorNode coordinator = begun();
        reportPaused(coordinator, 0, 0, 1);
        coordinator.onMessage(0, new Message.NodeFailure(Report.Outcome.STOPPED, Wording.LOOP_OVER), out);
        coordinator.onPeers(BitSet.valueOf(new long[] {0b1101}), out);
        for (long tick = 10; tick <= 100; tick += 10) {
            reportPaused(coordinator, tick, 2);
        }

        assertThat(out.reports)
                .filteredOn(Report.Finished.class::isInstance)
                .flatMap(end -> ((Report.Finished) end).absent())
                .containsExactly(new Report.Absent(1, 0));
    }

    @Test
    void theLastModelsCountAlthoughTheyArriveAfterThePeersHaveLeft() {
        CoordinatorNode coordinator = begun();
        for (int peer = 0; peer < N; peer++) {
            coordinator.onMessage(peer, new Message.NodeFailure(Report.Outcome.STOPPED, Wording.LOOP_OVER), out);
        }
        reportPaused(coordinator, 7, 0, 1, 2);

        assertThat(out.reports).last().isInstanceOf(Report.Finished.class);
        assertThat(coordinator.model()).containsExactly(1, 7);
    }

    private List<Long> granted() {
        return out.sent.stream()
                .filter(sent -> sent.message() instanceof Message.Grant)
                .map(sent -> ((Message.Grant) sent.message()).tick())
                .toList();
    }

    private CoordinatorNode successor() throws DecodeException {
        int last = out.persisted.size() - 1;
        while (!out.persisted.get(last).isCheckpoint()) {
            last--;
        }
        CoordinatorNode successor = coordinator();
        successor.restore(
                out.persisted.get(last).saved(),
                out.persisted.subList(last + 1, out.persisted.size()).stream()
                        .map(Durable::saved)
                        .toList());
        return successor;
    }

    @Test
    void grantsAgainWhatWasGranted() throws DecodeException {
        CoordinatorNode first = begun();
        reportPaused(first, 10, 0, 1, 2);
        assertThat(granted()).containsExactly(10L, 10L, 10L, 20L, 20L, 20L);
        out.sent.clear();

        CoordinatorNode second = successor();
        second.onStart(out);
        assertThat(granted()).containsExactly(20L, 20L, 20L);
        reportPaused(second, 20, 0, 1, 2);
        assertThat(second.model()).containsExactly(1, 20);
    }

    /** It knows the epoch, whose processes take part in it, and what those sent that are away. */
    @Test
    void continuesInALaterEpoch() throws DecodeException {
        CoordinatorNode first = begun();
        reportPaused(first, 10, 0, 1, 2);
        BitSet without = new BitSet();
        without.set(0, 2);
        first.onPeers(without, out);
        reportPaused(first, 20, 0, 1);
        first.onMessage(2, new Message.Join(9), out);
        assertThat(first.epoch().number()).isEqualTo(1);

        CoordinatorNode second = successor();
        assertThat(second.epoch()).isEqualTo(first.epoch());
        second.onPeers(without, out);
        out.sent.clear();
        second.onStart(out);
        assertThat(granted()).containsExactly(30L, 30L);

        second.onPeers(everybody(), out);
        second.onMessage(2, new Message.Join(9), out);
        reportPaused(second, 30, 0, 1);
        assertThat(second.epoch().number()).isEqualTo(2);
        assertThat(second.epoch().processes()).containsExactly(0, 0, 9);
        assertThat(successor().epoch()).isEqualTo(second.epoch());
        long gossipBits = out.closed().get(out.closed().size() - 1).gossipBits();
        assertThat(gossipBits).isEqualTo(3 * BITS);
    }

    @Test
    void knowsSinceWhenAPeerIsAway() throws DecodeException {
        BitSet without = everybody();
        without.clear(2);
        CoordinatorNode first = begun();
        reportPaused(first, 10, 0, 1, 2);
        first.onPeers(without, out);
        reportPaused(first, 20, 0, 1);

        CoordinatorNode second = successor();
        second.onPeers(without, out);
        second.onStart(out);
        for (long tick = 30; tick <= 100; tick += 10) {
            reportPaused(second, tick, 0, 1);
        }
        assertThat(out.of(Report.Finished.class).get(0).absent()).containsExactly(new Report.Absent(2, 10));
    }

    private static BitSet everybody() {
        BitSet all = new BitSet();
        all.set(0, N + 1);
        return all;
    }
}
