package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import laconic.actor.member.MemberConfig;
import org.junit.jupiter.api.Test;

/** Checks the tables of configuration keys in docs/ against the program. {@code -Dlaconic.docs=write} regenerates them. */
class ExperimentFileReferenceTest {

    private static final String HEAD = "| Key | Value | Default | Meaning |\n|---|---|---|---|\n";

    /** How the experiment file's page writes what values are allowed; its section on keys explains the short forms. */
    private static final Map<String, String> SHORT = new LinkedHashMap<>();

    static {
        SHORT.put("a whole number of at least 1, or with a unit, such as 10 Mbit", "bits");
        SHORT.put("a number of seconds above 0, or with a unit, such as 10s or 2m", "seconds");
        SHORT.put("a duration with its unit, such as 10ms or 2s", "duration");
        SHORT.put("bits per second, such as 10 Mbit or 1 Gbit, or unlimited", "rate");
        SHORT.put("a column of evaluations, .*", "metric");
        SHORT.put("a list of elements, each a column's name, or its number from 1", "columns");
        SHORT.put("a column's name, or its number from 1", "column");
        SHORT.put("a list of elements, each ", "list of ");
        SHORT.put("a section \\{ … }", "{ … }");
        SHORT.put("a whole number from (\\d+) to (\\d+)", "$1–$2");
        SHORT.put("a whole number of at least ", "whole ≥ ");
        SHORT.put("a whole number of 64 bits", "whole");
        SHORT.put("a number above ", "> ");
        SHORT.put("a number of at least ", "≥ ");
        SHORT.put("a number in ", "");
        SHORT.put("a number from (\\S+) to (\\S+)", "number $1–$2");
        SHORT.put(
                ", or theory, or \\{ type = … } with one of the types decreasing, .*",
                ", theory or a [schedule](#schedules)");
        SHORT.put("\\{ type = … } with one of the types identity, .*", "a [compressor](#compressors)");
        SHORT.put("\\{ type = … } with one of the types ring, .*", "a [topology](#topologies)");
        SHORT.put("\\{ type = … } with one of the types gd, .*", "a [method](#methods)");
        SHORT.put("\\{ type = … } with one of the types logistic, .*", "a [problem](#problems)");
        SHORT.put("a file \\(LIBSVM.*with options", "a [data file](#data-files)");
        SHORT.put("a file with a line of row numbers.*", "a [file](#who-has-which-rows)");
        SHORT.put("(a file|the name of a script|the name of a module), such as .*", "$1");
        SHORT.put("the name of an encoding, such as ", "such as ");
        SHORT.put("^a name of | of samples(?=, or how)", "");
        SHORT.put("true or false", "true, false");
        SHORT.put("one of ", "");
        SHORT.put(", or (theory|layers|full|all)$", " or $1");
    }

    /** Keys that come together, by the name that the page gives them. */
    private static final Map<String, String> GROUPS = new TreeMap<>(
            Map.of(
                    "*optimiser*", "`momentum` `nesterov` `second-momentum`",
                    "*memory*", "`init = zero` `up-memory-rate`",
                    "*samples*", "`data` `label` `test` `standardise` `l2`",
                    "*training*",
                            "`split` `dirichlet-alpha` `split-file` `split-digest` `weights` `batch` `start` `start-digest` `data-digest`"));

    /** Keys of equal values and defaults that share a row, with its meaning. */
    private static final String ALIKE = """
            network.up network.down = bandwidth from a worker or peer, and to a worker
            network.server.up network.server.down = total bandwidth from the server, and to it; absent: unlimited
            faults.loss faults.duplicate faults.reorder faults.corrupt = share of messages lost, delivered twice, overtaken, or \
            changed (a checksum detects that)
            faults.crash faults.pause = { node = worker-3, at = 2s, back = 4s }. In simulate, node = server can crash, and \
            restarts as durability says
            faults.spoil = { node = worker-1, factor = 1000, at = 20s, back = 40s } multiplies a training loop's learning rate, to \
            [rehearse screening](bad-updates.md#rehearse-a-bad-update)
            stop.up-bits stop.down-bits stop.total-bits = payload bits to the server, from it, and in all directions
            data-digest split-digest start-digest = expected hash of the samples, split-file's rows, and the start model; run \
            directories contain them
            up down gossip = compressor to the server, from it, and between peers
            up-memory-rate down-memory-rate = learning rate of the uplink and the downlink memory
            sync-probability up-sync-probability = probability of a dense round, and of a dense uplink
            a b = constants of a/(b + t)
            rows columns = their product must be workers
            """;

