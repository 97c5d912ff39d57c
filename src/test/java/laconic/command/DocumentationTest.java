package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.job.training.ExperimentOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Checks the links and shell commands of every documentation page. {@link PageCommandsTest} runs the commands. */
class DocumentationTest {

    private static final Pattern IN_PROJECT = Pattern.compile("@?((docs|cluster-config|dashboards|src)/.*)");
    private static final Pattern PATHS =
            Pattern.compile("(?<![\\w./-])(\\.ci|cluster-config|dashboards|docs|src)/[\\w./@-]*\\w");
    private static final Pattern BENCHMARKS = Pattern.compile("\\.ci/bench ([a-z_]+)");
    private static final Pattern LINKS = Pattern.compile("]\\((?!https?:)([^)#\\s]*)#?([^)\\s]*)\\)");

    /** Makes bash print what it would run, a command a record, and run nothing. */
    private static final String RECORDER = """
            exec 3>&1
            PATH=/none
            record() { local IFS=$'\\x1f'; printf '%s\\x1e' "$*" >&3; }
            command_not_found_handle() { record "$@"; }
            sudo() { "$@"; }
            cd() { :; }
            kill() { :; }
            cat() { while IFS= read -r line; do printf '%s\\n' "$line"; done; }
            """;

    @TempDir
    private Path directory;

    static List<Page> pages() throws IOException {
        return Page.all();
    }

    /** Counts as {@code wc -w} does. */
    @ParameterizedTest
    @CsvSource({"README.md, 1000", "docs/guide, 14000"})
    void aNewUserHasLittleToRead(Path part, int limit) throws IOException {
        int words = 0;
        for (Page page : Page.all()) {
            if (page.path().startsWith(part)) {
                words += page.text().split("\\s+").length;
            }
        }
        assertThat(words)
                .as("words of %s; cut a topic or what stands twice, and keep the sentences complete", part)
                .isBetween(1, limit);
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksLeadSomewhere(Page page) throws IOException {
        for (MatchResult link : LINKS.matcher(page.text()).results().toList()) {
            Path target = link.group(1).isEmpty() ? page.path() : page.path().resolveSibling(link.group(1));
            assertThat(target).exists();
            if (!link.group(2).isEmpty()) {
                assertThat(Files.readAllLines(target).stream()
                                .filter(line -> line.startsWith("#"))
                                .map(DocumentationTest::anchor))
                        .as("headings of " + target)
                        .contains(link.group(2));
            }
        }
    }

    /** This covers the commands in sentences and tables, too. The changelog also names what releases have removed. */
    @ParameterizedTest
    @MethodSource("pages")
    void pathsOfTheProjectExist(Page page) throws IOException {
        assertThat(PATHS.matcher(page.text()).results().map(MatchResult::group))
                .filteredOn(path -> !path.equals("cluster-config/kubernetes/train"))
                .allSatisfy(path -> assertThat(Path.of(path)).exists());
    }

    @Test
    void thePagesNameEachBenchmarkAndNoOther() throws IOException {
        List<String> named = new ArrayList<>();
        for (Page page : Page.all()) {
            BENCHMARKS.matcher(page.text()).results().forEach(each -> named.add(each.group(1)));
        }
        try (Stream<Path> folders = Files.list(Path.of("src", "bench"))) {
            assertThat(folders.filter(folder -> Files.exists(folder.resolve("main.py")))
                            .map(folder -> folder.getFileName().toString()))
                    .hasSameElementsAs(named);
        }
    }

    private static String anchor(String heading) {
        return heading.replaceFirst("#+ ", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\w\\- ]", "")
                .replace(' ', '-');
    }

    /** Programs and files of the project that a command names exist, its options parse, and its experiment is valid. */
    @ParameterizedTest
    @MethodSource("pages")
    void commandsAreValid(Page page) throws IOException, InterruptedException {
        page.writeFiles(directory);
        Files.copy(Path.of("src", "test", "resources", "data", "iris.csv"), directory.resolve("mine.csv"));
        Path example = Path.of("src", "main", "resources", "example", "laconic_example.py");
        Files.copy(example, directory.resolve(example.getFileName()));
        boolean extended = page.text().contains("export LACONIC_CLASSPATH");
        for (List<String> command : commands(page)) {
            assertThat(command.stream()
                            .map(IN_PROJECT::matcher)
                            .filter(Matcher::matches)
                            .map(named -> Path.of(named.group(1))))
                    .as(String.join(" ", command))
                    .allSatisfy(named -> assertThat(named).exists());
            if (command.get(0).endsWith("laconic")) {
                check(command.subList(1, command.size()), !page.path().startsWith("docs/examples") && !extended);
            }
        }
    }

    private List<List<String>> commands(Page page) throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder(RECORDER);
        List<String> programs = new ArrayList<>(List.of("laconic", "./laconic", "../../../laconic", ".ci/bench"));
        try (Stream<Path> all = Files.walk(Path.of("cluster-config"))) {
            all.map(Path::toString).filter(each -> each.matches(".*\\.(sh|py)")).forEach(programs::add);
        }
        for (String program : programs) {
            script.append("function %1$s { record %1$s \"$@\"; }\n".formatted(program));
        }
        page.commands().forEach(script::append);
        Path errors = directory.resolve("errors");
        ChildProcess bash = ChildProcess.run(new ProcessBuilder("bash", "-c", script + "\nwait")
                .directory(directory.toFile())
                .redirectError(errors.toFile()));
        assertThat(errors).isEmptyFile();
        return Stream.of(bash.stdout().split("\u001e"))
                .filter(command -> !command.isEmpty())
                .map(command -> List.of(command.split("\u001f", -1)))
                .toList();
    }

    /** @param complete whether the experiment needs nothing but this program, as those of the examples do */
    private void check(List<String> command, boolean complete) throws IOException {
        String[] words = command.stream()
                .map(word -> Files.isRegularFile(directory.resolve(word))
                        ? directory.resolve(word).toString()
                        : word)
                .toArray(String[]::new);
        CommandLine line = Main.commandLine();
        RunCommand.findScriptArguments(line, words);
        ParseResult parsed = line.parseArgs(words).subcommand();
        if (parsed == null || !complete) {
            return;
        }
        for (CommandSpec mixin : parsed.commandSpec().mixins().values()) {
            boolean ofAnEarlierCommand = command.stream().anyMatch(word -> word.matches("runs/.*\\.conf"));
            if (mixin.userObject() instanceof ExperimentOptions options && !ofAnEarlierCommand) {
                options.read();
            }
        }
    }
}
