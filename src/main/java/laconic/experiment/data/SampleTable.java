package laconic.experiment.data;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import laconic.experiment.data.CellReader.Place;
import laconic.experiment.data.Layout.Field;
import laconic.experiment.data.ReadOptions.Missing;
import laconic.objective.DenseRows;
import laconic.objective.Samples;

/** The second pass over a CSV table: parses its cells into preallocated arrays of features and labels. */
final class SampleTable extends CellReader {
    private static final int CLASSES_MOST = 10_000;
    private static final int FEATURES_MOST = 1000;
    /** A column with more distinct words than this becomes features only if there are ten samples for each word. */
    private static final int FEATURES_FEW = 20;

    private final TableSurvey table;
    private final Layout layout;
    private final boolean anyWord;
    private final char decimal;
    private final long begin;

    /** The features and then the label. */
    private final List<Field> fields;
    /** Each column's index among the fields; −1 for an unused column. */
    private final int[] places;

    private final Vocabulary[] words;
    private final boolean[] gaps;
    private final boolean[] plain;
    private final String[] texts;

    private double[][] rows;
    private double[] labels;
    private int count;
    private int unknown;

    private double[] row;
    private boolean filled;
    private boolean missing;

    /**
     * @param layout whose words are known already where it is that of another table
     * @param begin the line of the first sample
     */
    SampleTable(TableSurvey table, Layout layout, Missing missing, char decimal, long begin) {
        this.table = table;
        this.layout = layout;
        this.decimal = decimal;
        this.begin = begin;
        anyWord = missing == Missing.WORD;
        fields = layout.fields();
        places = new int[table.columns.size()];
        Arrays.fill(places, -1);
        words = new Vocabulary[fields.size()];
        gaps = new boolean[fields.size()];
        plain = new boolean[fields.size()];
        texts = new String[fields.size()];
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            places[field.at()] = i;
            plain[i] = decimal == '.' && table.columns.get(field.at()).plain;
            gaps[i] = table.columns.get(field.at()).gaps + table.columns.get(field.at()).dashes > 0;
            if (field.words() != null) {
                words[i] = new Vocabulary(field.words(), field == layout.label() ? CLASSES_MOST : FEATURES_MOST);
            }
        }
        rows = new double[table.rows][];
        labels = new double[table.rows];
    }

    @Override
    void cell(int column, char[] text, int from, int to) {
        filled |= from < to;
        int place = column < places.length ? places[column] : -1;
        if (place < 0 || getStartingLineNumber() < begin) {
            return;
        }
        row = row == null ? new double[fields.size() - 1] : row;
        if (words[place] != null) {
            String word = Normalizer.normalize(new String(text, from, to - from), Normalizer.Form.NFC);
            texts[place] = word;
            missing |= !anyWord && gaps[place] && Column.isGap(word, false);
        } else if (from == to || gaps[place] && isGap(text, from, to)) {
            missing = true;
        } else {
            double value = plain[place]
                    ? NumberParser.plainValue(text, from, to)
                    : NumberParser.value(text, from, to, decimal);
            if (Double.isInfinite(value)) {
                throw refuse(place, new String(text, from, to - from), "is no finite number");
            }
            set(place, value);
        }
    }

    /** Whether a cell in a numeric column marks a missing value. No such marker ends with a digit. */
    private static boolean isGap(char[] text, int from, int to) {
        return !Character.isDigit(text[to - 1]) && Column.isGap(new String(text, from, to - from), true);
    }

    private void set(int place, double value) {
        if (place < row.length) {
            row[place] = value;
        } else {
            labels[count] = value;
        }
    }

    private DataException refuse(int place, String text, String what) {
        return new DataException(table.file + ", line " + getStartingLineNumber() + ", column "
                + fields.get(place).name() + ": '" + text + "' " + what);
    }

    @Override
    void row(int cells, long line) {
        if (line >= begin && filled && !missing) {
            for (int i = 0; i < words.length; i++) {
                if (words[i] != null) {
                    set(i, number(i));
                }
            }
            rows[count++] = row;
        }
        row = null;
        filled = false;
        missing = false;
    }

    private int number(int place) {
        Field field = fields.get(place);
        String other = field.declaredWords() ? null : words[place].otherSpelling(texts[place]);
        if (other != null) {
            throw refuse(
                    place,
                    texts[place],
                    "is '" + other + "' in other lines: write both alike, or say " + ColumnCheck.words(field)
                            + " to have them as they are");
        }
        int number = words[place].number(texts[place]);
        boolean label = place == row.length;
        if (label && number < 0) {
            throw refuse(
                    place,
                    texts[place],
                    layout.label().words().isEmpty()
                            ? "is one label too many: there are more than " + CLASSES_MOST + ", in the column that is "
                                    + layout.why() + "; label says another"
                            : "is none of the labels of the training data, "
                                    + layout.label().words());
        }
        unknown += !label && number < 0 && !field.words().isEmpty() ? 1 : 0;
        return number;
    }

    /** The samples, with a feature for each word. */
    Samples samples() {
        if (count == 0) {
            throw new DataException(table.file + " has no sample that lacks no value");
        }
        checkWords();
        int[][] numbers = new int[words.length][];
        int width = 0;
        for (int i = 0; i < words.length; i++) {
            numbers[i] = words[i] == null ? null : words[i].places();
            width += i == words.length - 1 ? 0 : numbers[i] == null ? 1 : numbers[i].length;
        }
        if (numbers[words.length - 1] != null) {
            for (int r = 0; r < count; r++) {
                labels[r] = numbers[words.length - 1][(int) labels[r]];
            }
        }
        if (Arrays.stream(words).limit(words.length - 1L).anyMatch(each -> each != null)) {
            for (int r = 0; r < count; r++) {
                rows[r] = wide(rows[r], width, numbers);
            }
        }
        boolean all = count == rows.length;
        return new Samples(
                new DenseRows(all ? rows : Arrays.copyOf(rows, count)), all ? labels : Arrays.copyOf(labels, count));
    }

    private static double[] wide(double[] row, int width, int[][] numbers) {
        double[] wide = new double[width];
        int next = 0;
        for (int i = 0; i < row.length; i++) {
            if (numbers[i] == null) {
                wide[next++] = row[i];
            } else {
                if (row[i] >= 0) {
                    wide[next + numbers[i][(int) row[i]]] = 1;
                }
                next += numbers[i].length;
            }
        }
        return wide;
    }

    /** Refuses numbers that are written in a way that is not known, and columns whose words are no classes or features. */
    private void checkWords() {
        List<Field> many = new ArrayList<>();
        for (int i = 0; i < words.length; i++) {
            Field field = fields.get(i);
            if (words[i] == null || !field.words().isEmpty() || field.declaredWords()) {
                continue;
            }
            Place word = table.columns.get(field.at()).text();
            boolean numbers = table.columns.get(field.at()).numbers > 0;
            int different = words[i].count();
            if (numbers && 3L * different > count || !numbers && different > 2 && haveUnit(words[i].sorted())) {
                throw new DataException(table.file + ", line " + word.line() + ", column " + field.name() + ": '"
                        + word.text()
                        + "' is no number" + (numbers ? ", as other labels are" : ", because of what stands beside it")
                        + "; "
                        + ColumnCheck.words(field) + " takes all cells for words");
            }
            if (i < words.length - 1
                    && (different > FEATURES_MOST
                            || different > 1 && different == count
                            || different > FEATURES_FEW && 10L * different > count)) {
                many.add(field);
            }
        }
        if (!many.isEmpty()) {
            Field first = many.get(0);
            Place word = table.columns.get(first.at()).text();
            String names =
                    many.stream().map(each -> ColumnCheck.quoted(each.name())).collect(Collectors.joining(", "));
            throw new DataException(
                    table.file + ", line " + word.line() + ", column " + first.name() + ": '" + word.text()
                            + "' is no number, and this column has too many different words to make each a feature; leave-out = ["
                            + names + "] leaves " + (many.size() == 1 ? "it" : "all columns of this kind") + " out");
        }
    }

    /** Whether all words are numbers with the same sign or unit beside them, as in 45 %. */
    private static boolean haveUnit(List<String> words) {
        return words.stream().allMatch(word -> word.matches("[^\\p{L}\\d]*\\d[\\d.,' ]*\\D*"))
                && words.stream()
                                .map(word -> word.replaceAll("[\\d.,' ]", ""))
                                .distinct()
                                .count()
                        == 1;
    }

    /** The layout with the words that were found. */
    Layout layout() {
        List<Field> found = new ArrayList<>();
        for (int i = 0; i < words.length; i++) {
            Field field = fields.get(i);
            found.add(new Field(
                    field.at(), field.name(), words[i] == null ? null : words[i].sorted(), field.declaredWords()));
        }
        Field label = found.remove(words.length - 1);
        return new Layout(layout.width(), layout.names(), label, layout.why(), found, layout.leftOut());
    }

    /** How many samples were left out because they lack a value. */
    int incomplete() {
        return table.rows - count;
    }

    /** How many words occur that the training data lack. */
    int unknown() {
        return unknown;
    }
}
