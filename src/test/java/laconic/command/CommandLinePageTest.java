package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.DataSource;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that docs/reference/command-line.md lists every command and option. {@code -Dlaconic.docs=write} regenerates its tables. */
class CommandLinePageTest {

    private static final Path PAGE = Path.of("docs", "reference", "command-line.md");
    private static final String HEAD = "| Argument | Meaning |\n|---|---|\n";

    /** Flags that are keys of data files, too, whose table is in docs/reference/experiment-file.md. */
    private static final Set<String> READING =
            DataSource.READING.stream().map(key -> "--" + key.name()).collect(Collectors.toSet());

    /** Shared options that come together, by the name that the page gives them. */
    private static final Map<String, String> GROUPS = new TreeMap<>(Map.of(
            "*experiment*", "`FILE.conf`, `-m`, `--set`, `--processes-per-worker`",
            "*output*", "`--quiet`, `--tensorboard`, `--json`, `--strict`",
            "*figure*", "`--figure`, `--width`, `--height`, `--font-size`, `--band`, `--legend`"));

    @Test
    void theCommandsAreThoseOfTheProgram() throws IOException {
        Map<String, List<String>> rows = new LinkedHashMap<>();
        Main.commandLine().getSubcommands().forEach((name, command) -> rows.put(name, rows(command.getCommandSpec())));
        List<String> all = rows.values().stream().flatMap(List::stream).toList();
        Set<String> shared = all.stream()
                .filter(row -> Collections.frequency(all, row) > 1)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        StringBuilder commands = new StringBuilder("### Shared options\n\n" + HEAD);
        shared.forEach(commands::append);
        commands.append('\n');
        GROUPS.forEach((name, options) -> commands.append("* " + name + ": " + options + "\n"));
        rows.forEach((name, own) -> commands.append(section(name, own, shared)));

        String text = Files.readString(PAGE);
        String renewed = text.replaceFirst(
                "(?s)<!-- commands -->\\n.*?<!-- end -->",
                Matcher.quoteReplacement("<!-- commands -->\n" + commands + "<!-- end -->"));
        if ("write".equals(System.getProperty("laconic.docs"))) {
            Files.writeString(PAGE, renewed);
        } else {
            assertThat(text)
                    .as("mvn test -Dtest=CommandLinePageTest -Dlaconic.docs=write renews the tables")
                    .isEqualTo(renewed);
        }
    }

    /** Scripts rely on it wherever a command says more than where a report is. */
    @Test
    void commandsThatSayResultsSpeakJson() {
        for (String name : List.of(
                "run",
                "resume",
                "simulate",
                "submit",
                "sweep",
                "reproduce",
                "compare",
                "data",
                "advise",
                "doctor",
                "list",
                "bench")) {
            assertThat(Main.commandLine()
                            .getSubcommands()
                            .get(name)
                            .getCommandSpec()
                            .findOption("--json"))
                    .as(name)
                    .isNotNull();
        }
    }

    /** What the command does, which of the shared options it has, and a table of its own ones. */
    private static String section(String name, List<String> rows, Set<String> shared) {
        CommandSpec spec = Main.commandLine().getSubcommands().get(name).getCommandSpec();
        StringBuilder section = new StringBuilder("\n### " + name + "\n\n");
        section.append(String.join(" ", spec.usageMessage().description())).append('\n');
        String also = rows.stream()
                .filter(shared::contains)
                .map(row -> row.replaceAll("(?s)^\\| (`[^` ]+).*", "$1`"))
                .collect(Collectors.joining(", "));
        for (Map.Entry<String, String> group : GROUPS.entrySet()) {
            also = also.replace(group.getValue(), group.getKey());
        }
        section.append(also.isEmpty() ? "" : "Shared: " + also + ".\n");
        if (spec.findOption("--label") != null) {
            section.append(
                    "The keys of [data files](experiment-file.md#data-files) are options, such as `--label species`.\n");
        }
        List<String> own = rows.stream().filter(row -> !shared.contains(row)).toList();
        if (own.size() == 1) {
            return section + own.get(0).replaceFirst("\\| (.*?) \\| (.*) \\|", "\n$1: $2");
        }
        return section + (own.isEmpty() ? "" : "\n" + HEAD + String.join("", own));
    }

    private static List<String> rows(CommandSpec spec) {
        Stream<String> parameters = spec.positionalParameters().stream().map(each -> row(each.paramLabel(), each));
        Stream<String> options = spec.options().stream()
                .filter(each -> !each.usageHelp() && !each.versionHelp() && !READING.contains(each.longestName()))
                .map(each -> row(each.longestName() + value(each), each));
        return Stream.concat(parameters, options).toList();
    }

    private static String value(ArgSpec option) {
        if (option.arity().max() == 0) {
            return "";
        }
        return option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : " " + option.paramLabel();
    }

    private static String row(String label, ArgSpec argument) {
        String meaning = String.join(" ", argument.description());
        String cells = label.replace("|", "\\|") + "` | " + meaning.replace("|", "\\|");
        return "| `" + cells + (argument.required() ? " Required." : "") + " |\n";
    }
}
