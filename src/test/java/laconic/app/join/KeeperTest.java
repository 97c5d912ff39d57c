package laconic.app.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import laconic.Damages;
import laconic.cluster.link.HostPort;
import laconic.cluster.link.KeeperCall;
import laconic.cluster.link.SharedInvitation;
import laconic.cluster.protocol.ClusterException;
import laconic.store.Parcel;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeeperTest {
    private static final long SESSION = 7;
    private static final FileTime LONG_AGO = FileTime.fromMillis(1_000_000);

    @TempDir
    Path root;

    private final List<KeeperCall.Port> ports = new ArrayList<>();

    @AfterEach
    void closePorts() {
        ports.forEach(KeeperCall.Port::close);
    }

    private static SharedInvitation invitation(String letter) throws ClusterException {
        return new SharedInvitation(List.of("127.0.0.1:1"), letter.repeat(32), "");
    }

    /** Starts a keeper on the one volume, with the secret of this letter. */
    private KeeperClient install(String letter) throws Exception {
        SharedInvitation invitation = invitation(letter);
        KeeperCall.Port port = KeeperCall.listen(
                invitation,
                0,
                new Keeper(root.resolve("volume"), invitation.token().serverName(), line -> {}));
        ports.add(port);
        return new KeeperClient(invitation, new HostPort("127.0.0.1", port.number()), line -> {});
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    private RunCopy run(KeeperClient keeper, RunRecord.State state) throws IOException {
        var server = new RunCopy.Server(
                "3",
                "",
                List.of(),
                new RunCopy.Head(SESSION, new byte[1], "", 3, Map.of()),
                new RunCopy.Hub(new byte[1], 1, 40, 0, 0, 0));
        return new RunCopy(state, 0, 5, "a:1", root.resolve("run").toString(), "", server.sealed(keeper.invitation()));
    }

    private Backup backup(KeeperClient keeper, String machine) {
        return new Backup(keeper, WorkerFolders.in(root.resolve(machine)), root.resolve("scratch"));
    }

    private void sendBackup(KeeperClient keeper) throws IOException {
        write("run/rounds.csv", "rows");
        Files.setLastModifiedTime(
                write("old/workers/0000000000000007/worker-1.model", "weights".repeat(20_000)), LONG_AGO);
        assertThat(backup(keeper, "old")
                        .send(new Backup.Source(run(keeper, RunRecord.State.BEGUN), true), Duration.ZERO))
                .isTrue();
    }

    private Optional<RunCopy> restore(KeeperClient keeper) throws Exception {
        return backup(keeper, "new").restore(new History(root.resolve("history"), keeper.invitation()), Duration.ZERO);
    }

    private Delivery delivery(KeeperClient keeper) {
        return new Delivery(
                keeper, "pod", root.resolve("work"), root.resolve("mark"), List.of(root.resolve("work/state")));
    }

    @Test
    void newMachinesWithANewSecretContinueAnUnfinishedRun() throws Exception {
        sendBackup(install("a"));
        KeeperClient next = install("b");
        assertThat(restore(next).orElseThrow().unsealed(next.invitation()).hub().round())
                .isEqualTo(40);
        Path model = root.resolve("new/workers/0000000000000007/worker-1.model");
        assertThat(model).hasContent("weights".repeat(20_000));
        assertThat(Files.getLastModifiedTime(model)).isEqualTo(LONG_AGO);
        assertThat(root.resolve("history/rounds.csv")).hasContent("rows");
    }

    @Test
    void aBackupOutlivesAnEmptyLeaderAndABrokenTransfer() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        assertThat(backup(keeper, "empty")
                        .send(new Backup.Source(run(keeper, RunRecord.State.BEGUN), true), Duration.ZERO))
                .isFalse();
        try (Parcel cut = new Parcel()) {
            cut.add("", root.resolve("run"), name -> true);
            write("run/rounds.csv", "");
            assertThatThrownBy(() -> keeper.store(Keeper.BACKUP, cut)).isInstanceOf(IOException.class);
        }
        assertThat(restore(keeper)).isPresent();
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
        assertThat(model).hasContent("weights".repeat(20_000));
    }

    @Test
    void aBackupOutlivesACrashBetweenItsTwoRenames() throws Exception {
        sendBackup(install("a"));
        Files.move(root.resolve("volume/backup"), root.resolve("volume/backup~"));
        assertThat(restore(install("a"))).isPresent();
    }

    @Test
    void noRunBeginsWithoutTheKeepersAnswer() throws Exception {
        KeeperClient stranger = new KeeperClient(invitation("x"), install("a").address(), line -> {});
        assertThatThrownBy(stranger::status).hasMessageContaining("another secret");
        assertThatThrownBy(() -> restore(stranger)).hasMessageContaining("may have a checkpoint");
    }

    @Test
    void aFinishedRunStaysFinishedUntilTheNextInstallation() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        delivery(keeper).conclude(run(keeper, RunRecord.State.FINISHED), true);
        keeper.report(KeeperStatus.UNFINISHED);
        assertThatThrownBy(() -> restore(install("a"))).hasMessageContaining("has finished");
        assertThat(restore(install("b"))).isEmpty();
        assertThat(root.resolve("volume")).isDirectoryRecursivelyContaining("glob:**/result-*/run/rounds.csv");
    }

    @Test
    void onlyTheScriptsNewFilesAreDelivered() throws Exception {
        KeeperClient keeper = install("a");
        Files.setLastModifiedTime(write("work/train.py", ""), LONG_AGO);
        write("mark", "");
        write("work/saved.pt", "model");
        write("work/state/voter", "");
        Files.createSymbolicLink(root.resolve("work/data"), root);
        delivery(keeper).conclude(run(keeper, RunRecord.State.FINISHED), false);
        assertThat(root.resolve("volume/result/files/pod").toFile().list()).containsExactly("saved.pt");
    }

    @Test
    void noFileLandsOutsideItsPart() throws Exception {
        KeeperClient keeper = install("a");
        try (Parcel parcel = new Parcel()) {
            parcel.add("../../stray", new byte[1]);
            assertThatThrownBy(() -> keeper.store(Keeper.RUN, parcel)).isInstanceOf(IOException.class);
        }
        assertThat(root.resolve("volume/stray")).doesNotExist();
    }

    @Test
    void aSitesCheckpointStaysButItsRunIsKnown() throws Exception {
        KeeperClient keeper = install("a");
        write("site/workers/0000000000000007/worker-0.model", "private");
        backup(keeper, "site").send(new Backup.Source(run(keeper, RunRecord.State.BEGUN), false), Duration.ZERO);
        assertThat(root.resolve("volume/backup").toFile().list()).containsExactly("copy");
        assertThat(restore(install("b"))).isPresent();
    }
}
