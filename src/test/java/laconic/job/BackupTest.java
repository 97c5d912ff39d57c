package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import laconic.job.keeper.KeeperClient;
import laconic.store.RunRecord;
import laconic.store.TemporaryFolder;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a machine sends its checkpoint to a keeper. */
class BackupTest extends KeeperFixture {

    private boolean secure(KeeperClient keeper, String machine, Backup.EarlyEnd end) {
        return ask(backup(keeper, machine, true), answer -> new Backup.Secure(end, answer));
    }

    /** A machine that trains follows a leader for so long. */
    private void follow(KeeperClient keeper, String machine, RunCopy copy, Duration time) {
        ManualHost<Backup.Event> backup = backup(keeper, machine, false);
        backup.tell(new Backup.Hosting(false));
        backup.tell(new Backup.Observed(following(copy, true)));
        backup.pass(time);
    }

    @Test
    void aStopIsSafeOnlyWhenSomeMachineHasSentItsCheckpoint() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        RunCopy stopped = run(keeper, RunRecord.State.STOPPED, SESSION, 60);
        long reported = 40; // The hub may not know the last round yet.
        var end = new Backup.EarlyEnd(
                stopped, Ending.unfinished(""), false, true, Optional.of(new Term.Assembled(true, false)), reported);
        assertThat(secure(keeper, "idle", end)).isFalse();

        train(keeper, "worker", SESSION, 60);
        TemporaryFolder.remove(root.resolve("worker/history"));
        Files.createFile(folder("worker").resolve("worker-1.state-60"));
        follow(keeper, "worker", stopped, Duration.ofSeconds(1));
        assertThat(secure(keeper, "idle", end)).isTrue();
        assertThat(keptRound()).isEqualTo(60);
        assertThat(root.resolve("volume/backup/history/rounds.csv")).hasContent("rows to 40");
    }

    @ParameterizedTest
    @CsvSource({"leader, 0", "worker, 20"})
    void aWorkerSendsPeriodicBackupsOnlyForALeaderThatTrainsNothing(String writer, long round) throws Exception {
        KeeperClient keeper = install("a");
        RunCopy run = train(keeper, "worker", SESSION, 20);
        RunCopy announced = run.at(run.term(), run.address(), run.directory(), writer);
        follow(keeper, "worker", announced, Duration.ofMinutes(1));
        assertThat(keptRound()).isEqualTo(round);
    }

    @Test
    void aTypedCommandContinuesAStoppedRunAndARestartedPodDoesNot() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        secure(
                keeper,
                "old",
                new Backup.EarlyEnd(RunCopy.NONE, Ending.unfinished(""), true, true, Optional.empty(), 0));
        assertThatThrownBy(() -> restore(keeper)).hasMessageContaining("helm uninstall and the same helm install");
        restore(backup(keeper, "new", false), RunCopy.NONE);
        assertThat(WorkerFolders.intactRound(folder("new"))).isEqualTo(40);
        assertThat(files(keeper, "new").status()).isCompletedWithValue(KeeperStatus.UNFINISHED);
    }

    @Test
    void aSitesCheckpointStaysButItsRunIsKnown() throws Exception {
        KeeperClient keeper = install("a");
        write("site/workers/0000000000000007/worker-0.model", "private");
        send(keeper, "site", run(keeper, RunRecord.State.BEGUN, SESSION, 40), true);
        assertThat(root.resolve("volume/backup").toFile().list()).containsExactly("copy");
        assertThat(restore(install("b"))).isPresent();
    }
}
