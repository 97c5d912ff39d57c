package laconic.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import laconic.node.Message;
import laconic.node.Report;
import laconic.node.event.Wording;
import org.junit.jupiter.api.Test;

/** Tests when a server of four workers, two of which are a quorum, waits for those that it cannot reach. */
class AbsentWorkersTest {

    private final ServerFixture run = ServerFixture.gd(4);

    private void reach(int workers) {
        BitSet reachable = new BitSet();
        reachable.set(0, workers);
        run.server.onPeers(reachable, run.out);
    }

    private void answer(int worker) {
        Message downlink = run.out.sent.stream()
                .filter(each -> each.to() == worker)
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .message();
        run.workers.get(worker).onMessage(4, downlink, run.outs.get(worker));
        run.server.onMessage(worker, run.outs.get(worker).sent.removeLast().message(), run.out);
    }

    @Test
    void belowItsQuorumItLacksWorkers() {
        reach(1);
        assertThat(run.server.lacksNodes()).isFalse();
        answer(0);
        assertThat(run.server.lacksNodes()).isTrue();
        reach(2);
        assertThat(run.server.lacksNodes()).isFalse();
    }

    @Test
    void aWorkerThatHasFinishedCountsForTheQuorum() {
        reach(2);
        run.server.onMessage(0, new Message.NodeFailure(Report.Outcome.STOPPED, Wording.LOOP_OVER), run.out);
        answer(1);
        assertThat(run.server.rounds()).isEqualTo(1);
    }
}
