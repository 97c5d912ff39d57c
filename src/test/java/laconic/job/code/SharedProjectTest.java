package laconic.job.code;

import static laconic.job.code.Folders.create;
import static laconic.job.code.Folders.sent;
import static laconic.job.code.Folders.share;
import static laconic.job.code.Folders.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedProjectTest {

    @TempDir
    Path top;

    private Path folder;

    @BeforeEach
    void createProject() throws IOException {
        folder = top.resolve("project");
        create(folder, "train.py");
    }

    @Test
    void sendsItsSnapshotAndNothingElse() throws IOException {
        create(folder, ".env");
        SharedProject shared = share(folder);
        byte[] before = sent(shared, List.of("train.py"));
        write(folder, "train.py", "edited");
        assertThat(sent(shared, List.of("train.py"))).isEqualTo(before);
        assertThatThrownBy(() -> sent(shared, List.of(".env")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not shared");
        assertThatThrownBy(() -> sent(shared, List.of("train.py", "train.py")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("twice");
    }

    @Test
    void aStandbySharesExactlyTheReceivedFiles() throws IOException {
        Project project = share(folder).project();
        create(folder, "rows.csv");
        assertThat(SharedProject.ofReceived(folder, project).map(SharedProject::project))
                .contains(project);
        write(folder, "train.py", "TRAIN.PY");
        assertThat(SharedProject.ofReceived(folder, project)).isEmpty();
        Files.delete(folder.resolve("train.py"));
        assertThat(SharedProject.ofReceived(folder, project)).isEmpty();
    }
}
