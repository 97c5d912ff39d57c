package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.Damages;
import laconic.job.keeper.KeeperClient;
import laconic.job.resume.StoredServer;
import laconic.store.FolderMirror;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what machines take from a keeper. */
class RestorationTest extends KeeperFixture {

    @Test
    void newMachinesWithANewSecretContinueAnUnfinishedRun() throws Exception {
        sendBackup(install("a"));
        KeeperClient next = install("b");
        assertThat(StoredServer.of(restore(next).orElseThrow(), next.invitation())
                        .hub()
                        .round())
                .isEqualTo(40);
        Path model = folder("new").resolve("worker-1.model");
        assertThat(model).hasSameBinaryContentAs(folder("old").resolve("worker-1.model"));
        assertThat(Files.getLastModifiedTime(model)).isEqualTo(LONG_AGO);
        assertThat(root.resolve("new/history/rounds.csv")).hasContent("rows to 40");
    }

    @ParameterizedTest
    @CsvSource({"10, 40", "50, 50"})
    void aReturningLeaderGoesOnFromTheNewerCheckpoint(long own, long newer) throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        RunCopy known = train(keeper, "back", SESSION, own);
        ManualHost<Backup.Event> backup = backup(keeper, "back", false);
        Boolean keeperHasNewer = ask(backup, answer -> new Backup.Glance(known, answer));
        assertThat(keeperHasNewer).isEqualTo(own < newer);
        RunCopy chosen = restore(backup, known).orElseThrow();
        assertThat(WorkerFolders.intactRound(folder("back"))).isEqualTo(newer);
        assertThat(StoredServer.of(chosen, keeper.invitation()).hub().round()).isEqualTo(newer);
        assertThat(root.resolve("back/history/rounds.csv")).hasContent("rows to " + newer);
    }

    @Test
    void theScriptsSavedFilesOutliveAllMachinesAndASaveDuringABackup() throws Exception {
        KeeperClient keeper = install("a");
        String key = "0".repeat(32);
        Path best = Files.setLastModifiedTime(write("old/best.pt", "best"), LONG_AGO);
        write("old/files/list", "1 0 0\n" + key + "\t4\t" + LONG_AGO.toMillis() + "\t" + best + "\t[]");
        sendBackup(keeper);
        write("old/best.pt", "half");
        send(keeper, "old", train(keeper, "old", SESSION, 50));
        restore(keeper);
        assertThat(root.resolve("new/files/" + key)).hasContent("best");
        assertThat(root.resolve("new/files/list")).content().contains(key).doesNotContain(best.toString());
    }

    @ParameterizedTest
    @CsvSource({"c86f3c81, 380", "88ec26c3, 360"})
    void theFolderOfAReleaseOpensAndKeepsItsRound(String release, int round) throws Exception {
        new FolderMirror(Path.of("src/test/resources/released", release, "keeper/kept"), name -> true)
                .copyTo(root.resolve("volume"));
        KeeperClient keeper = install("a");
        long session = StoredServer.of(restore(keeper).orElseThrow(), keeper.invitation())
                .head()
                .session();
        assertThat(files(keeper, "new").checkpoint(session).join().round()).isEqualTo(round);
        send(keeper, "old", train(keeper, "old", session, round - 20));
        assertThat(keptRound()).isEqualTo(round);
    }

    @Test
    void anotherRunsBackupIsNeitherTakenNorDeleted() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        RunCopy other = train(keeper, "other", 8, 10);
        assertThat(restore(backup(keeper, "other", false), other)).contains(other);
        send(keeper, "other", other);
        assertThat(keptRound()).isEqualTo(10);
        assertThat(WorkerFolders.intactRound(root.resolve("volume/backup-0000000000000007/workers")))
                .isEqualTo(40);
    }

    @Test
    void aKeepersDamagedFilesAreRefusedByName() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        Damages.each(root.resolve("volume/backup/copy"), 3, damage -> {
            if (!damage.isDeleted()) {
                assertThatThrownBy(() -> restore(keeper)).hasMessage("the keeper's file backup/copy is damaged");
            }
        });
        for (Path file : List.of(root.resolve("volume/status"), root.resolve("volume/invitation"))) {
            Damages.each(file, 3, damage -> {
                if (!damage.isDeleted()) {
                    assertThatThrownBy(() -> install("a")).hasMessageStartingWith(file + " is damaged");
                }
            });
        }
    }

    @Test
    void theKeepersCheckpointReplacesADamagedOne() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        Path model = write("new/workers/0000000000000007/worker-1.model", "");
        restore(keeper);
        assertThat(model).hasSameBinaryContentAs(folder("old").resolve("worker-1.model"));
    }

    @Test
    void noRunBeginsWithoutTheKeepersAnswer() throws Exception {
        KeeperClient stranger = new KeeperClient(invitation("x"), install("a").address(), line -> {});
        assertThatThrownBy(files(stranger, "new").status()::join).hasMessageContaining("another secret");
        assertThatThrownBy(() -> restore(stranger)).hasMessageContaining("may have a checkpoint");
    }
}
