package laconic.report.directory;

import com.fasterxml.jackson.core.io.NumberInput;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    /** Takes the table's lines one by one. */
    @FunctionalInterface
    public interface Visitor {
        void visit(Logged.Line line) throws IOException;
    }

    private final Path file;

    /** In the order of the columns. Null before the first new line. */
    private Set<String> names;

    /** The rows that the file had before this object. Null before the first new line. */
    private TableFile earlier;

    public LoggedCsv(Path directory) {
        file = directory.resolve(NAME);
    }

    /** Adds lines, also to the file of an interrupted run. Returns those that the file did not have. */
    public List<Logged.Line> add(List<Logged.Line> lines) throws IOException {
        boolean isCutShort = false;
        if (earlier == null) {
            earlier = new TableFile(file);
            names = new LinkedHashSet<>(names(earlier.header() + "\n"));
            isCutShort = !earlier.endsWithWholeRow();
        }
        List<Logged.Line> news = new ArrayList<>();
        for (Logged.Line line : lines) {
            if (!earlier.skipTo(position(line) + ",")) {
                news.add(line);
            }
        }
        int known = names.size();
        news.forEach(line -> names.addAll(line.numbers().keySet()));
        if (names.size() > known || isCutShort || !Files.exists(file)) {
            StringBuilder header = new StringBuilder(String.join(",", POSITION));
            names.forEach(name -> header.append(',').append(heading(name)));
            TableFile.widen(file, header.toString(), names.size() - known);
        }
        Files.writeString(file, text(news), StandardOpenOption.APPEND);
        return news;
    }

    public void close() throws IOException {
        if (earlier != null) {
            earlier.close();
        }
    }

    /** With the digits that {@code progress.csv} has. */
    static String timeCell(double seconds) {
        return new BigDecimal(seconds, new MathContext(9)).stripTrailingZeros().toPlainString();
    }

    private static String position(Logged.Line line) {
        return timeCell(line.seconds()) + "," + line.worker() + "," + line.step();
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
            text.append(position(line));
            for (String name : names) {
                Double value = line.numbers().get(name);
                text.append(',').append(value == null ? "" : Decimal.exact(value));
            }
            text.append('\n');
        }
        return text.toString();
    }

    /** Visits all whole lines; none if there is no file. */
    public void forEach(Visitor visitor) throws IOException {
        try (TableFile table = new TableFile(file)) {
            List<String> columns = names(table.header() + "\n");
            for (String row = table.nextRow(); row != null; row = table.nextRow()) {
                Optional<Logged.Line> line = line(columns, row);
                if (line.isPresent()) {
                    visitor.visit(line.get());
                }
            }
        }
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

    /** The whole lines of a text that begins with the header. */
    public static List<Logged.Line> parse(String text) {
        String header = headerOf(text);
        List<String> columns = names(header);
        return text.substring(header.length(), Math.max(header.length(), text.lastIndexOf('\n') + 1))
                .lines()
                .flatMap(row -> line(columns, row).stream())
                .toList();
    }

    /** The logged names of a header with its line break. */
    private static List<String> names(String header) {
        return HEADING.matcher(header)
                .results()
                .skip(POSITION.size())
                .map(cell ->
                        cell.group(1) == null ? cell.group(2) : cell.group(1).replace("\"\"", "\""))
                .map(heading ->
                        heading.startsWith(PREFIX) && PREFIXED.matcher(heading).matches()
                                ? heading.substring(PREFIX.length())
                                : heading)
                .toList();
    }

    /** Empty for a damaged row, which must not keep a run from continuing. */
    private static Optional<Logged.Line> line(List<String> names, String row) {
        String[] cells = row.split(",", -1);
        if (names.isEmpty() || cells.length != POSITION.size() + names.size()) {
            return Optional.empty();
        }
        try {
            Map<String, Double> numbers = LinkedHashMap.newLinkedHashMap(names.size());
            for (int k = 0; k < names.size(); k++) {
                String cell = cells[POSITION.size() + k];
                if (!cell.isEmpty()) { // Jackson's parser is several times as fast as Java's.
                    numbers.put(names.get(k), NumberInput.parseDouble(cell, true));
                }
            }
            double seconds = new BigDecimal(cells[0]).doubleValue();
            return Optional.of(new Logged.Line(seconds, Integer.parseInt(cells[1]), Long.parseLong(cells[2]), numbers));
        } catch (NumberFormatException damaged) {
            return Optional.empty();
        }
    }
}
