package laconic.job.code;

import static laconic.job.code.Folders.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.compress.coding.Records;
import laconic.experiment.BadInputException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ProjectTest {

    private static final String HASH = file("a", "").sha256();

    private static Project project(CodeFile... files) {
        return new Project(Arrays.asList(files));
    }

    private static Project many(int count, long size) {
        return new Project(IntStream.range(0, count)
                .mapToObj(k -> new CodeFile("f" + k, size, HASH, false, Reason.MODULE))
                .toList());
    }

    private static void assertRefused(Project project, String words) {
        assertThatThrownBy(project::check).isInstanceOf(BadInputException.class).hasMessageContaining(words);
    }

    static Stream<String> badNames() {
        return Stream.of(
                "",
                "..",
                "../a",
                "a/../../b",
                "/a",
                "C:/a",
                "a//b",
                "a/",
                "./a",
                ".env/a",
                ".envrc",
                "a/.git/config",
                ".laconic-code",
                "a\\b",
                "a\nb",
                "a\0",
                "a\033[2J",
                "a" + (char) 0x202e + "yp",
                "a" + (char) 0x2066,
                "a" + (char) 0xd800,
                "a".repeat(256),
                "a/".repeat(300) + "a",
                "runs/a",
                "Runs/a",
                "runs",
                "a/__pycache__/b.pyc");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("badNames")
    void refusesANameInPrintableWords(String name) {
        assertThatThrownBy(project(file(name, ""))::check)
                .isInstanceOf(BadInputException.class)
                .hasMessageMatching("the shared project has the name [ -~]{1,500}");
    }

    @Test
    void allowsOrdinaryNamesManyFilesAndLargeOnes() {
        Project names = project(file("a..b", ""), file("my notes.md", ""), file("größe.py", ""), file("a/runs/b", ""));
        for (Project each : List.of(names, many(20_000, 0), many(20, 1L << 40))) {
            assertThatCode(each::check).doesNotThrowAnyException();
        }
    }

    @Test
    void refusesNamesThatCannotExistTogether() {
        assertRefused(project(file("a", ""), file("a", "")), "twice");
        assertRefused(project(file("a.py", ""), file("A.py", "")), "twice");
        assertRefused(project(file("é", ""), file("e" + (char) 0x301, "")), "twice");
        assertRefused(project(file("a", ""), file("A/b", "")), "a file and a folder");
        assertRefused(project(file("a/b/c", ""), file("a/b", "")), "a file and a folder");
    }

    @Test
    void refusesWhatIsPastALimit() {
        assertRefused(many(1, -1), "-1 bytes");
        assertRefused(many(1, Long.MAX_VALUE), "a size of");
        assertRefused(new Project(Collections.nCopies(2_000_001, file("a", ""))), "pack small files into archives");
    }

    @Test
    void refusesMissingValues() {
        assertRefused(new Project(null), "no list");
        assertRefused(project((CodeFile) null), "without a name");
        assertRefused(project(new CodeFile(null, 0, HASH, false, Reason.MODULE)), "without a name");
        assertRefused(project(new CodeFile("a", 0, null, false, Reason.MODULE)), "no SHA-256");
        assertRefused(project(new CodeFile("a", 0, "abc", false, Reason.MODULE)), "no SHA-256");
    }

    @Test
    void hashCoversNamesFlagsAndContentsButNotTheOrder() {
        CodeFile a = file("a", "");
        CodeFile b = file("b", "1");
        assertThat(project(a, b).hash()).isEqualTo(project(b, a).hash()).matches("[0-9a-f]{64}");
        assertThat(Stream.of(
                                project(a, b),
                                project(a),
                                project(a, file("c", "1")),
                                project(a, file("b", "2")),
                                project(file("a", "1"), file("b", "")),
                                project(new CodeFile("a", 0, HASH, true, Reason.ASKED), b))
                        .map(Project::hash))
                .doesNotHaveDuplicates();
    }

    @Test
    void travelsAsARecordAndListsItsFiles() throws Exception {
        Project project = project(file("a.py", "abc"), new CodeFile("b/c.sh", 1500, HASH, true, Reason.ASKED));
        assertThat(Records.decode(Project.class, Records.encode(Project.class, project)))
                .isEqualTo(project);
        assertThat(project.bytes()).isEqualTo(1503);
        assertThat(Listing.lines(project))
                .map(line -> line.replaceAll(" +", " "))
                .containsExactly(" 3 B a.py module", " 1.5 kB b/c.sh (executable) --share");
    }

    @Test
    void manyFilesWithOneReasonAreListedByTheirFolders() {
        Stream<CodeFile> images = IntStream.range(0, 300)
                .mapToObj(k ->
                        new CodeFile("data/class" + k % 2 + "/" + k + ".png", 10_000_000, HASH, false, Reason.ASKED));
        Project project = new Project(
                Stream.concat(images, Stream.of(file("lib/a.py", "a"))).toList());

        assertThat(Listing.lines(project))
                .map(line -> line.replaceAll(" +", " "))
                .containsExactly(
                        " 1 B lib/a.py module",
                        " 1.5 GB data/class0/ (150 files) --share",
                        " 1.5 GB data/class1/ (150 files) --share");
    }
}
