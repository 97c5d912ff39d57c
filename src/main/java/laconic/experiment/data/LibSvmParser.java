package laconic.experiment.data;

import ch.randelshofer.fastdoubleparser.JavaDoubleParser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import laconic.objective.Samples;
import laconic.objective.SparseRows;

/**
 * A streaming parser of LIBSVM's sparse text format: takes bytes in chunks of any size, and produces samples.
 *
 * <p>A line is {@code label index:value index:value …}: labels and values are finite decimal numbers, indices are whole
 * numbers that ascend, from 1, or from 0 where one is 0; {@code #} starts a comment; blank lines are skipped, and so are the
 * queries of rankings, {@code qid:7}. Source: the README of LIBSVM.
 */
final class LibSvmParser {
    private static final String NEEDED = "a LIBSVM text file, plain or gzip,";

    /** A first index that the text decides: 0 if the text has an index 0, else 1. */
    static final int ANY = -1;

    /** Limits the features, because every node holds several vectors with one number for each. */
    private static final int FEATURES_MAX = 100_000_000;

    private static final int SHOWN = 40;
    private static final byte[] QUERY = "qid:".getBytes(StandardCharsets.US_ASCII);

    private final String file;
    private final int features;
    /** Whether this is a test set. The model has no use for features that the training data lack. */
    private final boolean test;

    private int firstIndex;

    private final byte[] token = new byte[512];
    private int length;
    private boolean comment;
    /** Whether a carriage return came last, which ends a line whether a line feed follows or not. */
    private boolean returned;

    private boolean labelled;
    private int line = 1;
    private int previousIndex = -1;
    private int largestIndex = -1;
    private int smallestIndex = Integer.MAX_VALUE;

    private double[] labels = new double[1024];
    private int[] start = new int[1025];
    private int rows;
    private int[] column = new int[1 << 14];
    private double[] value = new double[1 << 14];
    private int entries;

    /**
     * @param features how many there are; 0: as many as the text has
     * @param firstIndex the first feature's index in the training data, 0 or 1; {@link #ANY} if these are the training data
     */
    private LibSvmParser(String file, int features, int firstIndex) {
        this.file = file;
        this.features = features;
        this.firstIndex = firstIndex;
        test = firstIndex != ANY;
    }

