package laconic.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a copy follows its folder, and that an append costs only its own bytes. */
class FolderMirrorTest {

    @TempDir
    private Path folder;

    @TempDir
    private Path copy;

    @TempDir
    private Path scratch;

    private static byte[] pass(FolderMirror mirror) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        mirror.sendPass(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private void apply(byte[] pass) throws IOException {
        new FolderMirror.Pass(new DataInputStream(new ByteArrayInputStream(pass)), copy, scratch).apply();
    }

    @Test
    void theCopyFollowsAppendsReplacementsAndCuts() throws IOException {
        Path rows = Files.createDirectory(folder.resolve("inner")).resolve("rows");
        Files.writeString(rows, "row\n".repeat(5000));
        Files.writeString(folder.resolve("model"), "large");
        FolderMirror mirror = new FolderMirror(folder, name -> !name.equals("model"));
        apply(pass(mirror));

        Files.writeString(rows, "last\n", StandardOpenOption.APPEND);
        byte[] appended = pass(mirror);
        apply(appended);
        assertThat(appended).hasSizeLessThan(50);
        assertThat(copy.resolve("inner/rows")).hasSameBinaryContentAs(rows);

        for (String next : List.of("other\n".repeat(5000), "cut")) {
            Files.writeString(rows, next);
            apply(pass(mirror));
            assertThat(copy.resolve("inner/rows")).hasContent(next);
        }
        assertThat(copy.resolve("model")).doesNotExist();
    }

    @Test
    void aLongFileArrivesWholeAndTheNextLeaderSendsOnlyItsEnd() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows"), "0123456789\n".repeat(200_000));
        apply(pass(new FolderMirror(folder, name -> true)));
        Files.writeString(rows, "last\n", StandardOpenOption.APPEND);

        ByteArrayOutputStream description = new ByteArrayOutputStream();
        new FolderMirror(copy, name -> true).describe(new DataOutputStream(description));
        FolderMirror next = new FolderMirror(folder, name -> true);
        next.learn(new DataInputStream(new ByteArrayInputStream(description.toByteArray())));
        byte[] end = pass(next);
        apply(end);

        assertThat(end).hasSizeLessThan(50);
        assertThat(copy.resolve("rows")).hasSameBinaryContentAs(rows);
    }

    @Test
    void halfAPassChangesNothing() throws IOException {
        Files.writeString(folder.resolve("rows"), "row");
        byte[] pass = pass(new FolderMirror(folder, name -> true));

        assertThatThrownBy(() -> apply(Arrays.copyOf(pass, pass.length - 1))).isInstanceOf(IOException.class);
        assertThat(copy).isEmptyDirectory();
    }
}
