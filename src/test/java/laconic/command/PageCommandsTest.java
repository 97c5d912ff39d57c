package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import laconic.ChildProcess;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs every command of the documentation as a reader would, in an isolated network, and expects exit code 0. Omitted and shortened
 * commands are listed in {@code src/test/resources/pages/changes.sed}.
 */
@Tag("long")
class PageCommandsTest {

    private static final Path SANDBOX = Path.of("src", "test", "resources", "pages", "sandbox.sh");
    private static final int LEFT_OUT = 77;
    private static final Pattern OF_PYTORCH = Pattern.compile("\\b(train|served|devices)\\.|--example");
    private static final Pattern LONG =
            Pattern.compile("^laconic ((run|join) .*(\\btrain\\.|--accept-code)|reproduce )");

    /** The commands between two passages of a page. */
    private record Block(Page page, String commands) {

        @Override
        public String toString() {
            return page + ": " + commands.lines().findFirst().orElseThrow();
        }
    }

    /** A page does not repeat the long lines of earlier pages, nor the example that {@link LoopExamplesTest} trains. */
    private static List<Block> blocks() throws IOException {
        List<Block> blocks = new ArrayList<>();
        Set<String> known = new HashSet<>();
        for (Page page : Page.all()) {
            for (String commands : page.commands()) {
                String left = commands.lines()
                        .filter(line -> !line.contains("loop/train.conf"))
                        .filter(line -> !LONG.matcher(line).find() || known.add(essence(line)))
                        .collect(Collectors.joining("\n"));
                if (!left.isBlank()) {
                    blocks.add(new Block(page, left));
                }
            }
        }
        return blocks;
    }

    /** A command without its comment, its number of members, and the installation that changes.sed leaves out. */
    private static String essence(String line) {
        return line.replaceAll(" +#.*|--members \\d+ | --install", "");
    }

    /** The blocks that use PyTorch need it, too. */
    @BeforeAll
    static void assumeNetwork(@TempDir Path directory) throws InterruptedException {
        try {
            ChildProcess tools = inNewNetwork(directory, "bash", "-c", "ip address && type curl javac openssl");
            if (tools.code() != 0) {
                PythonScripts.skip("a new network, or a program for it, is missing: " + tools.stdout());
            }
        } catch (IOException e) {
            PythonScripts.skip("there are no new networks here: " + e.getMessage());
        }
    }

    /** The README's script on several machines. */
    static List<Block> firstBlocks() throws IOException {
        return blocks().stream().filter(PageCommandsTest::isFirst).toList();
    }

    static List<Block> otherBlocks() throws IOException {
        return blocks().stream().filter(block -> !isFirst(block)).toList();
    }

    private static boolean isFirst(Block block) {
        return block.page().path().toString().equals("README.md")
                && block.commands().contains("laconic join");
    }

    @ParameterizedTest
    @MethodSource("firstBlocks")
    void runFirst(Block block, @TempDir Path directory) throws IOException, InterruptedException {
        run(block, directory);
    }

    @Tag("slow")
    @Timeout(1200) // bench kernels starts dozens of JVMs, beside the other stages of CI.
    @ParameterizedTest
    @MethodSource("otherBlocks")
    void run(Block block, @TempDir Path directory) throws IOException, InterruptedException {
        if (OF_PYTORCH.matcher(block.commands()).find()) {
            PythonScripts.assumePython("torch");
        }
        block.page().writeFiles(directory);
        Path typed = Files.writeString(directory.resolve("typed"), block.commands());

        ChildProcess ran = inNewNetwork(directory, SANDBOX.toAbsolutePath().toString(), typed.toString());

        assumeTrue(ran.code() != LEFT_OUT, "changes.sed leaves all of it out, and says why");
        assertThat(ran.code()).as(ran.stdout()).isZero();
    }

    /** Everything that the command has started ends with it. */
    private static ChildProcess inNewNetwork(Path directory, String... command)
            throws IOException, InterruptedException {
        List<String> words =
                new ArrayList<>(List.of("unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"));
        if (!System.getProperty("user.name").equals("root")) {
            words.add("--map-root-user");
        }
        words.addAll(List.of(command));
        ProcessBuilder program =
                new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true);
        program.environment()
                .putAll(Map.of(
                        "PROJECT",
                        Path.of("").toAbsolutePath().toString(),
                        "PROGRAM",
                        Main.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .getPath(),
                        "JAVA",
                        ChildProcess.java(),
                        "OPTIONS",
                        String.join("\n", ChildProcess.quickStart()),
                        "CLASSES",
                        ChildProcess.classPath()));
        return ChildProcess.run(ChildProcess.noticingLosses(program));
    }
}
