package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.WorkerDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where checkpoints go while the state folder is missing, and which one the next process reads. */
class CheckpointFoldersTest {

    @TempDir
    private Path root;

    private Path folder;
    private CheckpointFolders disk;

    @BeforeEach
    void writeRoundTenAndLoseTheFolder() throws IOException, WorkerDisk.Failure {
        folder = Files.createDirectory(root.resolve("00000000000000ab"));
        disk = open();
        write(10);
        Files.move(folder, root.resolve("aside"));
        assertThatThrownBy(() -> write(20)).hasMessage("No such file or directory");
    }

    private CheckpointFolders open() {
        return new CheckpointFolders(folder, root.resolve("runs"), 0);
    }

    private void write(long round) throws WorkerDisk.Failure {
        disk.write(new StateWriter().number(round).saved());
    }

    private long read() throws WorkerDisk.Failure, DecodeException {
        disk = open();
        return new StateReader(disk.read()).number();
    }

    @Test
    void theRecordLeadsToTheSpareFolderWhileThatIsNewer() throws Exception {
        write(30);
        Files.move(root.resolve("aside"), folder);
        new RunRecord(folder).noteSpareParent(root.resolve("runs"));

        assertThat(CheckpointFolders.newest(folder)).isEqualTo(root.resolve("runs/.laconic-spare-00000000000000ab"));
        write(40);
        assertThat(CheckpointFolders.newest(folder)).isEqualTo(folder);
    }

    @Test
    void theNextProcessTakesTheNewerCheckpointAndThenRemovesTheSpareFolder() throws Exception {
        write(30);
        Files.move(root.resolve("aside"), folder);

        assertThat(read()).isEqualTo(30);
        write(40);
        assertThat(disk.spare()).isNotEmptyDirectory();
        disk.onStateSaved();

        assertThat(disk.spare()).doesNotExist();
        assertThat(read()).isEqualTo(40);
    }

    @Test
    void aStateThatDoesNotFitTakesTheNextModelToTheSpareFolder() throws Exception {
        Files.move(root.resolve("aside"), folder);
        write(30);
        disk.onStateFailed();
        write(30);

        assertThat(read()).isEqualTo(30);
        assertThat(disk.isInSpare()).isTrue();
    }

    @Test
    void aStopThatMayBeRefusedTriesOnlyTheStateFolder() throws IOException {
        disk.avoidSpareOnce();

        assertThatThrownBy(() -> write(30)).isInstanceOf(WorkerDisk.Failure.class);
        assertThat(disk.probe(1000)).contains("No such file or directory");
        Files.move(root.resolve("aside"), folder);
        assertThat(disk.probe(1000)).isEmpty();
        assertThat(folder.toFile().list()).containsExactly("worker-0.model");
    }
}
