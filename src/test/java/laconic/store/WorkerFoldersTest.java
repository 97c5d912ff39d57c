package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.WorkerDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the folders that hold workers' checkpoints, and their expiry. */
class WorkerFoldersTest {

    @TempDir
    private Path directory;

    /** Its large parts are read only when they are needed. */
    @Test
    void theNextProcessFindsALargeCheckpointAndRefusesADamagedOne() throws Exception {
        double[] model = new Random(1).doubles(1_500_000).toArray();
        WorkerDisk first = WorkerFolders.disk(WorkerFolders.in(directory).of(7), 2);
        assertThat(first.read()).isNull();
        first.write(new StateWriter().borrowing(true).vector(model).saved());

        Path folder = WorkerFolders.in(directory).of(7);
        WorkerDisk next = WorkerFolders.disk(folder, 2);
        assertThat(new StateReader(next.read()).vector()).isEqualTo(model);

        Path file = folder.resolve("worker-2.model");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 1000));
        assertThatThrownBy(next::read).isInstanceOf(WorkerDisk.Failure.class).hasMessageContaining("worker-2.model");
    }

    @Test
    void aFolderThatCannotBeMadeFailsTheWorkersCheckpoint() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        WorkerDisk disk = WorkerFolders.disk(WorkerFolders.in(file).of(7), 2);

        assertThatThrownBy(() -> disk.write(new StateWriter().saved()))
                .isInstanceOf(WorkerDisk.Failure.class)
                .hasMessage("Not a directory");
    }

    @Test
    void aNewRunRemovesOnlyRunsThatHaveFinishedAMonthAgo() throws IOException {
        WorkerFolders folders = WorkerFolders.in(directory);
        Path old = folders.of(1);
        Path recent = folders.of(2);
        Path unfinished = folders.of(4);
        Path damaged = folders.of(5);
        Path ofRelease = folders.of(6);
        new RunRecord(old).enter(RunRecord.State.FINISHED);
        new RunRecord(recent).enter(RunRecord.State.FINISHED);
        new RunRecord(unfinished).enter(RunRecord.State.STOPPED);
        Files.writeString(damaged.resolve(RunRecord.FILE), "state=FINI");
        Files.createFile(ofRelease.resolve("retired"));
        for (Path each : folders.kept()) {
            Files.setLastModifiedTime(each, FileTime.from(Instant.now().minus(Duration.ofDays(31))));
        }
        Files.setLastModifiedTime(recent, FileTime.from(Instant.now().minus(Duration.ofDays(29))));

        folders.of(3);

        assertThat(old).doesNotExist();
        assertThat(folders.kept()).containsExactlyInAnyOrder(recent, unfinished, damaged, folders.path(3));
    }

    @Test
    void onlyTheNewestRetiredFoldersStay() throws IOException {
        WorkerFolders folders = WorkerFolders.in(directory);
        for (int session = 0; session <= WorkerFolders.ENDED_MAX + 1; session++) {
            Path folder = folders.of(session);
            folders.retire(session);
            Files.setLastModifiedTime(folder, FileTime.from(Instant.now().minusSeconds(100 - session)));
            Files.writeString(folders.of(0).resolve("continued-" + session), "");
        }

        assertThat(folders.path(0).resolve("continued-0")).exists();
        assertThat(folders.path(1)).doesNotExist();
        assertThat(folders.path(2)).exists();
    }
}
