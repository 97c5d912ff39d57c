package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.data.ReadOptions;

/**
 * The configured source of training samples: a data file, or the seeded generator.
 *
 * @param file as given; null for generated samples
 * @param options the values of the {@link #READING} keys; null for generated samples
 * @param rows how many are generated
 * @param features of each generated row
 * @param classes of generated labels, for a problem with more than two
 */
public record DataSource(String file, Settings options, int rows, int features, int classes) {

    static final Key<String> LABEL = Key.optional(
            "label",
            Kind.text("a column's name, or its number from 1", "\\S(.*\\S)?"),
            "column or array of the labels; by default the column label, target, class or y, else the last");

    private static final Kind<List<String>> COLUMNS = Kind.listOf(LABEL.kind());
    private static final Key<Charset> ENCODING = Key.optional(
            "encoding",
            Kind.of("the name of an encoding, such as windows-1252 or GB18030", DataSource::charset, Charset::name),
            "encoding of a table's text; by default UTF-8, or UTF-16 with a byte order mark");
    private static final Key<Boolean> HEADER = Key.optional(
            "header", Kind.flag(), "whether a table has column names; by default if words stand above numbers");
    private static final Key<List<String>> LEAVE_OUT = Key.optional(
            "leave-out",
            COLUMNS,
            "columns to ignore, which may be none; by default those that name or number the rows");
    private static final Key<List<String>> WORDS =
            Key.optional("words", COLUMNS, "columns whose numbers are categories; each value becomes a feature");
    private static final Key<ReadOptions.Missing> MISSING = Key.optional(
            "missing",
            Kind.choice(ReadOptions.Missing.class),
            "empty cells, NA, ? and similar. leave-out: ignores the row; word: a category, in columns of words; default refuse");
    private static final Key<ReadOptions.Decimal> DECIMAL = Key.optional(
            "decimal",
            Kind.choice(ReadOptions.Decimal.class),
            "decimal mark in a table; by default the one that its numbers show");

    private static final Key<String> FEATURES_OF = Key.optional(
            "features",
            Kind.text("an array's name, or a number of features", "\\S(.*\\S)?"),
            "their array in .npz; their number in LIBSVM, by default the file's");

    /** The options for reading a data file: keys of {@code data { file = … }}, and flags of {@code laconic data}. */
    public static final List<Key<?>> READING =
            List.of(LABEL, FEATURES_OF, HEADER, LEAVE_OUT, WORDS, MISSING, DECIMAL, ENCODING);

    private static final String ALLOWED =
            "a file (LIBSVM, CSV, TSV, .npz or IDX), { file = … } with options, or { type = synthetic, rows "
                    + "= …, features = … }";

    static final DataSource DEFAULT = new DataSource(null, null, 2000, 100, 10);

    private static final long VALUES_MAX = 200_000_000;
    private static final Key<String> FILE = Key.required("file", Kind.text("a file", ".*\\S.*"), "the file");
    private static final Key<Long> ROWS = Key.of("rows", Kind.whole(1, 100_000_000), 2000L, "rows");
    private static final Key<Long> FEATURES = Key.of("features", Kind.whole(1, 100_000_000), 100L, "features");
    private static final Key<Long> CLASSES =
            Key.of("classes", Kind.whole(2, 10_000), 10L, "classes of softmax and mlp; logistic has two");
    private static final List<Key<?>> KEYS =
            List.of(Key.required("type", Kind.text("synthetic", "synthetic"), "synthetic"), ROWS, FEATURES, CLASSES);

    static DataSource file(String name) {
        return new DataSource(name, Settings.defaults(READING, "data"), 0, 0, 0);
    }

    /**
     * A file with options from the command line.
     *
     * @param flags by the names of the keys of {@link #READING}
     * @throws BadInputException for a value that is not allowed
     */
    public static DataSource file(String name, Map<String, String> flags) {
        ConfigObject given = ConfigValueFactory.fromMap(Map.of());
        for (Map.Entry<String, String> flag : flags.entrySet()) {
            String source = "--" + flag.getKey() + "=" + flag.getValue();
            Object value = flag.getValue().isEmpty() ? List.of() : flag.getValue();
            given = given.withValue(flag.getKey(), ConfigValueFactory.fromAnyRef(value, source));
        }
        return new DataSource(name, Settings.read(given, Place.whole(given), READING, "a data file"), 0, 0, 0);
    }

    boolean isFile() {
        return file != null;
    }

    DataSource at(String other) {
        return new DataSource(other, options, rows, features, classes);
    }

    public ReadOptions reading() {
        return new ReadOptions(
                options.get(LABEL),
                options.get(ENCODING),
                options.get(HEADER),
                options.get(LEAVE_OUT),
                options.getOr(WORDS, List.of()),
                options.getOr(MISSING, ReadOptions.Missing.REFUSE),
                options.get(DECIMAL),
                options.get(FEATURES_OF));
    }

    private static Charset charset(ConfigValue value) {
        try {
            // Python writes latin-1 for what Java calls latin1.
            return Charset.forName(String.valueOf(value.unwrapped()).replaceFirst("(?i)^latin-", "latin"));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Resolves the file against a directory.
     *
     * @param moved whether the experiment comes from another machine or directory. Then a file of the same name in the directory may
     *     replace a missing absolute path, because the data's digest is checked
     */
    Path in(Path directory, boolean moved) {
        Path path = directory.resolve(file).normalize();
        if (!moved || !Path.of(file).isAbsolute() || path.toFile().exists()) {
            return path;
        }
        Path beside = directory.resolve(path.getFileName());
        return beside.toFile().exists() ? beside : path;
    }

    /** This source as one line of HOCON; only the file name if it has no options. */
    public String text() {
        if (!isFile()) {
            return "{ type = synthetic, rows = " + rows + ", features = " + features + ", classes = " + classes + " }";
        }
        String name = ConfigUtil.quoteString(file);
        List<String> optionLines = options.text().lines().toList();
        return optionLines.isEmpty()
                ? name
                : Stream.concat(Stream.of("file = " + name), optionLines.stream())
                        .collect(Collectors.joining(", ", "{ ", " }"));
    }

    static Kind<DataSource> kind() {
        return Kind.parsed(ALLOWED, DataSource::parse, DataSource::text);
    }

    private static DataSource parse(ConfigValue value, Place place) {
        if (value.valueType() == ConfigValueType.STRING) {
            String name = (String) value.unwrapped();
            if (!name.isBlank() && name.indexOf('\0') < 0) {
                return file(name);
            }
        }
        if (!(value instanceof ConfigObject object)) {
            throw place.refuse(value, ALLOWED);
        }
        if (object.containsKey(FILE.name())) {
            List<Key<?>> keys = Stream.concat(Stream.of(FILE), READING.stream()).toList();
            Settings settings = Settings.read(object, place, keys, "a data file");
            return new DataSource(settings.get(FILE), settings.without(FILE), 0, 0, 0);
        }
        if (!object.containsKey("type")) {
            throw place.refuse("has neither file nor type; it must be " + ALLOWED);
        }
        Settings settings = Settings.read(object, place, KEYS, "synthetic data");
        long rows = settings.get(ROWS);
        long features = settings.get(FEATURES);
        if (rows * features > VALUES_MAX) {
            throw place.refuse("has " + rows + " rows of " + features + " features; at most " + VALUES_MAX
                    + " values are allowed");
        }
        return new DataSource(
                null, null, (int) rows, (int) features, settings.get(CLASSES).intValue());
    }
}
