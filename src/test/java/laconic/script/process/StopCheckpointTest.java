package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.WorkerDisk;
import laconic.script.message.KeptAtStop;
import laconic.script.worker.LoopCheckpoints;
import laconic.script.worker.LoopCheckpoints.Kept;
import org.junit.jupiter.api.Test;

/** Tests what a worker keeps when its run ends early, and what it says. */
class StopCheckpointTest {

    private static final long MINUTE = 60_000_000_000L;

    private final LoopCheckpoints checkpoints = new LoopCheckpoints();
    private final CompletableFuture<Void> script = new CompletableFuture<>();
    private final StopCheckpoint stop =
            new StopCheckpoint(checkpoints, round -> script.thenRun(() -> checkpoints.onKept(new Kept(round, 90))));
    private int writes;
    private boolean isDiskFull;

    private final Node node = new NodeWrapper(null) {
        @Override
        public long keepNewestModel() throws WorkerDisk.Failure {
            writes++;
            if (isDiskFull) {
                throw new WorkerDisk.Failure(new IOException("no space"));
            }
            return 30;
        }
    };

    @Test
    void aRoundThatNeverComesIsReplacedByTheHeldModelBeforeTheScriptEnds() {
        stop.request(32);
        stop.write(node, MINUTE);
        assertThat(stop.close()).isNotDone();

        script.complete(null);

        assertThat(stop.write(node, MINUTE).join()).isEqualTo(new KeptAtStop.Written(90));
        assertThat(writes).isOne();
        assertThat(stop.keptRound()).isEqualTo(30);
    }

    @Test
    void theRequestedCheckpointIsNotReplaced() {
        for (long round : new long[] {10, 20}) { // The first machine is killed during the first stop.
            CompletableFuture<Long> requested = stop.request(round);
            assertThat(checkpoints.isWanted(round)).isTrue();
            checkpoints.onKept(new Kept(round, 3 * round));
            assertThat(requested).isCompletedWithValue(round);
        }

        assertThat(stop.write(node, MINUTE).join()).isEqualTo(new KeptAtStop.Written(60));
        assertThat(stop.keptRound()).isZero();
        assertThat(writes).isZero();
    }

    @Test
    void aBusyScriptDoesNotCostTheModel() {
        assertThat(stop.write(node, 1).join()).isEqualTo(new KeptAtStop.OnlyModel(30));
    }

    @Test
    void aFullDiskIsNamed() {
        isDiskFull = true;
        assertThat(stop.write(node, MINUTE).join().sentence()).contains("no space", "are lost");
    }

    @Test
    void aRunThatItsHubHasEndedKeepsItsCheckpoint() {
        stop.close();
        assertThat(stop.write(node, MINUTE).join()).isNull();
        assertThat(writes).isZero();
    }
}
