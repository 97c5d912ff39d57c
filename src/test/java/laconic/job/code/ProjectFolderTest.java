package laconic.job.code;

import static laconic.job.code.Folders.create;
import static laconic.job.code.Folders.file;
import static laconic.job.code.Folders.run;
import static laconic.job.code.Folders.state;
import static laconic.job.code.Folders.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.job.code.Parts.Rest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectFolderTest {

    @TempDir
    Path top;

    private final List<String> notices = new ArrayList<>();
    private final List<Rest> asked = new ArrayList<>();
    private final Set<String> written = new HashSet<>();
    private final Meter meter = new Meter(new PrintWriter(Writer.nullWriter()));
    private Path first;
    private Path here;
    private ProjectFolder receiver;

    @BeforeEach
    void createFolders() throws IOException {
        first = top.resolve("first");
        here = Files.createDirectory(top.resolve("here"));
        receiver = newReceiver();
        create(first, "train.py", "lib/model.py", "rows.csv");
    }

    @AfterEach
    void close() {
        receiver.close();
    }

    private ProjectFolder newReceiver() {
        return new ProjectFolder(here, new Digests(Optional.empty(), meter), notices::add);
    }

    /** All files of a folder but the hidden ones. */
    private Project projectOf(Path folder) throws IOException {
        Digests digests = new Digests(Optional.empty(), meter);
        List<CodeFile> files = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
                String name = LocalFiles.name(folder, path);
                if (FileNames.fault(name).isEmpty()) {
                    files.add(new CodeFile(
                            name, Files.size(path), digests.of(path), LocalFiles.isExecutable(path), Reason.ASKED));
                }
            }
        }
        return new Project(files);
    }

    private void travel() throws IOException {
        travel(projectOf(first), UnaryOperator.identity());
    }

    /** @param link changes the bytes on their way */
    private void travel(Project project, UnaryOperator<byte[]> link) throws IOException {
        SharedCode code = new SharedCode(new Offer(project, "", List.of(), List.of(), "2", 1), true, first::resolve);
        asked.clear();
        receiver.receive(project, written, (rests, reader) -> {
            asked.addAll(rests);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            code.send(rests, new DataOutputStream(bytes));
            reader.read(new DataInputStream(new ByteArrayInputStream(link.apply(bytes.toByteArray()))));
        });
    }

    private List<String> askedNames() {
        return asked.stream().map(each -> each.file().name()).toList();
    }

    /** Without the hidden files of a reception. */
    private Map<Path, String> projectState() throws IOException {
        Map<Path, String> state = state(top);
        state.keySet().removeIf(path -> path.toString().matches(".*/\\.laconic-(lock|parts).*"));
        return state;
    }

    private void assertRefusedWithoutWriting(ThrowingCallable action, String words) throws IOException {
        Map<Path, String> before = projectState();
        assertThatThrownBy(action).isInstanceOf(BadInputException.class).hasMessageContaining(words);
        assertThat(projectState()).isEqualTo(before);
    }

    private void writeNoise(String name, int size) throws IOException {
        byte[] noise = new byte[size];
        new Random(size).nextBytes(noise);
        Files.write(first.resolve(name), noise);
    }

    @Test
    void anEmptyFolderGetsTheWholeProjectAndASecondRunNothing() throws IOException {
        writeNoise("noise", 1_000_001);
        Files.write(first.resolve("zeros"), new byte[5 * Transfer.BLOCK]);
        write(first, "lib/__init__.py", "");
        create(first, "run.sh");
        first.resolve("run.sh").toFile().setExecutable(true);
        travel();
        assertThat(projectOf(here)).isEqualTo(projectOf(first));
        assertThat(here.resolve(Parts.FOLDER)).doesNotExist();
        travel();
        assertThat(asked).isEmpty();
        assertThat(notices).isEmpty();
    }

    @Test
    void textTravelsDeflated() throws IOException {
        write(first, "rows.csv", "{\"text\": \"one more row\"}\n".repeat(50_000));
        travel(projectOf(first), bytes -> {
            assertThat(bytes).hasSizeLessThan(50_000);
            return bytes;
        });
        assertThat(here.resolve("rows.csv")).hasSameBinaryContentAs(first.resolve("rows.csv"));
    }

    @Test
    void aCorrectionAddsReplacesAndDeletes() throws IOException {
        travel();
        create(here, "result.txt");
        write(first, "train.py", "corrected");
        create(first, "new.py");
        Files.delete(first.resolve("lib/model.py"));
        travel();
        assertThat(askedNames()).containsExactly("new.py", "train.py");
        assertThat(notices).containsExactly("new: new.py", "changed: train.py", "removed: lib/model.py");
        assertThat(here.resolve("train.py")).hasContent("corrected");
        assertThat(here.toFile().list())
                .containsExactlyInAnyOrder(
                        Receipt.FILE, FolderLock.FILE, Parts.FOLDER, "new.py", "result.txt", "rows.csv", "train.py");
    }

    @Test
    void dataThatIsSharedAgainAfterASlipDoesNotTravelAgain() throws IOException {
        travel();
        Path aside = Files.move(first.resolve("rows.csv"), top.resolve("aside"));
        travel();
        assertThat(here.resolve("rows.csv")).doesNotExist();
        Files.move(aside, first.resolve("rows.csv"));
        travel();
        assertThat(asked).isEmpty();
        assertThat(projectOf(here)).isEqualTo(projectOf(first));
        assertThat(here.resolve(Parts.FOLDER)).doesNotExist();
    }

    @Test
    void theRecordOfAnEarlierReleaseTellsReceivedFilesFromThisMachines() throws IOException {
        create(here, "old.csv", "mine.csv");
        write(
                here,
                Receipt.FILE,
                CodeFile.hash("old.csv") + " - received old.csv\n" + CodeFile.hash("mine.csv") + " - local mine.csv\n");
        travel();
        assertThat(notices).contains("removed: old.csv");
        assertThat(here.resolve("mine.csv")).exists();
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
        assertThat(projectOf(here)).isEqualTo(projectOf(first));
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
            assertRefusedWithoutWriting(() -> travel(offered, UnaryOperator.identity()), name);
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
    void refusesALinkThatAppearsDuringTheTransfer() throws IOException {
        Path outside = Files.createDirectory(top.resolve("outside"));
        UnaryOperator<byte[]> link = bytes -> {
            assertThatCode(() -> Files.createSymbolicLink(here.resolve("lib"), outside))
                    .doesNotThrowAnyException();
            return bytes;
        };
        assertThatThrownBy(() -> travel(projectOf(first), link)).hasMessageContaining("through the link");
        assertThat(outside).isEmptyDirectory();
    }

    @Test
    void thePartsAreNotWrittenThroughALink() throws IOException {
        create(top, "outside/mine");
        Files.createSymbolicLink(here.resolve(Parts.FOLDER), top.resolve("outside"));
        travel();
        assertThat(top.resolve("outside").toFile().list()).containsExactly("mine");
    }

    @Test
    void theRightContentMayLieBehindALinkAndIsNeverDeletedThere() throws IOException {
        travel();
        Files.createSymbolicLink(here.resolve("lib"), Files.move(here.resolve("lib"), top.resolve("outside")));
        travel();
        Files.delete(first.resolve("lib/model.py"));
        travel();
        assertThat(top.resolve("outside/model.py")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rows.CSV", "more rows than listed", ""})
    void refusesAFileThatHasChangedAtItsSender(String text) throws IOException {
        Project listed = projectOf(first);
        write(first, "rows.csv", text);
        assertRefusedWithoutWriting(
                () -> travel(listed, UnaryOperator.identity()), "rows.csv has changed on the sharing machine");
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 0, 3, 13, Integer.MAX_VALUE})
    void refusesABlockOfAnotherLength(int length) throws IOException {
        assertRefusedWithoutWriting(
                () -> travel(
                        projectOf(first),
                        bytes -> ByteBuffer.wrap(bytes).putInt(0, length).array()),
                "other bytes than its listing");
    }

    @Test
    void aBrokenTransferGoesOnWhereItWasAlsoInAnotherCommand() throws IOException {
        writeNoise("rows.csv", 10 * Transfer.BLOCK + 5);
        List<Long> offsets = new ArrayList<>();
        for (int outage = 0; outage < 3; outage++) {
            assertThatThrownBy(() -> travel(projectOf(first), bytes -> Arrays.copyOf(bytes, 7 * Transfer.BLOCK / 2)))
                    .isInstanceOf(IOException.class);
            offsets.add(asked.get(asked.size() - 2).offset() / Transfer.BLOCK);
            assertThat(projectOf(here).files()).isEmpty();
            receiver = newReceiver();
        }
        travel();
        assertThat(offsets).containsExactly(0L, 3L, 6L);
        assertThat(askedNames()).containsExactly("rows.csv", "train.py");
        assertThat(asked.getFirst().bytes()).isEqualTo(Transfer.BLOCK + 5);
        assertThat(projectOf(here)).isEqualTo(projectOf(first));
    }

    @Test
    void aPartThatACrashHasDamagedIsFetchedAgain() throws IOException {
        writeNoise("rows.csv", 3 * Transfer.BLOCK);
        Project project = projectOf(first);
        assertThatThrownBy(() -> travel(project, bytes -> Arrays.copyOf(bytes, 2 * Transfer.BLOCK)))
                .isInstanceOf(IOException.class);
        Files.write(new Parts(here).of(project.files().get(1)), new byte[100]);
        assertThatThrownBy(this::travel).isInstanceOf(IOException.class).hasMessageContaining("was damaged");
        travel();
        assertThat(projectOf(here)).isEqualTo(project);
    }

    @Test
    void aLargeFileIsReadAgainOnlyAfterAChange() throws IOException {
        writeNoise("large", 5_000_000);
        Path file = first.resolve("large");
        Optional<Path> state = Optional.of(top.resolve("state"));
        String digest = new Digests(state, meter).of(file);
        long before = meter.activity();
        assertThat(new Digests(state, meter).of(file)).isEqualTo(digest);
        assertThat(meter.activity()).isEqualTo(before + 1);

        FileTime time = Files.getLastModifiedTime(file);
        Files.write(file, new byte[5_000_000]);
        Files.setLastModifiedTime(file, time);
        assertThat(new Digests(state, meter).of(file))
                .isEqualTo("b39781589c4403fb82174c9647a010464cff38bad976547d339899b00053a545");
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
    void neverTrainsOnOtherDataThanSharedAndKeepsThisMachines() throws IOException {
        travel();
        write(here, "rows.csv", "my rows");
        assertRefusedWithoutWriting(this::travel, "differs from the shared file");
        Files.delete(first.resolve("rows.csv"));
        travel();
        assertThat(here.resolve("rows.csv")).hasContent("my rows");
    }

    @Test
    void whatTheScriptHasWrittenIsNoLocalEdit() throws IOException {
        create(first, "args.yaml", "used.yaml");
        travel();
        write(here, "args.yaml", "pid: 1");
        write(here, "used.yaml", "pid: 1");
        written.addAll(List.of("args.yaml", "used.yaml"));
        Files.delete(first.resolve("used.yaml"));
        travel();
        assertThat(here.resolve("args.yaml")).hasContent("args.yaml");
        assertThat(here.resolve("used.yaml")).hasContent("pid: 1");
    }

    @Test
    void aFileThatWasHereAlreadyStaysThisMachines() throws IOException {
        create(here, "rows.csv");
        travel();
        Files.delete(first.resolve("rows.csv"));
        travel();
        assertThat(here.resolve("rows.csv")).exists();
        assertThat(notices).isEmpty();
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
    void anInterruptedCorrectionIsNoLocalEdit() throws IOException {
        travel();
        Files.createDirectory(here.resolve(Parts.FOLDER));
        Receipt.read(here)
                .with(List.of(file("train.py", "second"), file("lib/model.py", "second")))
                .write(here);
        write(here, "train.py", "second");
        write(first, "train.py", "third");
        write(first, "lib/model.py", "third");
        travel();
        assertThat(projectOf(here)).isEqualTo(projectOf(first));
    }

    @Test
    void aDamagedRecordCountsAsNone() throws IOException {
        write(top, "victim.txt", "x");
        String outside = Receipt.Entry.of(file("../victim.txt", "x")).line();
        for (String text : List.of(outside, "nonsense")) {
            write(here, Receipt.FILE, text);
            travel();
            assertThat(notices).isEmpty();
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

    @Test
    void allDifferingFilesAreNamedAtOnce() throws IOException {
        write(here, "train.py", "mine");
        write(here, "lib/model.py", "mine");
        assertRefusedWithoutWriting(this::travel, "not as the run shares them: lib/model.py, train.py;");
    }

    @Test
    void theLastCommandDeletesTheLockAndTheNextOneLocksANewFile() throws IOException {
        travel();
        try (FolderLock next = new FolderLock(here)) {
            receiver.close();
            assertThat(here.resolve(FolderLock.FILE)).doesNotExist();
            assertThat(next.holdForWriting()).isTrue();
            assertThat(here.resolve(FolderLock.FILE)).exists();
        }
        assertThat(here.resolve(FolderLock.FILE)).doesNotExist();
    }
}
