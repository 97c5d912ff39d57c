package laconic.node.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.BitSet;
import laconic.compress.Wire;
import laconic.math.SeededRandomness;
import laconic.method.DPsgd;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.DeclinedException;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.node.Recorder;
import laconic.node.Report;
import org.junit.jupiter.api.Test;

/** Tests a peer that sends its model to its neighbour and then waits for a gradient from an external process. */
class WaitingPeerTest {

    private boolean there;
    private String reason;
    private final Recorder out = new Recorder();
    private final PeerNode peer = new PeerNode(
            new DPsgd(new double[2][2], t -> 0.5, DPsgd.Order.COMBINE_THEN_ADAPT, false),
            new Plan(2, new SeededRandomness(1, 2), Wire.FLOAT64, 1),
            MixingMatrix.metropolis(Graph.complete(2)),
            0,
            new Gradients() {
                @Override
                public void begin(long tick) {
                    // The same at every tick.
                }

                @Override
                public boolean gradient(double[] x, double[] into) {
                    if (reason != null) {
                        throw new DeclinedException(reason);
                    }
                    Arrays.fill(into, 1);
                    return there;
                }
            },
            Epoch.FIRST);

    private void granted(Epoch epoch) {
        peer.onMessage(2, new Message.Grant(epoch.tick() + 5, epoch, new BitSet()), out);
    }

    /** The peer was partitioned and continues at another tick. */
    private static Epoch returning() {
        BitSet returning = new BitSet();
        returning.set(0);
        return new Epoch(1, 7, 1, new long[] {0, 0}, returning);
    }

    @Test
    void showsItsIncrementOnceAndEndsItsStepBeforeAnythingElse() {
        granted(Epoch.first(2));
        assertThat(out.next(Message.Exchange.class).offer().version()).isEqualTo(1);
        granted(returning());
        assertThat(peer.epoch().number()).isZero();
        assertThat(out.sent).isEmpty();

        there = true;
        peer.onTimer(out.awaited.get(0), out);
        assertThat(peer.model()).containsExactly(-0.5, -0.5);
        assertThat(out.sent).isEmpty();
        granted(returning());
        assertThat(peer.epoch().number()).isEqualTo(1);
        assertThat(out.next(Message.Exchange.class).offer().version()).isEqualTo(8);
    }

    @Test
    void endsTheRunWhereItsGradientIsDeclined() {
        reason = "its process has died three times";
        granted(Epoch.first(2));
        assertThat(out.sent.getLast().message())
                .isEqualTo(new Message.NodeFailure(Report.Outcome.FAILED, "peer 0, step 0: " + reason));
        assertThat(out.lastIncident().kind()).isEqualTo(Report.Incident.Kind.DECLINED);
    }
}
