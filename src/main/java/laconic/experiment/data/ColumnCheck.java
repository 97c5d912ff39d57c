package laconic.experiment.data;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import laconic.experiment.data.CellReader.Place;
import laconic.experiment.data.Layout.Field;
import laconic.experiment.data.ReadOptions.Decimal;
import laconic.experiment.data.ReadOptions.Missing;

/** Validates the feature and label columns of a CSV table, and reports the first invalid or ambiguous cell. */
record ColumnCheck(TableSurvey table, Layout layout, ReadOptions reading) {
    /** This many lines below the first one may still be titles or units. */
    private static final int TOP = 3;

    private Column column(Field field) {
        return table.columns.get(field.at());
    }

    private DataException refuse(Place place, Field field, String what) {
        return new DataException(table.file + ", line " + place.line() + ", column " + field.name() + ": '"
                + place.text().replace(DataFile.UNREADABLE, '\ufffd') + "' " + what);
    }

    /** @throws DataException for the first mistake */
    void run() {
        checkTop();
        for (Field field : layout.fields()) {
            Column column = column(field);
            boolean mixed = column.numbers > 0 && field != layout.label() && !field.declaredWords();
            if (column.words > 0 && (field.words() == null || mixed)) {
                boolean inTitle = layout.names().isEmpty() && column.word.line() == table.firstLine;
                throw refuse(
                        column.word,
                        field,
                        "is no finite number, as "
                                + (column.numbers > 0
                                        ? "other cells in this column are"
                                        : "the training data have here")
                                + "; " + remedy(field) + ", " + words(field)
                                + " makes each different cell a feature" + (inTitle ? TableSurvey.HEADER : ""));
            }
            if (field.words() != null && column.unreadable != null) {
                throw refuse(
                        column.unreadable,
                        field,
                        "is not written in "
                                + (reading.encoding() == null
                                        ? "UTF-8"
                                        : reading.encoding().name())
                                + "; encoding says in what, such as windows-1252 for Excel in Western Europe");
            }
        }
        if (reading.missing() != Missing.LEAVE_OUT) {
            layout.fields().stream()
                    .filter(field -> gap(field) != null)
                    .min(Comparator.comparingLong((Field field) -> gap(field).line())
                            .thenComparing(Field::at))
                    .ifPresent(field -> {
                        throw missing(field);
                    });
        }
    }

    /** Refuses a line of titles or units, which has no number where all others have some. */
    private void checkTop() {
        List<Field> numbers = layout.fields().stream()
                .filter(each -> column(each).numbers > 0)
                .toList();
        numbers.stream()
                .filter(each -> column(each).word != null && column(each).word.line() <= table.firstLine + TOP)
                .filter(each -> !layout.names().isEmpty() && numbers.size() > 1)
                .filter(each -> numbers.stream()
                        .allMatch(other -> column(other).lacks(column(each).word.line())))
                .findFirst()
                .ifPresent(each -> {
                    throw refuse(column(each).word, each, "is no number" + TableSurvey.HEADER);
                });
    }

    static String words(Field field) {
        return "words = [" + quoted(field.name()) + "]";
    }

    private static String remedy(Field field) {
        return "leave-out = [" + quoted(field.name()) + "] leaves the column out";
    }

    /** A column's name as an experiment has it in a list. */
    static String quoted(String name) {
        return name.matches("[\\w.-]+") ? name : "\"" + name + "\"";
    }

    private DataException missing(Field field) {
        Column column = column(field);
        long count = column.gaps + (field.words() == null ? column.dashes : 0);
        return refuse(
                gap(field),
                field,
                "is no value, as " + count + " of " + table.rows
                        + " cells in this column; missing = leave-out leaves such samples out"
                        + (field == layout.label() ? "" : ", " + remedy(field)));
    }

    /** The first missing value of a column; null for none. */
    private Place gap(Field field) {
        Column column = column(field);
        if (field.words() != null) {
            return reading.missing() == Missing.WORD && (field != layout.label() || !column.blank) ? null : column.gap;
        }
        return column.text();
    }

    /** The decimal separator that all the table's numbers together imply. */
    char decimal(char separator) {
        if (reading.decimal() != null) {
            boolean commas = reading.decimal() == Decimal.COMMA;
            Function<Column, Place> others = column -> commas ? column.point : column.comma;
            Field against = first(others);
            if (against != null) {
                throw refuse(others.apply(column(against)), against, "has no decimal " + (commas ? "comma" : "point"));
            }
            return commas ? ',' : '.';
        }
        Field point = first(column -> column.point);
        Field comma = first(column -> column.comma);
        Field either = first(column -> column.either);
        if (point != null && comma != null) {
            Place other = column(point).point;
            throw refuse(
                    column(comma).comma,
                    comma,
                    "has a decimal comma, but '" + other.text() + "' in line " + other.line() + " a decimal point");
        }
        boolean points = separator == ',' || separator == ' ';
        if (point == null
                && comma == null
                && either != null
                && (!points || column(either).either.text().contains(","))) {
            throw refuse(
                    column(either).either,
                    either,
                    "may be a thousand or have decimals; decimal = comma or point says which mark these numbers have");
        }
        return comma == null ? '.' : ',';
    }

    private Field first(Function<Column, Place> place) {
        return layout.fields().stream()
                .filter(field -> field.words() == null && place.apply(column(field)) != null)
                .min(Comparator.comparingLong(
                        field -> place.apply(column(field)).line()))
                .orElse(null);
    }
}
