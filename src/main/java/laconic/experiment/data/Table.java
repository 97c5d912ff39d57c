package laconic.experiment.data;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.objective.Samples;

/** Reads samples from a CSV, TSV or similar text file, one sample a line. A first pass finds column types, a second reads the values. */
final class Table {
    static final String NEEDED = "a CSV or TSV file, plain or gzip,";

    private static final int SHOWN = 6;

    private Table() {}

    /**
     * Reads a file.
     *
     * @param training the table whose columns this one must have; null for none
     */
    static SampleFile read(Path file, char separator, ReadOptions reading, Layout training) {
        Charset encoding = reading.encoding() == null ? StandardCharsets.UTF_8 : reading.encoding();
        Dialect dialect = new Dialect(separator, encoding);
        Title title = new Title(file, dialect);
        TableSurvey survey = new TableSurvey(file, dialect, title);
        boolean named = training != null
                && !training.names().isEmpty()
                && survey.first.contains(training.label().name());
        Header header = Header.of(survey, named ? Boolean.TRUE : reading.header());
        if (!header.skipped()) {
            survey.addFirst();
        }
        Layout layout = training == null
                ? new ColumnChooser(survey, header.names(), reading).choose()
                : training.in(survey, header.names());
        ColumnCheck check = new ColumnCheck(survey, layout, reading);
        check.run();
        char decimal = check.decimal(separator);
        long begin = survey.firstLine + (header.skipped() ? 1 : 0);
        SampleTable table = new SampleTable(survey, layout, reading.missing(), decimal, begin);
        table.read(file, dialect);
        Samples samples = table.samples();
        Layout found = table.layout();

        boolean headed = header.skipped() || !header.names().isEmpty();
        Map<String, String> understood = new LinkedHashMap<>();
        understood.put(SampleFile.TITLE, title.text());
        understood.put("header", header.skipped() ? "line " + survey.firstLine : headed ? "the comment above" : "none");
        understood.put("label", found.label().name() + ", " + found.why());
        String leftOut = found.leftOut().entrySet().stream()
                .map(each -> each.getKey() + " (" + each.getValue() + ")")
                .collect(Collectors.joining(", "));
        understood.put(SampleFile.LEFT_OUT, leftOut);
        understood.put(
                "words",
                found.features().stream()
                        .filter(each -> each.words() != null)
                        .map(each -> each.name() + " (" + shortened(each.words()) + ")")
                        .collect(Collectors.joining(", ")));
        understood.put(
                "missing",
                table.incomplete() == 0 ? "" : table.incomplete() + " samples lack a value and are left out");
        understood.put(
                SampleFile.UNKNOWN,
                table.unknown() == 0
                        ? ""
                        : table.unknown() + " cells have words that the training data lack, and count for nothing");
        understood.put("decimals", decimal == ',' ? "after a comma" : "");
        understood.put(
                "encoding",
                DataFile.encoding(file, encoding).name()
                        + (header.names().toString().indexOf('\ufffd') < 0
                                ? ""
                                : ", but the names of columns are not"));
        understood.values().removeIf(String::isEmpty);
        return new SampleFile(
                samples,
                (separator == '\t' ? "TSV" : separator == ' ' ? "columns between blanks" : "CSV")
                        + (headed ? " with a header" : " without a header"),
                "column " + found.label().name(),
                found.label().words() == null ? List.of() : found.label().words(),
                found.names().isEmpty()
                        ? List.of()
                        : found.features().stream().flatMap(Table::names).toList(),
                0,
                understood,
                found);
    }

    private static String shortened(List<String> words) {
        return words.size() <= SHOWN
                ? String.join(", ", words)
                : String.join(", ", words.subList(0, SHOWN)) + ", … " + words.size() + " in all";
    }

    private static Stream<String> names(Layout.Field field) {
        return field.words() == null
                ? Stream.of(field.name())
                : field.words().stream().map(word -> field.name() + " = " + word);
    }
}
