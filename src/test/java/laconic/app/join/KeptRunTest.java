package laconic.app.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import laconic.store.WorkerFolders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptRunTest {

    @TempDir
    Path root;

    /** A higher number is a newer run. */
    private Path keep(long number, String training, String project) throws IOException {
        Path folder = new WorkerFolders(root).of(number << Integer.SIZE);
        new KeptRun.Command(new MemberRange(2, 2), false, training, project).writeTo(folder, "run " + number);
        Files.setLastModifiedTime(
                Files.createFile(folder.resolve("worker-0.model")), FileTime.fromMillis(1000 * number));
        return folder;
    }

    private String found(String training, String project, String name) throws IOException {
        return KeptRun.find(new WorkerFolders(root), training, project, name).text();
    }

    @Test
    void aRunIsFoundByItsProjectOrByItsName() throws IOException {
        Path ended = keep(1, "train.py", "/a/train.py");
        assertThat(KeptRun.markEnded(ended, true)).contains("--continue --from 00000001");
        assertThat(KeptRun.markEnded(ended, false)).doesNotContain("--continue").endsWith("delete " + ended);
        keep(2, "train.py", "/a/train.py");
        keep(3, "train.py", "/b/train.py");

        assertThat(found("train.py", "/a/train.py", null)).isEqualTo("run 2");
        assertThat(found("train.py 1000", "/moved/train.py", "00000001")).isEqualTo("run 1");
        assertThatThrownBy(() -> found("train.py", "/c/train.py", null))
                .hasMessageContainingAll("no checkpoint", "--from 00000003", "in /b");
    }

    @Test
    void runsOfAnEarlierReleaseHaveNoProjectSoSeveralAreListed() throws IOException {
        Files.delete(keep(1, "train.py", "").resolve("project"));
        assertThat(found("train.py", "/a/train.py", null)).isEqualTo("run 1");

        keep(2, "train.py", "");
        assertThatThrownBy(() -> found("train.py", "/a/train.py", null))
                .hasMessageContainingAll("several", "--from 00000001", "--from 00000002");
    }
}
