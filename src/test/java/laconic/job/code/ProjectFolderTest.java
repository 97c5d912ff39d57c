package laconic.job.code;

import static laconic.job.code.Folders.create;
import static laconic.job.code.Folders.file;
import static laconic.job.code.Folders.run;
import static laconic.job.code.Folders.sent;
import static laconic.job.code.Folders.share;
import static laconic.job.code.Folders.state;
import static laconic.job.code.Folders.stream;
import static laconic.job.code.Folders.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.job.code.ProjectFolder.Plan;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectFolderTest {

    @TempDir
    Path top;

    private Path first;
    private Path here;
    private ProjectFolder receiver;

    @BeforeEach
    void createFolders() throws IOException {
        first = top.resolve("first");
        here = Files.createDirectory(top.resolve("here"));
        receiver = new ProjectFolder(here);
        create(first, "train.py", "lib/model.py", "rows.csv");
    }

    private Plan plan() {
        return receiver.plan(share(first).project());
    }

    private List<String> travel() throws IOException {
        Plan plan = plan();
        return receiver.receive(plan, stream(sent(share(first), plan.wanted())));
    }

    private static byte[] contents(String... texts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Transfer.write(
                Stream.of(texts)
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .toList(),
                new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private void assertRefusedWithoutWriting(ThrowingCallable action, String words) throws IOException {
        Map<Path, String> before = state(top);
        assertThatThrownBy(action).isInstanceOf(BadInputException.class).hasMessageContaining(words);
        assertThat(state(top)).isEqualTo(before);
    }

    @Test
    void anEmptyFolderGetsTheWholeProject() throws IOException {
        byte[] noise = new byte[Project.MAX_FILE_BYTES];
        new Random(1).nextBytes(noise);
        Files.write(first.resolve("noise"), noise);
        Files.write(first.resolve("zeros"), new byte[Project.MAX_FILE_BYTES]);
        write(first, "lib/__init__.py", "");
        create(first, "run.sh");
        first.resolve("run.sh").toFile().setExecutable(true);
        assertThat(plan().changes()).isEmpty();
        assertThat(here).isEmptyDirectory();
        assertThat(travel()).isEmpty();
        assertThat(share(here).project()).isEqualTo(share(first).project());
        assertThat(plan().wanted()).isEmpty();
        assertThat(plan().changes()).isEmpty();
    }

    @Test
    void aCorrectionAddsReplacesAndDeletes() throws IOException {
        travel();
        create(here, "result.txt");
        write(first, "train.py", "corrected");
        create(first, "new.py");
        Files.delete(first.resolve("lib/model.py"));
        assertThat(plan().wanted()).containsExactly("new.py", "train.py");
        assertThat(plan().changes()).containsExactly("new: new.py", "changed: train.py", "removed: lib/model.py");
        travel();
        assertThat(here.resolve("train.py")).hasContent("corrected");
        assertThat(here.toFile().list())
                .containsExactlyInAnyOrder(Receipt.FILE, "new.py", "result.txt", "rows.csv", "train.py");
    }

    @Test
    void aNewFlagAloneIsACorrection() throws IOException {
        travel();
        first.resolve("train.py").toFile().setExecutable(true);
        travel();
        assertThat(LocalFiles.isExecutable(here.resolve("train.py"))).isTrue();
    }

    @Test
    void aFolderMayBecomeAFileAndAFileAFolder() throws IOException {
        travel();
        create(here, "lib/__pycache__/model.cpython-312.pyc");
        for (String name : List.of("lib/model.py", "lib", "rows.csv")) {
            Files.delete(first.resolve(name));
        }
        create(first, "lib", "rows.csv/part");
        travel();
        assertThat(share(here).project()).isEqualTo(share(first).project());
    }

    @Test
    void pythonRunsACorrectionOfEqualSize() throws Exception {
        String python = "python3"; // LACONIC_PYTHON may be a command that forks one interpreter.
        String elsewhere = "pycache_prefix=" + top.resolve("cache");
        for (String value : List.of("1", "2", "3")) {
            write(first, "lib/model.py", "print(" + value + ")");
            travel();
            assertThat(run(here, python, "-S", "-c", "import lib.model")).isEqualToIgnoringNewLines(value);
            assertThat(run(here, python, "-S", "-X", elsewhere, "-c", "import lib.model"))
                    .isEqualToIgnoringNewLines(value);
        }
    }

    @Test
    void refusesANameThatLeavesTheFolder() throws IOException {
        for (String name : List.of("../escaped.py", top.resolve("escaped.py").toString())) {
            Project offered = new Project(List.of(file("a.py", "a"), file(name, "b")));
            assertRefusedWithoutWriting(
                    () -> receiver.receive(receiver.plan(offered), stream(contents("a", "b"))), name);
        }
    }

    @Test
    void refusesToWriteThroughALink() throws IOException {
        Path outside = Files.createDirectory(top.resolve("outside"));
        Files.createSymbolicLink(here.resolve("lib"), outside);
        assertRefusedWithoutWriting(this::travel, "through the link");
        Files.delete(here.resolve("lib"));
        Files.createSymbolicLink(here.resolve("rows.csv"), outside.resolve("rows.csv"));
        assertRefusedWithoutWriting(this::travel, "through the link");
        write(outside, "rows.csv", "other rows");
        assertRefusedWithoutWriting(this::travel, "through the link");
    }

    @Test
    void refusesALinkThatAppearsAfterThePlan() throws IOException {
        Plan plan = plan();
        Files.createSymbolicLink(here.resolve("lib"), Files.createDirectory(top.resolve("outside")));
        assertRefusedWithoutWriting(
                () -> receiver.receive(plan, stream(sent(share(first), plan.wanted()))), "through the link");
    }

    @Test
    void theRightContentMayLieBehindALinkAndIsNeverDeletedThere() throws IOException {
        travel();
        Files.createSymbolicLink(here.resolve("lib"), Files.move(here.resolve("lib"), top.resolve("outside")));
        assertThat(travel()).isEmpty();
        Files.delete(first.resolve("lib/model.py"));
        travel();
        assertThat(top.resolve("outside/model.py")).exists();
    }

    @Test
    void refusesOtherContentsThanListed() throws IOException {
        Plan plan = receiver.plan(new Project(List.of(file("a.py", "a"), file("b/c.py", "bc"))));
        Map<byte[], String> cases = Map.of(
                contents("a", "bcd"), "more than the 2 bytes",
                contents("a", "b".repeat(10_000)), "more than the 2 bytes",
                contents("a", "b".repeat(5_000_000)), "more than the 2 bytes",
                contents("a", "xy"), "another content",
                contents("a", "b"), "another content",
                contents("a", "bc", "d"), "came with 3 files",
                ByteBuffer.allocate(8).putInt(2).putInt(-1).array(), "more than the 1 bytes",
                ByteBuffer.allocate(12).putInt(2).putInt(4).array(), "another content");
        for (Map.Entry<byte[], String> each : cases.entrySet()) {
            assertRefusedWithoutWriting(() -> receiver.receive(plan, stream(each.getKey())), each.getValue());
        }
    }

    @Test
    void refusesBytesBehindTheEndOfAFile() throws IOException {
        Plan plan = receiver.plan(new Project(List.of(file("a.py", "a"))));
        byte[] sound = contents("a");
        byte[] longer = Arrays.copyOf(sound, sound.length + 1);
        ByteBuffer.wrap(longer).putInt(4, longer.length - 8);
        assertRefusedWithoutWriting(() -> receiver.receive(plan, stream(longer)), "more than");
    }

    @Test
    void aBrokenStreamWritesNothingAndASoundOneStaysUsable() throws IOException {
        Plan plan = plan();
        byte[] bytes = sent(share(first), plan.wanted());
        for (int length = 0; length < bytes.length; length++) {
            DataInputStream in = stream(Arrays.copyOf(bytes, length));
            assertThatThrownBy(() -> receiver.receive(plan, in)).isInstanceOf(IOException.class);
        }
        assertThat(here).isEmptyDirectory();
        DataInputStream in = stream(Arrays.copyOf(bytes, bytes.length + 3));
        receiver.receive(plan, in);
        assertThat(in.available()).isEqualTo(3);
    }

    @Test
    void refusesToReplaceOrDeleteThisMachinesCode() throws IOException {
        write(here, "train.py", "mine");
        assertRefusedWithoutWriting(this::travel, "move the file away");
        Files.delete(here.resolve("train.py"));
        travel();
        write(here, "lib/model.py", "edited");
        assertRefusedWithoutWriting(this::travel, "differs from the shared file");
        Files.delete(first.resolve("lib/model.py"));
        assertRefusedWithoutWriting(this::travel, "no longer shared");
    }

    @Test
    void keepsThisMachinesData() throws IOException {
        travel();
        write(here, "rows.csv", "my rows");
        write(first, "rows.csv", "new rows");
        assertThat(travel()).containsExactly("this machine keeps its own version of rows.csv");
        Files.delete(first.resolve("rows.csv"));
        travel();
        assertThat(here.resolve("rows.csv")).hasContent("my rows");
    }

    @Test
    void aFileThatWasHereAlreadyStaysThisMachines() throws IOException {
        create(here, "rows.csv");
        assertThat(travel()).isEmpty();
        Files.delete(first.resolve("rows.csv"));
        travel();
        assertThat(here.resolve("rows.csv")).exists();
    }

    @Test
    void refusesWhatIsInTheWay() throws IOException {
        create(here, "lib");
        assertRefusedWithoutWriting(this::travel, "in the way");
        Files.delete(here.resolve("lib"));
        create(here, "rows.csv/mine");
        assertRefusedWithoutWriting(this::travel, "in the way");
    }

    @Test
    void twoMachinesMayReceiveIntoOneFolder() throws IOException {
        Plan plan = plan();
        travel();
        receiver.receive(plan, stream(sent(share(first), plan.wanted())));
        write(first, "train.py", "corrected");
        travel();
        assertThat(here.resolve("train.py")).hasContent("corrected");
    }

    @Test
    void anInterruptedCorrectionIsNoLocalEdit() throws IOException {
        travel();
        Receipt.read(here)
                .with(List.of(file("train.py", "second"), file("lib/model.py", "second")))
                .write(here);
        write(here, "train.py", "second");
        write(first, "train.py", "third");
        write(first, "lib/model.py", "third");
        travel();
        assertThat(share(here).project()).isEqualTo(share(first).project());
    }

    @Test
    void aDamagedRecordCountsAsNone() throws IOException {
        write(top, "victim.txt", "x");
        String outside = Receipt.Entry.of(file("../victim.txt", "x"), true).line();
        for (String text : List.of(outside, "nonsense")) {
            write(here, Receipt.FILE, text);
            assertThat(plan().changes()).isEmpty();
            travel();
            assertThat(top.resolve("victim.txt")).exists();
        }
    }

    @Test
    void theRecordIsNotWrittenThroughALink() throws IOException {
        write(top, "victim.txt", "x");
        Files.createSymbolicLink(here.resolve(Receipt.FILE), top.resolve("victim.txt"));
        travel();
        assertThat(top.resolve("victim.txt")).hasContent("x");
    }
}
