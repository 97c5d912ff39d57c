package laconic.experiment.data;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The separator and character encoding of a CSV or TSV file.
 *
 * @param separator between cells; a blank means any number of blanks
 * @param encoding of the text where it has no byte order mark
 */
record Dialect(char separator, Charset encoding) {
    private static final String SEPARATORS = "\t;|, ";
    private static final int LINES = 50;
    /** The first pair of LIBSVM's format, after a label. */
    private static final Pattern PAIR =
            Pattern.compile("\\s*[+-]?[.\\d]+([eE][+-]?\\d+)?\\s+(qid:\\S+\\s+)?[^\\s:,;]+:[^\\s:,;]*(\\s|$)");
    /** The line that declares the separator for Excel, such as {@code sep=;}. */
    private static final Pattern DECLARED_SEPARATOR = Pattern.compile("\"?sep=(.)\"?[\r\n]");
    /** Numbers with decimal commas, and blanks between them. */
    private static final Pattern COMMAS = Pattern.compile("\\s*[+-]?\\d+(,\\d+)?( +[+-]?\\d+(,\\d+)?)+\\s*");

    /** The cell separator of a text with this beginning; 0 if the text is no table. */
    static char separator(String head) {
        List<String> lines = lines(head);
        if (lines.stream().anyMatch(line -> PAIR.matcher(line).lookingAt())) {
            return 0;
        }
        Matcher declaration = DECLARED_SEPARATOR.matcher(head);
        if (declaration.lookingAt()) {
            return declaration.group(1).charAt(0);
        }
        if (lines.size() > 1
                && lines.stream().skip(1).allMatch(line -> COMMAS.matcher(line).matches())) {
            return ' ';
        }
        char some = 0;
        for (char separator : SEPARATORS.toCharArray()) {
            int[] counts =
                    lines.stream().mapToInt(line -> count(line, separator)).toArray();
            for (int i = counts.length - 1; i >= 0; i--) {
                int count = counts[i];
                long alike = Arrays.stream(counts).filter(each -> each == count).count();
                if (count > 0 && 2 * alike > counts.length) {
                    return separator;
                }
                some = count > 0 && some == 0 ? separator : some;
            }
        }
        return some;
    }

    /** The first lines that are not blank, without line ends and separators within quotes. */
    private static List<String> lines(String head) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < head.length() && lines.size() < LINES; i++) {
            char c = head.charAt(i);
            if (c == '"' && quoted && i + 1 < head.length() && head.charAt(i + 1) == c) {
                i++;
            } else if (c == '"') {
                boolean opens = line.length() == 0 || SEPARATORS.indexOf(line.charAt(line.length() - 1)) >= 0;
                quoted = !quoted && opens;
                line.append(c);
            } else if (!quoted && (c == '\n' || c == '\r')) {
                add(line, lines);
            } else {
                line.append(quoted && (SEPARATORS.indexOf(c) >= 0 || c == '\n' || c == '\r') ? '_' : c);
            }
        }
        add(line, lines);
        return lines;
    }

    private static void add(StringBuilder line, List<String> lines) {
        if (!line.toString().isBlank()) {
            lines.add(line.toString());
        }
        line.setLength(0);
    }

    private static int count(String line, char separator) {
        String text = separator == ' ' ? line.strip().replaceAll(" +", " ") : line;
        return (int) text.chars().filter(c -> c == separator).count();
    }
}
