package laconic.experiment.data;

import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import laconic.experiment.data.CellReader.Place;

/** Statistics of one CSV column: how many cells are numbers, words or missing, with the first example of each. */
final class Column {
    private static final Set<String> GAPS = Set.of("", "na", "n/a", "<na>", "#n/a", "#na", "nan", "-nan", "null", "?");
    /** Texts that mean a missing value in a numeric column, but may be words elsewhere. */
    private static final Set<String> NUMBER_GAPS = Set.of("none", "-", "--", ".", "..");

    long numbers;
    long words;
    long gaps;
    /** The number of cells that are one of {@link #NUMBER_GAPS}. */
    long dashes;

    /** Whether one of the gaps is an empty cell. */
    boolean blank;

    Place word;
    Place dash;
    Place gap;
    /** The first cell with bytes that the encoding cannot decode. */
    Place unreadable;

    Place point;
    Place comma;
    Place either;

    /** The first number of a column that counts the lines; NaN before it. */
    double start = Double.NaN;

    /** Whether all numbers are in plain notation, apart from their decimal separator. */
    boolean plain = true;

    private double last;
    boolean counts = true;

    /** Whether a text marks a missing value. */
    static boolean isGap(String text, boolean number) {
        String lower = text.toLowerCase(Locale.ROOT);
        return GAPS.contains(lower) || number && NUMBER_GAPS.contains(lower);
    }

    boolean isNumeric() {
        return numbers > 0 && words == 0;
    }

    /** The first cell that is no number; null where all are. */
    Place text() {
        return Stream.of(word, dash, gap)
                .filter(Objects::nonNull)
                .min(Comparator.comparingLong(Place::line))
                .orElse(null);
    }

    /** Whether this line has the column's first word, first dash or first missing value. */
    boolean lacks(long line) {
        return Stream.of(word, dash, gap).anyMatch(each -> each != null && each.line() == line);
    }

    boolean isEmpty() {
        return numbers + words + dashes == 0;
    }

    void add(char[] text, int from, int to, long line) {
        NumberParser.Form form = NumberParser.plain(text, from, to);
        if (form == NumberParser.Form.NONE && from < to) {
            form = NumberParser.written(text, from, to);
            plain &= form == NumberParser.Form.NONE;
        }
        if (form == NumberParser.Form.NONE) {
            counts = false;
            addText(new Place(line, new String(text, from, to - from)));
            return;
        }
        numbers++;
        if (counts) {
            double value = form == NumberParser.Form.WHOLE ? NumberParser.value(text, from, to, '.') : Double.NaN;
            counts = Double.isNaN(start) ? !Double.isNaN(value) : value == last + 1;
            start = Double.isNaN(start) ? value : start;
            last = value;
        }
        if (form == NumberParser.Form.POINT && point == null) {
            point = new Place(line, new String(text, from, to - from));
        } else if (form == NumberParser.Form.COMMA && comma == null) {
            comma = new Place(line, new String(text, from, to - from));
        } else if (form == NumberParser.Form.EITHER && either == null) {
            either = new Place(line, new String(text, from, to - from));
        }
    }

    private void addText(Place place) {
        if (isGap(place.text(), false)) {
            gaps++;
            blank |= place.text().isEmpty();
            gap = earlier(gap, place);
        } else if (isGap(place.text(), true)) {
            dashes++;
            dash = earlier(dash, place);
        } else {
            words++;
            word = earlier(word, place);
            if (unreadable == null && place.text().indexOf(DataFile.UNREADABLE) >= 0) {
                unreadable = place;
            }
        }
    }

    private static Place earlier(Place known, Place other) {
        return known == null || other.line() < known.line() ? other : known;
    }

    /** Adds a cell that precedes all others in the column. */
    void addAbove(char[] text, long line) {
        double below = start;
        boolean counted = counts;
        start = Double.NaN;
        counts = true;
        add(text, 0, text.length, line);
        counts &= counted && (Double.isNaN(below) || start == below - 1);
    }
}
