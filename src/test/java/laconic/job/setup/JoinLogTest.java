package laconic.job.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the folder of a machine's logs. */
class JoinLogTest {

    @TempDir
    private Path directory;

    @Test
    void keepsTheFiftyNewestLogsAndOtherFiles() throws IOException {
        for (int k = 0; k < 60; k++) {
            Files.setLastModifiedTime(
                    Files.createFile(directory.resolve("join-" + k + ".log")), FileTime.fromMillis(1000L * (k + 1)));
        }
        Path other = Files.setLastModifiedTime(Files.createFile(directory.resolve("mine.log")), FileTime.fromMillis(0));

        assertThat(JoinLog.create(directory)).isEmptyFile();

        assertThat(directory.toFile().list())
                .hasSize(51)
                .contains("join-11.log")
                .doesNotContain("join-10.log");
        assertThat(other).exists();
    }

    @Test
    void saysWhyAMachineHasNoLog() throws IOException {
        assertThat(JoinLog.open(WorkerFolders.NONE)).endsWith("LACONIC_STATE is empty");
        assertThat(JoinLog.open(WorkerFolders.in(Files.createFile(directory.resolve("file")))))
                .startsWith("warning: this machine keeps no log");
    }

    @Test
    void processesWithOneNumberHaveTheirOwnLogs() throws IOException {
        assertThat(List.of(JoinLog.create(directory), JoinLog.create(directory), JoinLog.create(directory)))
                .doesNotHaveDuplicates();
    }
}
