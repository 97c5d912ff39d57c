package laconic.experiment.data;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import laconic.objective.Samples;

/**
 * Loads a data file of any supported format, and holds its samples and what was detected about it. The first bytes determine the format,
 * not the name.
 *
 * @param samples all of them
 * @param format in words, such as {@code CSV with a header}
 * @param labels where they were found, such as {@code column species}; empty where the format leaves no choice
 * @param words the labels, ascending, where they are words: those of the samples are positions in this list; else empty
 * @param features the names of the columns, where the file has them; else empty
 * @param firstIndex of a feature, where the file numbers them: 0 or 1
 * @param understood what else was detected or assumed, by short keys such as {@code encoding}, for the user to check
 * @param layout of a table's columns; null for other formats
 */
public record SampleFile(
        Samples samples,
        String format,
        String labels,
        List<String> words,
        List<String> features,
        int firstIndex,
        Map<String, String> understood,
        Layout layout) {

    /** The key in {@code understood} for the columns that are not used. */
    public static final String LEFT_OUT = "left out";

    /** The key in {@code understood} for the lines skipped above the header. */
    public static final String TITLE = "title";

    /** The key in {@code understood} for a test file's words that the training data lack. */
    public static final String UNKNOWN = "unknown";

    static final String NEEDED = "a file of samples (LIBSVM, CSV, TSV, .npz or IDX), plain or gzip,";
    /** The length of the head from which the format is detected. It holds whole lines even of wide tables. */
    private static final int HEAD = 1 << 20;

    private static final int MAGIC = 2000;

    /** Samples of another format than a table. */
    public SampleFile(Samples samples, String format, String labels, List<String> words, int firstIndex) {
        this(samples, format, labels, words, List.of(), firstIndex, Map.of(), null);
    }

    /**
     * Reads a file.
     *
     * @throws DataException if the file is missing or malformed; the sentence names the place and what is allowed
     */
    public static SampleFile of(Path file, ReadOptions reading) {
        return read(file, reading, null);
    }

    /**
     * Reads a file that belongs to this one, such as its test set: the same features, the same words.
     *
     * @throws DataException also if it has other features
     */
    public SampleFile alike(Path file, ReadOptions reading) {
        SampleFile more = read(file, reading, this);
        int own = samples.rows().dimension();
        if (more.samples.rows().dimension() != own) {
            throw new DataException(file + " has " + more.samples.rows().dimension() + " features; " + own
                    + " are needed, as in the training data");
        }
        if (!more.words.equals(words)) {
            throw new DataException(
                    file + " has other labels than the training data: " + more.words + ", not " + words);
        }
        return more;
    }

    private static SampleFile read(Path file, ReadOptions reading, SampleFile first) {
        String label = reading.label();
        String head = head(file);
        if (head.startsWith("\0\0")) {
            refuseTable(file, reading);
            refuse(file, label, "IDX files have their labels in a file beside them");
            return new SampleFile(Idx.read(file), "IDX", "", List.of(), 0);
        }
        String foreign = UnsupportedFormats.name(head);
        if (foreign != null) {
            throw new DataException(file + " is " + foreign);
        }
        if (head.startsWith("PK\u0003\u0004")) {
            refuseTable(file, reading);
            return Npz.read(file, reading.features(), label, first);
        }
        if (head.startsWith("\u0093NUMPY")) {
            throw new DataException(file + " is a single array; numpy.savez(file, X=…, y=…) keeps features and labels");
        }
        Charset encoding = reading.encoding() == null ? StandardCharsets.UTF_8 : reading.encoding();
        String text = text(file, encoding);
        if (text.isBlank()) {
            throw new DataException(file + " holds no samples: it is empty");
        }
        if (text.indexOf('\0') >= 0) {
            throw new DataException(
                    file + " is none of LIBSVM, CSV, TSV, .npz and IDX, or its text is in an encoding that must be"
                            + " said, such as encoding = UTF-16LE");
        }
        char separator = Dialect.separator(text);
        if (separator != 0 && reading.features() != null) {
            throw new DataException(file + " is a table: features says something of .npz files and of LIBSVM's format;"
                    + " leave-out names the columns that are none");
        }
        if (separator != 0) {
            return Table.read(file, separator, reading, first == null ? null : first.layout);
        }
        if (text.indexOf(':') < 0) {
            throw new DataException(file + " has one column; one of labels and at least one of features are needed");
        }
        refuseTable(file, reading);
        refuse(file, label, "the labels of LIBSVM's format begin the lines");
        LibSvmParser parser = first == null
                ? LibSvmParser.parse(file, count(file, reading.features()), LibSvmParser.ANY)
                : LibSvmParser.parse(file, first.samples.rows().dimension(), first.firstIndex);
        Samples samples = parser.finish();
        return new SampleFile(
                samples, "LIBSVM, indices from " + parser.firstIndex(), "", List.of(), parser.firstIndex());
    }

    /** Parses the option for the number of features; 0 for as many as the file has. */
    private static int count(Path file, String features) {
        if (features == null) {
            return 0;
        }
        if (!features.matches("[1-9]\\d{0,8}")) {
            throw new DataException(file + " is in LIBSVM's format, whose features are a number, not " + features);
        }
        return Integer.parseInt(features);
    }

    private static void refuseTable(Path file, ReadOptions reading) {
        if (reading.isOfTable()) {
            throw new DataException(file + " is no table: only label and features can be said of it");
        }
    }

    private static void refuse(Path file, String label, String why) {
        if (label != null) {
            throw new DataException(file + " has no column " + label + ": " + why);
        }
    }

    /** The first bytes, unpacked. */
    private static String head(Path file) {
        try (InputStream in = DataFile.open(file, NEEDED)) {
            return new String(in.readNBytes(MAGIC), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw DataFile.explain(file, NEEDED, "at its beginning", e);
        }
    }

    /** The first lines. */
    private static String text(Path file, Charset encoding) {
        try (Reader in = DataFile.text(file, NEEDED, encoding)) {
            char[] text = new char[HEAD];
            int length = 0;
            for (int more = 0; more >= 0 && length < HEAD; more = in.read(text, length, HEAD - length)) {
                length += more;
            }
            return new String(text, 0, length);
        } catch (IOException e) {
            throw DataFile.explain(file, NEEDED, "at its beginning", e);
        }
    }
}
