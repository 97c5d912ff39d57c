package laconic.experiment.data;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Which columns of a table are features, and which is the label.
 *
 * @param width of the table
 * @param names of all columns; empty where there are none
 * @param label the label's column
 * @param why the reason for choosing that column
 * @param features the features' columns, in their order
 * @param leftOut other columns, by name or number, and why
 */
record Layout(
        int width, List<String> names, Field label, String why, List<Field> features, Map<String, String> leftOut) {

    /**
     * A column that is used.
     *
     * @param name the column's name, or its number
     * @param words ascending, each of which is a feature, or a class; empty where they are not known yet, null for a column of numbers
     * @param declaredWords whether the user declared the column categorical, so that its cells are taken literally
     */
    record Field(int at, String name, List<String> words, boolean declaredWords) {

        private Field in(TableSurvey table, List<String> others) {
            int there = others.indexOf(name);
            if (there < 0 || others.lastIndexOf(name) != there) {
                throw new DataException(
                        table.file + (there < 0 ? " has no column " : " has two columns that are called ") + name
                                + ", which the training data have; its columns are " + String.join(", ", others));
            }
            return new Field(there, name, words, declaredWords);
        }
    }

    /**
     * The same columns in another table, by their names where both tables have some.
     *
     * @throws DataException if one is not there
     */
    Layout in(TableSurvey table, List<String> others) {
        if (!names.isEmpty() && !others.isEmpty() && !names.equals(others)) {
            Field movedLabel = label.in(table, others);
            List<Field> moved =
                    features.stream().map(each -> each.in(table, others)).toList();
            return new Layout(table.columns.size(), others, movedLabel, why, moved, leftOut);
        }
        if (table.columns.size() != width) {
            throw new DataException(table.file + " has " + table.columns.size() + " columns; " + width
                    + " are needed, as in the training data");
        }
        return this;
    }

    /** The features, then the label. */
    List<Field> fields() {
        return Stream.concat(features.stream(), Stream.of(label)).toList();
    }
}
