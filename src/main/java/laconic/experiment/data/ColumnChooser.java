package laconic.experiment.data;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import laconic.experiment.data.Layout.Field;

/** Chooses the label and feature columns of a CSV table: by the user's options first, then by the columns' contents. */
final class ColumnChooser {
    private static final List<String> USUAL_LABELS = List.of("label", "target", "class", "y");
    private static final String UNNAMED = "|Unnamed: \\d+(\\.\\d+)*";
    private static final String ROW_NAME = "(?i)id|row.?names";
    private static final String ROW_NUMBER =
            "(?i)#|no\\.?|nr\\.?|number|index|idx|rows?|row.?(names?|num.*)|obs.*|x|.*id";

    /** With fewer lines, a column may count 1, 2, 3 by coincidence. */
    private static final int COUNTED_LEAST = 5;

    private final TableSurvey table;
    private final List<String> names;
    private final ReadOptions reading;
    private final Map<Integer, String> leftOut = new LinkedHashMap<>();

    /** @param names of all columns; empty where there are none */
    ColumnChooser(TableSurvey table, List<String> names, ReadOptions reading) {
        this.table = table;
        this.names = names;
        this.reading = reading;
    }

    static boolean isUsualLabel(String name) {
        return USUAL_LABELS.contains(name.toLowerCase(Locale.ROOT));
    }

    Layout choose() {
        int width = table.columns.size();
        int specified = reading.label() == null ? -1 : column(reading.label());
        leaveOut(specified);
        List<Integer> rest = IntStream.range(0, width)
                .filter(i -> !leftOut.containsKey(i))
                .boxed()
                .toList();
        if (rest.size() < 2) {
            throw new DataException(table.file + " has " + (rest.isEmpty() ? "no column" : "one column")
                    + (leftOut.isEmpty()
                            ? ""
                            : " besides those that are left out, "
                                    + named(leftOut).keySet())
                    + "; one of labels and at least one of features are needed");
        }
        int usual = specified >= 0 ? -1 : usual(rest);
        int label = specified >= 0 ? specified : usual >= 0 ? usual : rest.getLast();
        List<Integer> words = reading.words().stream().map(this::column).toList();
        List<Field> features = rest.stream()
                .filter(i -> i != label)
                .map(i -> field(i, words.contains(i)))
                .toList();
        String why = specified >= 0 ? "as said" : usual >= 0 ? "by its name" : "the last column";
        return new Layout(width, names, field(label, words.contains(label)), why, features, named(leftOut));
    }

    private Field field(int column, boolean specified) {
        boolean words = specified || !table.columns.get(column).isNumeric();
        return new Field(column, shown(column), words ? List.of() : null, specified);
    }

    private Map<String, String> named(Map<Integer, String> columns) {
        Map<String, String> named = new LinkedHashMap<>();
        columns.forEach((column, why) -> named.put(shown(column), why));
        return named;
    }

    private String shown(int column) {
        return names.isEmpty() || names.get(column).isEmpty() ? Integer.toString(column + 1) : names.get(column);
    }

    private void leaveOut(int label) {
        if (reading.leaveOut() != null) {
            for (String each : reading.leaveOut()) {
                int column = column(each);
                if (column == label) {
                    throw new DataException(table.file + ": column " + each + " is the label, and to be left out");
                }
                leftOut.put(column, "as said");
            }
        }
        for (int i = 0; i < table.columns.size(); i++) {
            if (i != label && table.columns.get(i).isEmpty() && !leftOut.containsKey(i)) {
                leftOut.put(i, "empty");
            }
        }
        if (reading.leaveOut() != null && reading.leaveOut().isEmpty()) {
            return;
        }
        boolean begin = true;
        for (int i = 0; i < table.columns.size() && table.columns.size() - leftOut.size() > 2; i++) {
            if (i == label || leftOut.containsKey(i)) {
                continue;
            }
            Column column = table.columns.get(i);
            boolean counts = column.counts && table.rows >= COUNTED_LEAST;
            if (begin && !names.isEmpty() && names.get(i).matches(UNNAMED)) {
                leftOut.put(i, "names of rows");
            } else if (names.isEmpty()
                    ? begin && counts && (column.start == 0 || column.start == 1)
                    : names.get(i).matches(ROW_NAME) || counts && names.get(i).matches(ROW_NUMBER)) {
                leftOut.put(i, counts ? "numbers the rows" : "names the rows");
            } else {
                begin = false;
            }
        }
    }

    private int usual(List<Integer> columns) {
        for (String usual : USUAL_LABELS) {
            for (int i : columns) {
                if (!names.isEmpty() && names.get(i).equalsIgnoreCase(usual)) {
                    return only(i);
                }
            }
        }
        return -1;
    }

    /** The column that the user specifies by a name, or by a number from 1. */
    private int column(String specified) {
        if (names.contains(specified)) {
            return only(names.indexOf(specified));
        }
        int number = specified.matches("\\d{1,9}") ? Integer.parseInt(specified) : 0;
        if (number < 1 || number > table.columns.size()) {
            throw new DataException(table.file + " has no column " + specified + "; its columns are "
                    + (names.isEmpty() ? "" : String.join(", ", names) + ", or ") + "1 to " + table.columns.size());
        }
        return number - 1;
    }

    /** A column that was found by its name. */
    private int only(int column) {
        if (names.lastIndexOf(names.get(column)) != column) {
            throw new DataException(table.file + " has two columns that are called " + names.get(column)
                    + "; a column's number says which");
        }
        return column;
    }
}
