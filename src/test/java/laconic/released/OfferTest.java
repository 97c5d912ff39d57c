package laconic.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests backward compatibility: the program still has every released feature that offer.txt lists. {@code -Dlaconic.released=add} adds new
 * features, as is done for a release. A Java name is added by hand, once the manual shows it. A line goes only together with an upgrade
 * step in the changelog.
 */
class OfferTest {

    private static final Path FILE = Path.of("src", "test", "resources", "released", "offer.txt");
    private static final Path MEMBERS = FILE.resolveSibling("members.py");
    private static final Pattern CLASS = Pattern.compile("[\\w.$]+");
    private static final boolean ADDS = "add".equals(System.getProperty("laconic.released"));
    private static final Pattern VARIABLE = Pattern.compile("LACONIC_[A-Z_]+[A-Z]");

    /** What users must give or implement: one thing more would break what they have. */
    private static final Pattern NEEDS = Pattern.compile("(.*)\\bneeds \\[(.*)]");

    @TempDir
    private Path directory;

    @Test
    void javaMembers() throws Exception {
        List<String> classes =
                released("java").stream().filter(CLASS.asMatchPredicate()).toList();
        assertNothingIsGone("java", JavaMembers.lines(classes));
    }

    @Test
    void commands() throws IOException {
        check("command", Commands.lines());
    }

    @Test
    void keysOfExperiments() throws IOException {
        check("key", Keys.ofExperiments(released("key")));
    }

    @Test
    void settingsOfMembers() throws IOException {
        check("setting", Keys.ofMembers(released("setting")));
    }

    @Test
    void variablesOfTheEnvironment() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (String role : List.of("server", "worker", "peer")) {
            variables(Path.of("cluster-config", role + ".conf")).forEach(each -> lines.add(role + " " + each));
        }
        lines.addAll(variables(Path.of("laconic")));
        try (Stream<Path> sources = Files.walk(Path.of("src", "main"))) {
            for (Path source : sources.filter(each -> each.toString().matches(".*\\.(java|py)"))
                    .toList()) {
                lines.addAll(variables(source));
            }
        }
        check("variable", lines);
    }

    private static List<String> variables(Path file) throws IOException {
        return VARIABLE.matcher(Files.readString(file))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @Test
    void outputs() throws IOException {
        check("output", CommandOutputs.lines(directory));
    }

    @Test
    void whatIsServed() throws Exception {
        check("served", HttpResponses.lines());
    }

    @Test
    void pythonMembers() throws IOException, InterruptedException {
        PythonScripts.assumePython("ast");
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of(MEMBERS.toString(), "src/main/python/laconic"));
        ChildProcess python =
                ChildProcess.run(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT));
        assertThat(python.code()).isZero();
        check("python", python.stdout().lines().collect(Collectors.toSet()));
    }

    /** The lines of one kind, without its name. */
    private static Set<String> released(String kind) throws IOException {
        return Files.readAllLines(FILE).stream()
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> line.substring(kind.length() + 1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static synchronized void check(String kind, Set<String> offered) throws IOException {
        if (ADDS) {
            Set<String> all = new TreeSet<>(Files.readAllLines(FILE));
            offered.forEach(line -> all.add(kind + " " + line));
            Files.write(FILE, all);
        }
        assertNothingIsGone(kind, offered);
    }

    private static void assertNothingIsGone(String kind, Set<String> offered) throws IOException {
        Set<String> gone = released(kind);
        gone.removeAll(offered);
        gone.removeIf(line -> offered.stream().anyMatch(each -> needsNoMore(each, line)));
        assertThat(gone)
                .as("what a release offered and the program no longer has (CHANGELOG.md)")
                .isEmpty();
    }

    /** Whether both lines say what the same thing needs, and the first one nothing beyond the second. */
    private static boolean needsNoMore(String today, String released) {
        Matcher now = NEEDS.matcher(today);
        Matcher before = NEEDS.matcher(released);
        return now.matches()
                && before.matches()
                && now.group(1).equals(before.group(1))
                && (now.group(2).isEmpty()
                        || List.of(before.group(2).split(", "))
                                .containsAll(List.of(now.group(2).split(", "))));
    }
}
