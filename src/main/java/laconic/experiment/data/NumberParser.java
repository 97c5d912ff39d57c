package laconic.experiment.data;

import ch.randelshofer.fastdoubleparser.JavaDoubleParser;
import java.text.Normalizer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Parses numbers in the formats of different locales and spreadsheets: {@code 1234.5}, {@code 1,234.5}, {@code 1.234,5}, {@code 1 234,5},
 * {@code 1'234.5}, {@code 1.5E+03}. True and false are 1 and 0.
 */
final class NumberParser {

    /** The kind of a cell, and the decimal separator that it implies. */
    enum Form {
        NONE,
        WHOLE,
        POINT,
        COMMA,
        /** Ambiguous, such as {@code 1.234}: about a thousand with a decimal comma, and about one with a decimal point. */
        EITHER
    }

    private static final Pattern WITH_POINT = pattern("\\.", ",");
    private static final Pattern WITH_COMMA = pattern(",", "\\.");

    private NumberParser() {}

    private static Pattern pattern(String decimal, String group) {
        return Pattern.compile("(?=[^eE]*\\d)[+-]?(?:\\d+|[1-9]\\d{0,2}(?:(" + group
                + "|[ '\u2019])\\d{3})(?:\\1\\d{3})*)?(?:" + decimal + "\\d*)?(?:[eE][+-]?\\d+)?");
    }

    static Form form(char[] text, int from, int to) {
        Form plain = plain(text, from, to);
        return plain == Form.NONE ? written(text, from, to) : plain;
    }

    /** The form of a number in plain notation with a decimal point; NONE for any other text. */
    static Form plain(char[] text, int from, int to) {
        int i = from;
        if (i < to && (text[i] == '-' || text[i] == '+')) {
            i++;
        }
        int whole = i;
        i = digits(text, i, to);
        int point = i;
        if (i < to && text[i] == '.') {
            i = digits(text, i + 1, to);
        }
        int decimals = i - point - 1;
        boolean plain = i > whole && (decimals != 0 || point > whole);
        if (plain && i < to && (text[i] == 'e' || text[i] == 'E')) {
            int sign = i + 1 < to && (text[i + 1] == '-' || text[i + 1] == '+') ? 1 : 0;
            int end = digits(text, i + 1 + sign, to);
            return end == to && end > i + 1 + sign ? Form.POINT : Form.NONE;
        }
        if (!plain || i < to) {
            return Form.NONE;
        }
        return decimals < 0 ? Form.WHOLE : decimals == 3 && grouped(text, whole, point) ? Form.EITHER : Form.POINT;
    }

    private static int digits(char[] text, int from, int to) {
        int i = from;
        while (i < to && text[i] >= '0' && text[i] <= '9') {
            i++;
        }
        return i;
    }

    /** Whether these digits may be the first of groups of three. */
    private static boolean grouped(char[] text, int from, int to) {
        return to - from >= 1 && to - from <= 3 && text[from] != '0';
    }

    /** The value of a cell that {@link #plain} has accepted. */
    static double plainValue(char[] text, int from, int to) {
        return JavaDoubleParser.parseDouble(text, from, to - from);
    }

    /** The form of a cell that is not in plain notation. */
    static Form written(char[] text, int from, int to) {
        boolean digit = IntStream.range(from, to).anyMatch(i -> Character.isDigit(text[i]));
        if (!digit && to - from != "true".length() && to - from != "false".length()) {
            return Form.NONE;
        }
        String usual = usual(new String(text, from, to - from));
        if (usual.equalsIgnoreCase("true") || usual.equalsIgnoreCase("false")) {
            return Form.WHOLE;
        }
        boolean point = WITH_POINT.matcher(usual).matches();
        boolean comma = WITH_COMMA.matcher(usual).matches();
        return point && comma
                ? usual.indexOf('.') < 0 && usual.indexOf(',') < 0 ? Form.WHOLE : Form.EITHER
                : point ? Form.POINT : comma ? Form.COMMA : Form.NONE;
    }

    /** The text with ASCII digits, minus and blanks in place of the other characters that spreadsheets use. */
    private static String usual(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFKC)
                .replace('\u2212', '-')
                .strip();
    }

    /**
     * The value of a cell that {@link #form} has accepted; infinite if it is too large.
     *
     * @param decimal the decimal separator
     */
    static double value(char[] text, int from, int to, char decimal) {
        String usual = usual(new String(text, from, to - from));
        if (usual.equalsIgnoreCase("true") || usual.equalsIgnoreCase("false")) {
            return usual.equalsIgnoreCase("true") ? 1 : 0;
        }
        char[] digits = new char[usual.length()];
        int length = 0;
        for (int i = 0; i < digits.length; i++) {
            char c = usual.charAt(i);
            if (c == decimal) {
                digits[length++] = '.';
            } else if (c >= '0' && c <= '9' || c == '-' || c == '+' || c == 'e' || c == 'E') {
                digits[length++] = c;
            }
        }
        return JavaDoubleParser.parseDouble(digits, 0, length);
    }
}
