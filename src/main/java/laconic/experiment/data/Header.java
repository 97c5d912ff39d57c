package laconic.experiment.data;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Detects whether the first line of a CSV table is a header, and holds the column names. A header has names above numbers, or above
 * different words.
 *
 * @param names of the columns; empty where there are none
 * @param skipped whether the first line is no sample
 */
record Header(List<String> names, boolean skipped) {

    Header {
        names = names.stream()
                .map(name -> name.replace(DataFile.UNREADABLE, '\ufffd'))
                .toList();
    }

    private static final String HINT = "; header = true or false says which";

    /**
     * Detects the header from the table's contents.
     *
     * @param specified the user's setting; null if there is none
     * @throws DataException if the first line may be either, or neither
     */
    static Header of(TableSurvey table, Boolean specified) {
        List<String> first = table.first;
        int width = table.columns.size();
        if (table.rows == 0 && first.stream().noneMatch(Header::isNumber)) {
            throw new DataException(table.file + " has one line, and no number in it: samples are needed");
        }
        boolean emptyEnd =
                width > 1 && table.rows > 0 && table.columns.get(width - 1).isEmpty();
        int filled = first.size();
        while (filled > 0 && first.get(filled - 1).isEmpty()) {
            filled--;
        }
        if (!Boolean.FALSE.equals(specified) && sizes(table)) {
            return new Header(first.size() == width ? first : List.of(), true);
        }
        if (first.size() == width || filled == width || emptyEnd && filled == width - 1) {
            if (specified == null ? guess(table) : specified) {
                List<String> names = IntStream.range(0, width)
                        .mapToObj(i -> i < first.size() ? first.get(i) : "")
                        .toList();
                return new Header(names, true);
            }
            return new Header(commented(table, width), false);
        }
        int columns = emptyEnd ? width - 1 : width;
        if (filled == columns - 1
                && !Boolean.FALSE.equals(specified)
                && first.stream().noneMatch(Header::isNumber)) {
            // R writes row names, but no header for their column.
            List<String> names = new ArrayList<>(List.of(""));
            names.addAll(first.subList(0, filled));
            names.addAll(Collections.nCopies(width - columns, ""));
            return new Header(names, true);
        }
        throw new DataException(table.file + ", line " + table.firstLine + ": " + filled
                + (filled == 1 ? " cell" : " cells") + ", '" + first.get(0) + "'" + (filled > 1 ? " …" : "")
                + "; the lines below have " + width + TableSurvey.HEADER);
    }

    /** scikit-learn's files begin with the number of samples, that of features, and the names of the classes. */
    private static boolean sizes(TableSurvey table) {
        return table.first.size() > 2
                && table.first.get(0).equals(Integer.toString(table.rows))
                && table.first.get(1).equals(Integer.toString(table.columns.size() - 1))
                && table.first.stream().anyMatch(cell -> !isNumber(cell) && !Column.isGap(cell, true));
    }

    private static List<String> commented(TableSurvey table, int width) {
        List<String> names = new ArrayList<>(table.comment);
        if (names.size() == width + 1 && names.get(0).equals("#")) {
            names.remove(0);
        }
        if (names.size() != width || names.stream().skip(1).allMatch(Header::isNumber) && width > 1) {
            return List.of();
        }
        names.set(0, names.get(0).replaceFirst("^#+\\s*", ""));
        return names;
    }

    static boolean isNumber(String cell) {
        return !cell.isEmpty() && NumberParser.form(cell.toCharArray(), 0, cell.length()) != NumberParser.Form.NONE;
    }

    private static boolean guess(TableSurvey table) {
        int names = 0;
        int others = 0;
        int repeated = 0;
        boolean label = false;
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < Math.min(table.first.size(), table.columns.size()); i++) {
            String cell = table.first.get(i);
            Column column = table.columns.get(i);
            boolean number = isNumber(cell);
            if (Column.isGap(cell, column.isNumeric()) || column.isEmpty()) {
                continue;
            }
            if (number) {
                numbers.add(i);
            } else if (column.isNumeric()) {
                names++;
            } else {
                others += table.again[i] ? 0 : 1;
                repeated += table.again[i] ? 1 : 0;
                label |= !table.again[i] && ColumnChooser.isUsualLabel(cell);
            }
        }
        boolean series = label || series(table, numbers);
        if (repeated == 0 && (numbers.isEmpty() || series || names > 0 && names + others > 1)) {
            return names + others > 0 || series;
        }
        if (names == 0) {
            return false;
        }
        throw new DataException(table.file + ", line " + table.firstLine + ": '"
                + String.join(", ", shortened(table.first)) + "' may be a header or a sample" + HINT);
    }

    private static List<String> shortened(List<String> cells) {
        return cells.size() <= 5 ? cells : List.of(cells.get(0), cells.get(1), cells.get(2), "…");
    }

    /** Whether the first line's numbers form a series, as pandas' column names or years do, and the lines below do not. */
    private static boolean series(TableSurvey table, List<Integer> at) {
        double[] above = at.stream()
                .mapToDouble(i -> NumberParser.value(
                        table.first.get(i).toCharArray(), 0, table.first.get(i).length(), '.'))
                .toArray();
        double[] below =
                at.stream().mapToDouble(i -> table.columns.get(i).start).toArray();
        return above.length > 2
                && (above[0] == 0 || above[0] >= 1000 || above.length > 3)
                && steps(above)
                && !steps(below);
    }

    private static boolean steps(double[] numbers) {
        return IntStream.range(1, numbers.length).allMatch(i -> numbers[i] == numbers[i - 1] + 1);
    }
}
