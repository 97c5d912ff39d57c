package laconic.experiment;

import java.util.List;
import java.util.stream.Stream;
import laconic.objective.Regulariser;

/** Declares and checks the configuration keys that problems with a data set share, such as data file, split and batch size. */
public final class SampleKeys {

    private static final Kind<String> DIGEST = Kind.text("16 hexadecimal digits", "[0-9a-f]{16}");

    /** How rows are split among workers; the first three are those of {@link laconic.experiment.data.Split}. */
    enum Split {
        CONTIGUOUS,
        SHUFFLED,
        BY_LABEL,
        DIRICHLET,
        FILE
    }

    static final Key<Long> BATCH = Key.of(
            "batch",
            Kind.orWord("full", Kind.whole(1, Integer.MAX_VALUE)),
            null,
            "samples per gradient, drawn with replacement");

    static final Key<DataSource> DATA = Key.of(
            "data",
            DataSource.kind(),
            DataSource.DEFAULT,
            "training samples; a path is relative to the experiment file");
    static final Key<TestSource> TEST = Key.optional(
            "test", TestSource.kind(), "samples for accuracy, or for test_loss with least-squares; not trained on");
    static final Key<Double> L2 =
            Key.of("l2", Kind.atLeast(0), 0.0, "strength lambda of the regulariser; ridge adds lambda/2 |x|^2");
    static final Key<Regulariser> REGULARISER = Key.of(
            "regulariser",
            Kind.choice(Regulariser.class),
            Regulariser.RIDGE,
            "bounded adds l2 times the sum of x^2/(1 + x^2), which is not convex");
    static final Key<Boolean> BIAS = Key.of("bias", Kind.flag(), false, "adds a last feature that is always 1");
    static final Key<Boolean> STANDARDISE = Key.optional(
            "standardise",
            Kind.flag(),
            "gives features mean 0 and variance 1 (ddof=0) over the training samples; scales test samples likewise");
    static final Key<List<Long>> HIDDEN =
            Key.of("hidden", Kind.listOf(Kind.whole(1, 1 << 20)), List.of(64L), "widths of the hidden layers");
    static final Key<Split> SPLIT =
            Key.of("split", Kind.choice(Split.class), Split.CONTIGUOUS, "how rows are distributed to workers");
    static final Key<Double> DIRICHLET_ALPHA = Key.optional(
            "dirichlet-alpha", Kind.above(0), "for split = dirichlet: concentration; small values make workers differ");
    static final Key<String> SPLIT_FILE = Key.optional(
            "split-file",
            Kind.text("a file with a line of row numbers for each worker", ".*\\S.*"),
            "for split = file; like split.txt");
    static final Key<String> SPLIT_DIGEST =
            Key.optional("split-digest", DIGEST, "expected hash of the rows in split-file; run directories contain it");

    /** How workers are weighted in f. */
    enum Weights {
        EQUAL,
        ROWS
    }

    static final Key<Weights> WEIGHTS = Key.optional(
            "weights",
            Kind.choice(Weights.class),
            "weight of a worker in f; rows: its share of the rows; default equal");
    static final Key<String> START = Key.optional(
            "start",
            Kind.text("a file, such as runs/mine/model.npz", ".*\\S.*"),
            "initial model, in an earlier run's directory; columns are matched by name");
    static final Key<String> START_DIGEST = Key.optional(
            "start-digest",
            DIGEST,
            "expected digest of that model, as in its summary.json; run directories contain it");
    public static final Key<String> DATA_DIGEST =
            Key.optional("data-digest", DIGEST, "expected hash of the samples; run directories contain it");

    static final List<Key<?>> LINEAR_KEYS = List.of(
            DATA,
            DataSource.LABEL,
            TEST,
            STANDARDISE,
            L2,
            REGULARISER,
            BIAS,
            SPLIT,
            DIRICHLET_ALPHA,
            SPLIT_FILE,
            SPLIT_DIGEST,
            WEIGHTS,
            BATCH,
            START,
            START_DIGEST,
            DATA_DIGEST);
    static final List<Key<?>> SOFTMAX_KEYS = LINEAR_KEYS.stream()
            .filter(key -> key != REGULARISER && key != BIAS)
            .toList();
    static final List<Key<?>> NETWORK_KEYS =
            Stream.concat(Stream.of(HIDDEN), SOFTMAX_KEYS.stream()).toList();

    private SampleKeys() {}

    /** Checks the settings before any data are read. */
    static void check(Settings s) {
        if (!s.has(DATA)) {
            return;
        }
        DataSource data = s.get(DATA);
        if (s.get(DataSource.LABEL) != null && (!data.isFile() || data.reading().label() != null)) {
            throw s.place(DataSource.LABEL)
                    .refuse(data.isFile() ? "is said twice, here and in data" : "is for data in a file");
        }
        if (s.get(TEST) != null && s.get(TEST).file() != null && !s.get(DATA).isFile()) {
            throw s.place(TEST).refuse("is a file, but data are generated; say how many of them are held out");
        }
        checkAlpha(s, SPLIT, s.get(SPLIT) == Split.DIRICHLET);
        checkOf(s, SPLIT, s.get(SPLIT) == Split.FILE, "file", SPLIT_FILE);
    }

    static void checkAlpha(Settings s, Key<?> split, boolean dirichlet) {
        checkOf(s, split, dirichlet, "dirichlet", DIRICHLET_ALPHA);
    }

    /** Refuses a split without the key that it needs, and that key without the split. */
    private static void checkOf(Settings s, Key<?> split, boolean is, String name, Key<?> key) {
        if (is && s.get(key) == null) {
            throw s.place(split)
                    .refuse("= " + name + " needs " + key.name() + ", "
                            + key.kind().allowed());
        }
        if (!is && s.get(key) != null) {
            throw s.place(key).refuse("is for split = " + name + " only");
        }
    }

    /** The mini-batch size; 0 for all samples. */
    public static int batch(Settings s) {
        return s.getOr(BATCH, 0L).intValue();
    }
}