    @Test
    void tablesAreThoseOfTheCatalogue() throws IOException {
        Path page = Path.of("docs", "reference", "experiment-file.md");
        String renewed = replaced(Files.readString(page), "keys", merged(table(ExperimentKeys.ALL)))
                .replaceFirst("(`local.steps` .*)required \\|", "$1required in `local`; 16 or auto for a script |")
                .replaceFirst(
                        " \\| (rounds between evaluations); for a script by default auto, which (.*) \\|",
                        "; for a script auto | $1; [auto](validation.md#when-a-run-evaluates) $2 |");
        renewed = replaced(renewed, "reading", merged(table(DataSource.READING)));
        for (Catalogue.Section section : Catalogue.Section.values()) {
            if (section != Catalogue.Section.PRESETS) { // A preset has no keys of its own. The guide compares them.
                renewed = replaced(renewed, section.name().toLowerCase(Locale.ROOT), section(section));
            }
        }
        check(page, renewed);
    }

    @Test
    void tableOfAMembersFileIsThatOfItsKeys() throws IOException {
        Path page = Path.of("docs", "reference", "operations.md");
        String table = table(MemberConfig.KEYS)
                .replace("| Key |", "| Key, variable |")
                .replaceAll("(`(discovery)\\..* )required \\|", "$1required in `$2` |");
        for (Map.Entry<String, String> each : variables().entrySet()) {
            table = table.replace("| `" + each.getKey() + "` ", "| `" + each.getKey() + "` `" + each.getValue() + "` ");
        }
        check(page, replaced(Files.readString(page), "keys", table));
    }

    /** The environment variables that members' files read, by the keys that they set. */
    private static Map<String, String> variables() throws IOException {
        Map<String, String> found = new LinkedHashMap<>();
        for (String role : List.of("server", "worker")) {
            String file = Files.readString(Path.of("cluster-config", role + ".conf"));
            Map<String, String> names = Pattern.compile("\\$\\{\\?(\\w+)}")
                    .matcher(file)
                    .results()
                    .collect(Collectors.toMap(name -> name.group(1), name -> name.group(1)));
            Config named = ConfigFactory.parseString(file).withFallback(ConfigFactory.parseMap(names));
            named.resolve().entrySet().stream()
                    .filter(each -> !names.containsKey(each.getKey()))
                    .filter(each ->
                            names.containsKey(each.getValue().unwrapped().toString()))
                    .forEach(each ->
                            found.put(each.getKey(), each.getValue().unwrapped().toString()));
        }
        return found;
    }

    private static void check(Path page, String renewed) throws IOException {
        if ("write".equals(System.getProperty("laconic.docs"))) {
            Files.writeString(page, renewed);
        } else {
            assertThat(Files.readString(page))
                    .as("mvn test -Dtest=ExperimentFileReferenceTest -Dlaconic.docs=write renews the tables")
                    .isEqualTo(renewed);
        }
    }

    private static String replaced(String text, String marker, String content) {
        String start = "<!-- " + marker + " -->\n";
        assertThat(text).contains(start);
        String pattern = "(?s)" + start + ".*?<!-- end -->";
        return text.replaceFirst(pattern, Matcher.quoteReplacement(start + content + "<!-- end -->"));
    }

    /** A row for each part with the names of its keys, then a row for each key. docs/research/methods.md says what each method is. */
    private static String section(Catalogue.Section section) {
        List<? extends Entry<?>> entries = Catalogue.entries(section);
        List<Shared> keys = Shared.of(entries);
        boolean methods = section == Catalogue.Section.METHODS;
        boolean kinds = section == Catalogue.Section.COMPRESSORS;
        Map<String, List<String>> common = common(entries);
        Map<List<String>, List<String>> names = new LinkedHashMap<>();
        for (Entry<?> entry : entries) {
            List<String> cells = new ArrayList<>(kinds ? List.of(entry.kind()) : List.of());
            if (!methods) {
                cells.add(linked(entry.summary() + (entry.source().isEmpty() ? "" : "; " + entry.source())));
            }
            if (!keys.isEmpty()) {
                cells.add(entry.keys().stream()
                        .map(key -> named(key, keys))
                        .filter(key -> common.values().stream().noneMatch(some -> some.contains(key)))
                        .collect(Collectors.joining(" ")));
            }
            names.computeIfAbsent(cells, alike -> new ArrayList<>()).add("`" + entry.name() + "`");
        }
        String head = "| Name |" + (kinds ? " Kind |" : "") + (methods ? "" : " What it is |")
                + (keys.isEmpty() ? "" : " Keys |") + "\n";
        StringBuilder parts = new StringBuilder(head + head.replaceAll("[^|\n]+", "---"));
        names.forEach((cells, alike) -> parts.append("| " + String.join(" ", alike) + " " + row(cells)));
        String text = parts + "\n";
        for (Map.Entry<String, List<String>> each : common.entrySet()) {
            text += each.getKey() + " also have " + String.join(" and ", each.getValue()) + ".\n";
        }
        for (Map.Entry<String, String> group : GROUPS.entrySet()) {
            if (text.contains(group.getValue())) {
                text = text.replace(group.getValue(), group.getKey()) + group.getKey() + " is " + group.getValue()
                        + ".\n";
            }
        }
        return keys.isEmpty() ? parts.toString() : text + "\n" + HEAD + merged(rows(keys));
    }

