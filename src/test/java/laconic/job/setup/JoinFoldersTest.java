package laconic.job.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import laconic.experiment.BadInputException;
import laconic.job.training.RunFolder;
import laconic.store.FolderProbe;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which folders a machine refuses at its start. */
class JoinFoldersTest {

    @TempDir
    private Path directory;

    @Test
    void aDiskPassesAndKeepsNoTrace() {
        JoinFolders.requireForRun(directory.resolve("runs/new"));
        JoinFolders.requireForCheckpoints(WorkerFolders.in(directory));
        JoinFolders.requireForVotes(WorkerFolders.in(directory));
        assertThat(directory).isEmptyDirectory();
    }

    /** Like a bucket, an archive has only names with slashes. */
    @Test
    void anUnfitFolderIsRefusedByName() throws IOException {
        try (FileSystem bucket = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
            assertThatThrownBy(() -> JoinFolders.requireForRun(bucket.getPath("/runs")))
                    .isInstanceOf(BadInputException.class)
                    .hasMessageStartingWith("/runs is unfit for the run directory, because its file system cannot ")
                    .hasMessageEndingWith("--out");
        }
    }

    @Test
    void onlyVotesNeedAWritableStateFolder() throws IOException {
        WorkerFolders state = WorkerFolders.in(Files.createFile(directory.resolve("file")));
        JoinFolders.requireForCheckpoints(WorkerFolders.NONE);
        JoinFolders.requireForCheckpoints(state);
        assertThatThrownBy(() -> JoinFolders.requireForVotes(state))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("file cannot be written to");
    }

    @Test
    void anotherMachinesProbeLeavesTheRunDirectoryEmpty() throws IOException {
        Files.createTempDirectory(directory, FolderProbe.PREFIX);
        assertThat(RunFolder.at(directory).path()).isEqualTo(directory);
    }
}
