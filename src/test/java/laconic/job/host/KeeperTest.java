package laconic.job.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import laconic.Damages;
import laconic.actor.protocol.Control;
import laconic.compress.coding.StateWriter;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.KeeperCall;
import laconic.network.socket.HostPort;
import laconic.store.CheckedFile;
import laconic.store.FolderMirror;
import laconic.store.Parcel;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        return run(keeper, state, SESSION, 40);
    }

    /** The run's clock has as many nanoseconds as the run has rounds. */
    private RunCopy run(KeeperClient keeper, RunRecord.State state, long session, long round) throws IOException {
        var server = new RunCopy.Server(
                "3",
                "",
                List.of(),
                new RunCopy.Head(session, new byte[1], "", 3, Map.of()),
                new RunCopy.Hub(new byte[1], 1, round, round, 0, 0));
        return new RunCopy(state, 0, 5, "a:1", root.resolve("run").toString(), "", server.sealed(keeper.invitation()));
    }

    private Backup backup(KeeperClient keeper, String machine) {
        return new Backup(keeper, WorkerFolders.in(root.resolve(machine)), files(machine), root.resolve("scratch"));
    }

    private FileCopies files(String machine) {
        return new FileCopies(root.resolve(machine + "/files"));
    }

    private Path folder(String machine) {
        return WorkerFolders.in(root.resolve(machine)).path(SESSION);
    }

    /** Gives a machine the checkpoint of a round, and the rows up to that round. */
    private Backup.Source train(KeeperClient keeper, String machine, long session, long round) throws Exception {
        Path folder = WorkerFolders.in(root.resolve(machine)).of(session);
        WorkerFolders.disk(folder, 1)
                .write(new StateWriter()
                        .number(round)
                        .vector(new double[20_000])
                        .saved());
        Files.setLastModifiedTime(folder.resolve("worker-1.model"), LONG_AGO);
        Path rows = write(machine + "/history/rounds.csv", "rows to " + round);
        return new Backup.Source(run(keeper, RunRecord.State.BEGUN, session, round), rows.getParent(), true);
    }

    private void sendBackup(KeeperClient keeper) throws Exception {
        write("run/rounds.csv", "rows");
        backup(keeper, "old").send(train(keeper, "old", SESSION, 40), false);
    }

    private History history(KeeperClient keeper, String machine) {
        return new History(root.resolve(machine + "/history"), keeper.invitation());
    }

    private Keeping keeping(KeeperClient keeper, String machine, boolean isPod) {
        return new Keeping(backup(keeper, machine), delivery(keeper), isPod);
    }

    /** The run that a leader without any state finds. */
    private Optional<RunCopy> restore(KeeperClient keeper) throws Exception {
        return keeping(keeper, "new", true)
                .restore(RunCopy.NONE, history(keeper, "new"), true, Duration.ZERO)
                .filter(RunCopy::hasBegun);
    }

    private long keptRound() {
        return WorkerFolders.intactRound(root.resolve("volume/backup/workers"));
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
        RunCopy known = train(keeper, "back", SESSION, own).copy();
        assertThat(keeping(keeper, "back", false).hasNewerThan(known)).isEqualTo(own < newer);
        RunCopy chosen = keeping(keeper, "back", false)
                .restore(known, history(keeper, "back"), true, Duration.ZERO)
                .orElseThrow();
        assertThat(WorkerFolders.intactRound(folder("back"))).isEqualTo(newer);
        assertThat(chosen.unsealed(keeper.invitation()).hub().round()).isEqualTo(newer);
        assertThat(root.resolve("back/history/rounds.csv")).hasContent("rows to " + newer);
    }

    @Test
    void anOlderBackupNeverReplacesANewerOne() throws Exception {
        KeeperClient keeper = install("a");
        Backup.Source early = train(keeper, "frozen", SESSION, 10);
        try (Parcel underWay = new Parcel()) {
            underWay.hold(Backup.WORKERS, folder("frozen"), name -> true);
            underWay.add(Backup.COPY, CheckedFile.bytes(early.copy().forKeeper(keeper.invitation())));
            sendBackup(keeper);
            keeper.store(Keeper.BACKUP, underWay);
            install("a").store(Keeper.BACKUP, underWay);
        }
        backup(keeper, "frozen").send(early, false);
        assertThat(keptRound()).isEqualTo(40);
        assertThat(root.resolve("volume/backup/history/rounds.csv")).hasContent("rows to 40");
    }

    @Test
    void theScriptsSavedFilesOutliveAllMachinesAndASaveDuringABackup() throws Exception {
        KeeperClient keeper = install("a");
        String key = "0".repeat(32);
        Path best = Files.setLastModifiedTime(write("old/best.pt", "best"), LONG_AGO);
        write("old/files/list", "1 0 0\n" + key + "\t4\t" + LONG_AGO.toMillis() + "\t" + best + "\t[]");
        sendBackup(keeper);
        write("old/best.pt", "half");
        backup(keeper, "old").send(train(keeper, "old", SESSION, 50), false);
        restore(keeper);
        assertThat(root.resolve("new/files/" + key)).hasContent("best");
        assertThat(root.resolve("new/files/list")).content().contains(key).doesNotContain(best.toString());
    }

    @Test
    void theFolderOfAReleaseOpensAndKeepsItsRound() throws Exception {
        new FolderMirror(Path.of("src/test/resources/released/c86f3c81/keeper/kept"), name -> true)
                .copyTo(root.resolve("volume"));
        KeeperClient keeper = install("a");
        long session = restore(keeper)
                .orElseThrow()
                .unsealed(keeper.invitation())
                .head()
                .session();
        assertThat(backup(keeper, "new").ownRound(session)).isEqualTo(380);
        backup(keeper, "old").send(train(keeper, "old", session, 360), false);
        assertThat(keptRound()).isEqualTo(380);
    }

    @Test
    void anIntactBackupReplacesADamagedOneOfALaterRound() throws Exception {
        sendBackup(install("a"));
        write("volume/backup/workers/worker-1.model", "damaged");
        KeeperClient keeper = install("a");
        backup(keeper, "slow").send(train(keeper, "slow", SESSION, 10), false);
        assertThat(keptRound()).isEqualTo(10);
    }

    @Test
    void anotherRunsBackupIsNeitherTakenNorDeleted() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        Backup.Source other = train(keeper, "other", 8, 10);
        assertThat(backup(keeper, "other").restore(other.copy(), history(keeper, "other"), true))
                .isSameAs(other.copy());
        backup(keeper, "other").send(other, false);
        assertThat(keptRound()).isEqualTo(10);
        assertThat(WorkerFolders.intactRound(root.resolve("volume/backup-0000000000000007/workers")))
                .isEqualTo(40);
    }

    @Test
    void aStopIsSafeOnlyWhenSomeMachineHasSentItsCheckpoint() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        RunCopy stopped = run(keeper, RunRecord.State.STOPPED, SESSION, 60);
        BackupSender idle = new BackupSender(backup(keeper, "idle"));
        BackupVersion wanted =
                backup(keeper, "idle").versionOf(stopped, 40); // The hub may not know the last round yet.
        assertThat(idle.secure(Optional.empty(), wanted, Duration.ZERO)).isFalse();

        train(keeper, "worker", SESSION, 60);
        Files.createFile(folder("worker").resolve("worker-1.state-60"));
        new BackupSender(backup(keeper, "worker"))
                .tick(new Backup.Source(stopped, root.resolve("no history"), true), false, false);
        assertThat(idle.secure(Optional.empty(), wanted, Duration.ZERO)).isTrue();
        assertThat(keptRound()).isEqualTo(60);
        assertThat(root.resolve("volume/backup/history/rounds.csv")).hasContent("rows to 40");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 20"})
    void aWorkerSendsPeriodicBackupsOnlyForALeaderThatTrainsNothing(boolean leaderTrains, long round) throws Exception {
        KeeperClient keeper = install("a");
        new BackupSender(backup(keeper, "worker")).tick(train(keeper, "worker", SESSION, 20), false, leaderTrains);
        assertThat(keptRound()).isEqualTo(round);
    }

    @Test
    void aTypedCommandContinuesAStoppedRunAndARestartedPodDoesNot() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        keeping(keeper, "old", true).onEarlyEnd(Optional.empty(), Optional.empty(), new Control.Dismiss(3, ""), true);
        assertThatThrownBy(() -> restore(keeper)).hasMessageContaining("helm uninstall and the same helm install");
        keeping(keeper, "new", false).restore(RunCopy.NONE, history(keeper, "new"), true, Duration.ZERO);
        assertThat(WorkerFolders.intactRound(folder("new"))).isEqualTo(40);
        assertThat(keeper.status()).isEqualTo(KeeperStatus.UNFINISHED);
    }

    @Test
    void aBackupOutlivesAnEmptyLeaderAndABrokenTransfer() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        RunCopy later = run(keeper, RunRecord.State.BEGUN, SESSION, 50);
        backup(keeper, "empty").send(new Backup.Source(later, root.resolve("run"), true), false);
        KeeperCall.make(keeper.invitation(), keeper.address().toString(), (in, out) -> {
            for (String each : List.of(Keeper.Request.STORE.name(), Keeper.BACKUP, Backup.COPY)) {
                out.writeUTF(each);
            }
        });
        assertThat(restore(keeper)).isPresent();
        assertThat(keptRound()).isEqualTo(40);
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
    void aParcelHoldsNoFileOpen() throws Exception {
        for (int i = 0; i < 500; i++) {
            write("work/" + i + ".png", "");
        }
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long before = system.getOpenFileDescriptorCount();
        try (Parcel parcel = new Parcel()) {
            parcel.add("", root.resolve("work"), name -> true);
            parcel.send(new DataOutputStream(OutputStream.nullOutputStream()));
            assertThat(system.getOpenFileDescriptorCount()).isLessThan(before + 250);
        }
    }

    @Test
    void filesThatCannotBeReadAreNamedAndTheOthersArrive() throws Exception {
        KeeperClient installed = install("a");
        List<String> notices = new ArrayList<>();
        KeeperClient keeper = new KeeperClient(installed.invitation(), installed.address(), notices::add);
        Path gone = write("work/gone.png", "");
        write("work/model.pt", "model");
        try (Parcel parcel = new Parcel()) {
            parcel.add(
                    "broken.png",
                    root,
                    root.toFile().lastModified()); // A folder can be opened, and fails at its first byte.
            parcel.add("", root.resolve("work"), name -> true);
            Files.delete(gone);
            keeper.store(Keeper.FILES + "pod", parcel);
        }
        assertThat(root.resolve("volume/result/files/pod/model.pt")).hasContent("model");
        assertThat(root.resolve("volume/result/files/pod/laconic-missing.txt"))
                .content()
                .contains("broken.png", "gone.png (it has vanished)");
        assertThat(notices).singleElement().asString().contains("broken.png", "gone.png");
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
        backup(keeper, "site")
                .send(new Backup.Source(run(keeper, RunRecord.State.BEGUN), root.resolve("run"), false), false);
        assertThat(root.resolve("volume/backup").toFile().list()).containsExactly("copy");
        assertThat(restore(install("b"))).isPresent();
    }
}