    /** The keys that most parts have, by the words for these parts. */
    private static Map<String, List<String>> common(List<? extends Entry<?>> entries) {
        Map<String, List<String>> common = new LinkedHashMap<>();
        for (Key<?> key : entries.get(0).keys()) {
            List<String> without = entries.stream()
                    .filter(entry ->
                            entry.keys().stream().noneMatch(own -> own.name().equals(key.name())))
                    .map(entry -> "`" + entry.name() + "`")
                    .toList();
            if (4 * without.size() < entries.size()) {
                String who = without.isEmpty() ? "All" : "All but " + String.join(" and ", without);
                common.computeIfAbsent(who, own -> new ArrayList<>()).add("`" + key.name() + "`");
            }
        }
        return common;
    }

    /** Rows that are {@link #ALIKE} become one; they stay apart once their values or defaults differ. */
    private static String merged(String rows) {
        for (String line : ALIKE.split("\n")) {
            String[] alike = line.split(" = ", 2);
            String[] names = alike[0].split(" ");
            List<MatchResult> found = Pattern.compile(
                            "(?m)^\\| `(?:" + String.join("|", names) + ")`( \\|.*?\\|.*?\\| ).*\n")
                    .matcher(rows)
                    .results()
                    .toList();
            if (found.size() == names.length
                    && found.stream().map(row -> row.group(1)).distinct().count() == 1) {
                String one =
                        "| `" + String.join("`, `", names) + "`" + found.get(0).group(1) + alike[1] + " |\n";
                for (MatchResult row : found) {
                    rows = rows.replace(row.group(), row == found.get(0) ? one : "");
                }
            }
        }
        // A default at the end of a meaning belongs in its column.
        return rows.replaceAll("(?m)\\| – \\| (.*); (?:by default|default|absent:) ([^.;\n]*) \\|$", "| $2 | $1 |");
    }

    /** A paper is a link; {@code laconic list} has its authors. */
    private static String linked(String source) {
        return source.replaceAll("\\p{Lu}[\\p{L} ,.]* \\d{4}, (?=arXiv)", "")
                .replaceAll("arXiv:(\\d+\\.\\d+)", "[arXiv:$1](https://arxiv.org/abs/$1)")
                .replaceAll("docs/reference/(\\S+\\.md)", "[$1]($1)");
    }

    /** The key's name, with its default where that is another one than in the table of keys. */
    private static String named(Key<?> key, List<Shared> keys) {
        String usual = keys.stream()
                .filter(each -> each.fits(key))
                .map(each -> each.key.defaultText())
                .findFirst()
                .orElseThrow();
        return "`" + key.name() + (usual.equals(key.defaultText()) ? "" : " = " + key.defaultText()) + "`";
    }

    private static String rows(List<Shared> keys) {
        StringBuilder rows = new StringBuilder();
        for (Shared each : keys) {
            if (DataSource.READING.contains(each.key)) { // which has a table of its own
                continue;
            }
            boolean usual = keys.stream()
                    .filter(other -> other != each && other.key.name().equals(each.key.name()))
                    .allMatch(other -> other.owners.size() < each.owners.size());
            String owners = usual ? "" : " of `" + String.join("`, `", each.owners) + "`";
            rows.append(row(each.key, "`" + each.key.name() + "`" + owners));
        }
        return rows.toString();
    }

    /** A key with the parts that have it. */
    private record Shared(Key<?> key, List<String> owners) {

        static List<Shared> of(List<? extends Entry<?>> entries) {
            List<Shared> all = new ArrayList<>();
            for (Entry<?> entry : entries) {
                for (Key<?> key : entry.keys()) {
                    Shared known = all.stream()
                            .filter(each -> each.fits(key))
                            .findFirst()
                            .orElseGet(() -> new Shared(key, new ArrayList<>()));
                    known.owners.add(entry.name());
                    if (known.owners.size() == 1) {
                        all.add(known);
                    }
                }
            }
            return all;
        }

        boolean fits(Key<?> other) {
            return key.name().equals(other.name())
                    && key.meaning().equals(other.meaning())
                    && key.kind().allowed().equals(other.kind().allowed());
        }
    }

    private static String table(List<Key<?>> keys) {
        return HEAD + rows(keys, "");
    }

    private static String rows(List<Key<?>> keys, String prefix) {
        return keys.stream()
                .map(key -> key.kind().keys().isEmpty()
                        ? row(key, "`" + prefix + key.name() + "`")
                        : rows(key.kind().keys(), prefix + key.name() + "."))
                .collect(Collectors.joining());
    }

    private static String row(Key<?> key, String name) {
        String allowed = key.kind().allowed();
        for (Map.Entry<String, String> each : SHORT.entrySet()) {
            allowed = allowed.replaceAll(each.getKey(), each.getValue());
        }
        String fallback = key.defaultText().replace("000000000ns", "s").replace("000000000 bit", " Gbit");
        return row(List.of(name, allowed, fallback, key.meaning()));
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> " " + cell.replace("|", "\\|").replace("<", "&lt;") + " |")
                .collect(Collectors.joining("", "|", "\n"));
    }
}
