package laconic.job.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.job.KeeperFixture;
import laconic.job.KeeperPort;
import laconic.job.RunCopy;
import laconic.network.call.KeeperCall;
import laconic.store.Parcel;
import laconic.store.RunRecord;
import org.junit.jupiter.api.Test;

/** Tests that no transfer and no crash costs a keeper what it has. */
class KeeperFolderTest extends KeeperFixture {

    @Test
    void aRemovalNeedsNoBackupAndOutlivesARestart() throws Exception {
        assertThat(install("a").addRemovals(List.of("lima"))).containsExactly("lima");

        assertThat(install("a").addRemovals(List.of("oslo", "lima"))).containsExactly("lima", "oslo");
        assertThat(install("b").addRemovals(List.of())).isEmpty();
    }

    @Test
    void anOlderBackupNeverReplacesANewerOne() throws Exception {
        KeeperClient keeper = install("a");
        RunCopy early = train(keeper, "frozen", SESSION, 10);
        try (Parcel underWay = new Parcel()) {
            underWay.hold(BackupFormat.WORKERS, folder("frozen"), name -> true);
            underWay.add(BackupFormat.COPY, BackupFormat.copyFile(early, keeper.invitation()));
            sendBackup(keeper);
            keeper.store(KeeperFolder.BACKUP, underWay);
            install("a").store(KeeperFolder.BACKUP, underWay);
        }
        send(keeper, "frozen", early);
        assertThat(keptRound()).isEqualTo(40);
        assertThat(root.resolve("volume/backup/history/rounds.csv")).hasContent("rows to 40");
    }

    @Test
    void anIntactBackupReplacesADamagedOneOfALaterRound() throws Exception {
        sendBackup(install("a"));
        write("volume/backup/workers/worker-1.model", "damaged");
        KeeperClient keeper = install("a");
        send(keeper, "slow", train(keeper, "slow", SESSION, 10));
        assertThat(keptRound()).isEqualTo(10);
    }

    @Test
    void aBackupOutlivesAnEmptyLeaderAndABrokenTransfer() throws Exception {
        KeeperClient keeper = install("a");
        sendBackup(keeper);
        RunCopy later = run(keeper, RunRecord.State.BEGUN, SESSION, 50);
        send(keeper, "empty", later);
        KeeperCall.make(keeper.invitation(), keeper.address().toString(), (in, out) -> {
            for (String each : List.of(KeeperFolder.Request.STORE.name(), KeeperFolder.BACKUP, BackupFormat.COPY)) {
                out.writeUTF(each);
            }
        });
        assertThat(restore(keeper)).isPresent();
        assertThat(keptRound()).isEqualTo(40);
    }

    @Test
    void aBackupOutlivesACrashBetweenItsTwoRenames() throws Exception {
        sendBackup(install("a"));
        Files.move(root.resolve("volume/backup"), root.resolve("volume/backup~"));
        assertThat(restore(install("a"))).isPresent();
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
        KeeperClient keeper = install("a");
        Path gone = write("work/gone.png", "");
        write("work/model.pt", "model");
        try (Parcel parcel = new Parcel()) {
            parcel.add(
                    "broken.png",
                    root,
                    root.toFile().lastModified()); // A folder can be opened, and fails at its first byte.
            parcel.add("", root.resolve("work"), name -> true);
            Files.delete(gone);
            keeper.store(KeeperFolder.FILES + "pod", parcel);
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
            assertThatThrownBy(() -> keeper.store(KeeperFolder.RUN, parcel)).isInstanceOf(KeeperPort.Unavailable.class);
        }
        assertThat(root.resolve("volume/stray")).doesNotExist();
    }
}
