package laconic.report.directory;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.experiment.Decimal;
import laconic.node.event.Logged;

/** Keeps {@code logged.csv}: the numbers that the scripts log, with a column for each name. A new name rewrites the file. */
public final class LoggedCsv {

    public static final String NAME = "logged.csv";

    private static final List<String> POSITION = List.of("time_s", "worker", "step");
    private static final String PREFIX = "logged_";

    /** The names whose columns get the prefix. So a logged {@code step} meets neither the position nor a logged {@code logged_step}. */
    private static final Pattern PREFIXED = Pattern.compile("(" + PREFIX + ")*(" + String.join("|", POSITION) + ")");

    /** A cell of the header, with or without quotes, and the character after it. */
    private static final Pattern HEADING = Pattern.compile("\\G(?:\"((?:[^\"]++|\"\")*+)\"|([^,\\r\\n]*+))(,|\\r?\\n)");

    private final Path file;

    /** In the order of the columns. Null until this object has written the file, whose last line a crash may have cut short. */
    private Set<String> names;

    public LoggedCsv(Path directory) {
        file = directory.resolve(NAME);
    }

    /** Adds lines, also to the file of an interrupted run. */
    public void add(List<Logged.Line> lines) throws IOException {
        if (names != null
                && lines.stream()
                        .allMatch(line -> names.containsAll(line.numbers().keySet()))) {
            Files.writeString(file, text(lines), StandardOpenOption.APPEND);
            return;
        }
        List<Logged.Line> all = new ArrayList<>(read());
        all.addAll(lines);
        names = new LinkedHashSet<>();
        all.forEach(line -> names.addAll(line.numbers().keySet()));
        StringBuilder header = new StringBuilder(String.join(",", POSITION));
        names.forEach(name -> header.append(',').append(heading(name)));
        AtomicFile.write(file, header + "\n" + text(all));
    }

    private static String heading(String name) {
        if (PREFIXED.matcher(name).matches()) {
            return PREFIX + name;
        }
        return name.matches("[^,\"\\r\\n]+") ? name : '"' + name.replace("\"", "\"\"") + '"';
    }

    private String text(List<Logged.Line> lines) {
        StringBuilder text = new StringBuilder();
        for (Logged.Line line : lines) {
            // The time has the digits that progress.csv has.
            text.append(new BigDecimal(line.seconds(), new MathContext(9))
                    .stripTrailingZeros()
                    .toPlainString());
            text.append(',').append(line.worker()).append(',').append(line.step());
            for (String name : names) {
                Double value = line.numbers().get(name);
                text.append(',').append(value == null ? "" : Decimal.exact(value));
            }
            text.append('\n');
        }
        return text.toString();
    }

    /** All whole lines; none if there is no file. */
    public List<Logged.Line> read() throws IOException {
        return parse(Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "");
    }

    /** The beginning of a file's text, up to the end of its header. A quoted name may have a line break. */
    public static String headerOf(String text) {
        for (Matcher cell = HEADING.matcher(text); cell.find(); ) {
            if (!cell.group(3).equals(",")) {
                return text.substring(0, cell.end());
            }
        }
        return text;
    }

    /** The whole lines of a file's text. */
    public static List<Logged.Line> parse(String text) {
        List<String> columns = new ArrayList<>();
        int start = 0;
        for (Matcher cell = HEADING.matcher(text); start == 0 && cell.find(); ) {
            String heading =
                    cell.group(1) == null ? cell.group(2) : cell.group(1).replace("\"\"", "\"");
            boolean hasPrefix =
                    heading.startsWith(PREFIX) && PREFIXED.matcher(heading).matches();
            columns.add(hasPrefix ? heading.substring(PREFIX.length()) : heading);
            start = cell.group(3).equals(",") ? 0 : cell.end();
        }
        List<Logged.Line> lines = new ArrayList<>();
        String rows = start == 0 ? "" : text.substring(start, text.lastIndexOf('\n') + 1);
        for (String[] cells : rows.lines().map(row -> row.split(",", -1)).toList()) {
            if (cells.length == columns.size() && cells.length > POSITION.size()) {
                addLine(columns, cells, lines);
            }
        }
        return lines;
    }

    /** Skips a damaged line, which must not keep a run from continuing. */
    private static void addLine(List<String> columns, String[] cells, List<Logged.Line> lines) {
        try {
            Map<String, Double> numbers = new TreeMap<>();
            for (int k = POSITION.size(); k < cells.length; k++) {
                if (!cells[k].isEmpty()) {
                    numbers.put(columns.get(k), Double.valueOf(cells[k]));
                }
            }
            double seconds = new BigDecimal(cells[0]).doubleValue();
            lines.add(new Logged.Line(seconds, Integer.parseInt(cells[1]), Long.parseLong(cells[2]), numbers));
        } catch (NumberFormatException damaged) {
            // The other lines stay.
        }
    }
}
