package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.WorkerDisk;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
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

    private CompletableFuture<LoopRequest.Saved> request(long round) {
        stop.storeIn(new StopCheckpoint.Disk("lima", Optional.of(Path.of("state")), Optional.empty(), 0));
        return stop.request(new LoopRequest.Checkpoint(round, true));
    }

    @Test
    void aRefusedStopNamesItsCauseAndLeavesNoTrace() {
        CompletableFuture<LoopRequest.Saved> refused = request(10);
        assertThat(stop.isWanted(10)).isTrue();
        stop.onFailure("no space");
        assertThat(refused.join().kept()).isEqualTo(new KeptAtStop.Unwritable("lima: state: no space"));

        request(12); // Another site has failed this time.
        assertThat(stop.isWanted(12)).isTrue();
        checkpoints.onKept(new Kept(12, 36));
        stop.cancel();
        script.complete(null);

        assertThat(stop.isFinal()).isFalse();
        assertThat(stop.write(node, MINUTE).join()).isEqualTo(new KeptAtStop.Written(90));
    }

    @Test
    void aWorkerNamesTheStepOfTheRunAndNotItsOwn() {
        request(10);
        stop.isWanted(10);
        checkpoints.onKept(new Kept(10, 35));
        stop.agree(new LoopRequest.StopAt(10, 25)).join();

        assertThat(stop.isFinal()).isTrue();
        assertThat(stop.write(node, MINUTE).join()).isEqualTo(new KeptAtStop.Written(25));
    }

    @Test
    void withoutAStateFolderNoCheckpointIsPromised() {
        KeptAtStop none = new KeptAtStop.Unwritable("this machine: LACONIC_STATE is empty");

        assertThat(stop.request(new LoopRequest.Checkpoint(10, true)).join().kept())
                .isEqualTo(none);
        assertThat(stop.probe().join().kept()).isEqualTo(none);
    }

    @Test
    void aSiteThatIsJustBackKeepsItsCheckpointWhichMayBePinned() {
        checkpoints.isPostponed(40);

        assertThat(stop.write(node, MINUTE).join()).isEqualTo(new KeptAtStop.Pinned());
        assertThat(writes).isZero();
    }

    @Test
    void aRoundThatNeverComesIsReplacedByTheHeldModelBeforeTheScriptEnds() {
        request(32);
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
            CompletableFuture<LoopRequest.Saved> requested = request(round);
            assertThat(checkpoints.isWanted(round)).isTrue();
            checkpoints.onKept(new Kept(round, 3 * round));
            assertThat(requested).isCompletedWithValue(new LoopRequest.Saved(round, new KeptAtStop.Written(3 * round)));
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
    void aModelWithoutItsScriptDoesNotOutdateTheCheckpointOfTheOthers() {
        stop.onMissedStop();
        assertThat(stop.write(node, 1).join()).isNull();
        assertThat(writes).isZero();
    }

    @Test
    void aMissedStopIsForgottenWhenTheScriptTrainsAgain() {
        stop.onMissedStop();
        stop.isWanted(29);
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