    /**
     * The parser of a file after its last line.
     *
     * @throws DataException if the file is missing, unreadable, truncated or malformed
     */
    static LibSvmParser parse(Path file, int features, int firstIndex) {
        LibSvmParser parser = new LibSvmParser(String.valueOf(file), features, firstIndex);
        try (InputStream text = DataFile.open(file, NEEDED)) {
            byte[] buffer = new byte[DataFile.BUFFER];
            for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
                parser.accept(buffer, count);
            }
        } catch (IOException e) {
            throw DataFile.explain(file, NEEDED, "after line " + (parser.line - 1), e);
        }
        return parser;
    }

    /** The number of the first feature, 0 or 1. */
    int firstIndex() {
        return firstIndex == ANY ? 1 : firstIndex;
    }

    private void accept(byte[] bytes, int count) {
        for (int i = 0; i < count; i++) {
            byte b = bytes[i];
            if (returned && b != '\n') {
                endLine();
            }
            returned = b == '\r';
            if (b == '\n') {
                endLine();
            } else if (comment) {
                continue;
            } else if (b == ' ' || b == '\t' || returned) {
                endToken();
            } else if (b == '#') {
                endToken();
                comment = true;
            } else {
                if (length == token.length) {
                    throw wrong(labelled ? "entry" : "label", 0, length, "is longer than " + length + " characters");
                }
                token[length++] = b;
            }
        }
    }

    Samples finish() {
        endLine();
        if (rows == 0) {
            throw new DataException(file + " holds no samples: at least one line 'label index:value …' is needed");
        }
        int first = firstIndex();
        int largest = largestIndex - first + 1;
        if (test && first == 0 && smallestIndex > 0 && largest > features) {
            throw new DataException(file + " has indices from " + smallestIndex + " to " + largestIndex
                    + "; those of the training data are 0 to " + (features - 1)
                    + ", so that these may begin with 1: both must begin with the same");
        }
        if (!test && features > 0 && largest > features) {
            throw new DataException(file + " has " + largest + " features, not " + features);
        }
        for (int i = 0; i < entries; i++) {
            column[i] -= first;
        }
        SparseRows sparse = new SparseRows(
                features > 0 ? features : Math.max(1, largest),
                Arrays.copyOf(start, rows + 1),
                Arrays.copyOf(column, entries),
                Arrays.copyOf(value, entries));
        return new Samples(sparse, Arrays.copyOf(labels, rows));
    }

    private void endLine() {
        endToken();
        if (labelled) {
            rows++;
            if (rows == labels.length) {
                labels = Arrays.copyOf(labels, 2 * rows);
                start = Arrays.copyOf(start, 2 * rows + 1);
            }
            start[rows] = entries;
        }
        labelled = false;
        comment = false;
        previousIndex = -1;
        line++;
    }

    private void endToken() {
        if (length == 0) {
            return;
        }
        if (labelled) {
            endEntry();
        } else {
            double label = number(0, length);
            if (Double.isNaN(label)) {
                throw wrong("label", 0, length, "is no finite decimal number");
            }
            labels[rows] = label;
            labelled = true;
        }
        length = 0;
    }

    private void endEntry() {
        if (previousIndex < 0 && Arrays.equals(token, 0, Math.min(length, QUERY.length), QUERY, 0, QUERY.length)) {
            return;
        }
        int colon = 0;
        while (colon < length && token[colon] != ':') {
            colon++;
        }
        if (colon == length) {
            throw wrong("entry", 0, length, "is not of the form index:value");
        }
        int index = index(colon);
        double v = number(colon + 1, length);
        if (Double.isNaN(v)) {
            throw wrong("value", colon + 1, length, "of index " + index + " is no finite decimal number");
        }
        previousIndex = index;
        largestIndex = Math.max(largestIndex, index);
        smallestIndex = Math.min(smallestIndex, index);
        if (test && index >= features + firstIndex) {
            return;
        }
        if (entries == column.length) {
            if (entries > Integer.MAX_VALUE / 2) {
                throw new DataException(
                        file + ", line " + line + ": more than 2^30 entries, which is the most allowed");
            }
            column = Arrays.copyOf(column, 2 * entries);
            value = Arrays.copyOf(value, 2 * entries);
        }
        column[entries] = index;
        value[entries++] = v;
    }

    private int index(int to) {
        long index = to == 0 ? -1 : 0;
        for (int i = 0; i < to && index >= 0; i++) {
            int digit = token[i] - '0';
            index = digit < 0 || digit > 9 ? -1 : Math.min(index * 10 + digit, Integer.MAX_VALUE);
        }
        if (index < 0 || index == 0 && firstIndex == 1) {
            throw wrong(
                    "index",
                    0,
                    to,
                    "is no whole number"
                            + (firstIndex == 1 ? " from 1, with which those of the training data begin" : ""));
        }
        if (index > FEATURES_MAX) {
            throw wrong("index", 0, to, "is above the largest that is allowed, " + FEATURES_MAX);
        }
        if (index <= previousIndex) {
            throw wrong("index", 0, to, "is not above the one before, " + previousIndex + ": indices must ascend");
        }
        firstIndex = index == 0 ? 0 : firstIndex;
        return (int) index;
    }

    /** The decimal number in the token's bytes, correctly rounded; NaN where it is no finite number. */
    private double number(int from, int to) {
        for (int i = from; i < to; i++) {
            byte b = token[i];
            if ((b < '0' || b > '9') && b != '.' && b != '-' && b != '+' && b != 'e' && b != 'E') {
                return Double.NaN; // Java also reads hexadecimal numbers, suffixes and words.
            }
        }
        try {
            double parsed = JavaDoubleParser.parseDouble(token, from, to - from);
            return Double.isInfinite(parsed) ? Double.NaN : parsed;
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }

    private DataException wrong(String what, int from, int to, String why) {
        String shown = new String(token, from, Math.min(to - from, SHOWN), StandardCharsets.UTF_8)
                .replaceAll("\\p{Cntrl}|\\x{FFFD}", "?");
        return new DataException(
                file + ", line " + line + ": " + what + " '" + shown + (to - from > SHOWN ? "…" : "") + "' " + why);
    }
}
