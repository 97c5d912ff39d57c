package laconic.node.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import laconic.math.StateVector;
import laconic.node.Gradients;
import laconic.node.Recorder;
import laconic.node.WorkerDisk;
import laconic.script.worker.LoopCheckpoints;
import org.junit.jupiter.api.Test;

/** Tests in which ticks a peer writes its checkpoint around a stop. A tick takes a second, and every twentieth has a regular checkpoint. */
class PeerCheckpointsTest {

    private static final class Loop implements Gradients {

        final LoopCheckpoints requests = new LoopCheckpoints();
        final List<Long> written = new ArrayList<>();
        long tick;

        @Override
        public void begin(long round) {}

        @Override
        public boolean gradient(double[] x, double[] into) {
            return true;
        }

        @Override
        public boolean wantsCheckpoint(long round) {
            return requests.isWanted(round);
        }

        @Override
        public void checkpointed() {
            written.add(tick);
        }
    }

    private static List<Long> written(long stop, long ticks) {
        Loop loop = new Loop();
        loop.requests.request(stop);
        Recorder out = new Recorder();
        PeerCheckpoints checkpoints = new PeerCheckpoints(WorkerDisk.NONE, 0, loop, 20, StateVector.of(new double[1]));
        for (; loop.tick < ticks; loop.tick++) {
            out.now = Duration.ofSeconds(loop.tick).toNanos();
            checkpoints.writeIfDue(loop.tick, out);
        }
        return loop.written;
    }

    @Test
    void aRegularCheckpointDoesNotReplaceThatOfAStop() {
        assertThat(written(39, 45)).containsExactly(20L, 39L);
    }

    @Test
    void aStopInATickWithARegularCheckpointWritesOnce() {
        assertThat(written(40, 45)).containsExactly(20L, 40L);
    }

    @Test
    void aRunThatOutlivesItsStopWritesRegularCheckpointsAgain() {
        assertThat(written(39, 105)).containsExactly(20L, 39L, 80L, 100L);
    }
}
