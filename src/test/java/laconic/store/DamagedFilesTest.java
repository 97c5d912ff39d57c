package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.TreeMap;
import laconic.Damages;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.Durable;
import laconic.node.GlobalSnapshot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages each kind of file of this package. A reader gets values that were stored, or the file is named. */
@Isolated
class DamagedFilesTest {

    private static final int DRAWN = 20;

    @TempDir
    private Path folder;

    private static SavedState saved(long number) {
        return new StateWriter().number(number).saved();
    }

    /** The sum is the check value of CRC-32C in the catalogues. */
    @Test
    void aSmallFileBeginsWithItsChecksum() throws IOException {
        CheckedFile.write(folder.resolve("file"), "123456789");
        assertThat(folder.resolve("file")).hasContent("#laconic crc32c e3069283\n123456789");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "first"})
    void noDamageMakesASmallFilePassForAnEarlierReleases(String text) throws Exception {
        Path file = folder.resolve("file");
        CheckedFile.write(file, text);
        Damages.each(file, 100, damage -> {
            assertThat(CheckedFile.textIfIntact(file)).isEmpty();
            assertThat(damage.isNamed()).isEqualTo(!damage.isDeleted());
        });
        assertThat(CheckedFile.text(file)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "#Sun Jan 03 07:42:08 UTC 2027\nstate=BEGUN\n", "# The server of this cluster"})
    void anEarlierReleasesFileIsReadWhole(String text) throws IOException {
        assertThat(CheckedFile.text(Files.writeString(folder.resolve("file"), text)))
                .isEqualTo(text);
    }

    @Test
    void aDamagedRecordIsOfAnUnknownAndUnfinishedRun() throws Exception {
        RunRecord record = new RunRecord(folder);
        record.describe(new RunRecord.Command("2", false, "train.py", "/train.py"), "seed = 1");
        record.enter(RunRecord.State.FINISHED);
        Damages.each(folder.resolve(RunRecord.FILE), DRAWN, damage -> {
            assertThat(record.state()).isEqualTo(RunRecord.State.BEGUN);
            assertThat(record.experiment()).isEmpty();
            assertThat(damage.isNamed()).isEqualTo(!damage.isDeleted());
        });
    }

    @Test
    void aDamagedCheckpointIsNamedAndAnotherRanksIsTaken() throws Exception {
        new CheckpointFiles(folder, 0).write(saved(20));
        Files.setLastModifiedTime(folder.resolve("worker-0.model"), FileTime.fromMillis(1000));
        CheckpointFiles own = new CheckpointFiles(folder, 1);
        own.write(saved(40));
        Damages.each(folder.resolve("worker-1.model"), 100, damage -> {
            assertThat(new StateReader(own.read()).number()).isEqualTo(20);
            assertThat(damage.isNamed()).isEqualTo(!damage.isDeleted());
        });
    }

    @Test
    void aDamagedSnapshotIsRefused() throws Exception {
        try (Checkpoint checkpoint = Checkpoint.open(folder, "experiment", 1)) {
            checkpoint.keep(new GlobalSnapshot(7, 0, List.of(saved(7))));
            Path file = folder.resolve("cut");
            Damages.each(file, DRAWN, damage -> {
                if (damage.isDeleted()) {
                    assertThat(checkpoint.newest()).isEmpty();
                } else {
                    assertThatThrownBy(checkpoint::newest).hasMessageStartingWith(file.toString());
                }
            });
        }
    }

    @Test
    void aDamagedModelOrVoteIsRefused() throws Exception {
        StoredModels models = new StoredModels(folder);
        models.put(3, saved(3).chunks());
        Damages.each(folder.resolve("model-3"), DRAWN, damage -> {
            if (damage.isDeleted()) {
                assertThat(models.get(3)).isNull();
            } else {
                assertThatThrownBy(() -> models.get(3)).hasMessageStartingWith(folder + "/model-3");
            }
        });
        try (MachineFolder machine = MachineFolder.lock(folder).orElseThrow()) {
            machine.write("a promise".getBytes(StandardCharsets.UTF_8));
        }
        Damages.each(folder.resolve("voter"), DRAWN, damage -> {
            if (damage.isDeleted()) {
                assertThat(MachineFolder.read(folder)).isEmpty();
            } else {
                assertThatThrownBy(() -> MachineFolder.read(folder)).hasMessageStartingWith(folder + "/voter");
            }
        });
    }

    /** The log has the states of the rounds 1 and 2. */
    @Test
    void aServerGoesOnFromAStoredStateOrNamesItsLog() throws Exception {
        try (RunLog log = RunLog.create(folder, new RunHead(7, new byte[1], "", 1, new TreeMap<>()))) {
            log.persist(new Durable(true, 1, saved(1)), 0, 0);
            log.persist(new Durable(true, 2, saved(2)), 0, 0);
        }
        Path file = folder.resolve(RunLogs.name(7)).resolve("log");
        Damages.each(file, DRAWN, damage -> {
            if (new RunLogs(folder).isDamaged(7)) {
                assertThatThrownBy(() -> RunLog.open(folder, 7, false)).hasMessageStartingWith(file.toString());
            } else if (!damage.isDeleted()) {
                try (RunLog log = RunLog.open(folder, 7, false)) {
                    assertThat(log.takeRecovered().state()).isEqualTo(saved(1));
                }
            }
        });
    }
}
