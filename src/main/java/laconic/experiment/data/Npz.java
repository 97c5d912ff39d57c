package laconic.experiment.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.ZipFile;
import laconic.objective.DenseRows;
import laconic.objective.Samples;

/**
 * Reads features and labels from a NumPy .npz file, as {@code numpy.savez(file, X=…, y=…)} writes it. An array of several columns has the
 * features, and one of as many rows the labels. Among several candidates the names decide: {@code train} marks training data, {@code test}
 * the test set, and the rest of a name may be a usual one.
 */
record Npz(Path file, List<Npy> all, List<String> parts) {
    private static final Set<String> FEATURES = Set.of("x", "data", "features", "images", "inputs", "arr_0");
    private static final Set<String> LABELS =
            Set.of("y", "label", "labels", "target", "targets", "class", "classes", "arr_1");
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d{1,3})?");
    /** Substrings of array names, best first; the empty string matches a name with none of the others. */
    private static final List<String> TRAINING = List.of("train", "", "val", "test");

    private static final List<String> TEST = List.of("test", "val", "", "train");

    /**
     * Reads a file.
     *
     * @param features the name of the array of the features; null for the usual one, as in {@code label}
     * @param first the training data where these are the test set; else null
     */
    static SampleFile read(Path file, String features, String label, SampleFile first) {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            return new Npz(file, Npy.all(zip), first == null ? TRAINING : TEST)
                    .read(features, label, first == null ? List.of() : first.words());
        } catch (IOException e) {
            throw DataFile.explain(file, SampleFile.NEEDED, "in its archive", e);
        } catch (ArithmeticException | NumberFormatException e) {
            throw new DataException(file + " holds an array of more than 2^31 - 1 rows or columns", e);
        }
    }

    private SampleFile read(String features, String label, List<String> known) throws IOException {
        if (all.stream().anyMatch(each -> each.name().equals("indptr"))) {
            throw new DataException(file + " holds a sparse matrix of SciPy, without labels;"
                    + " sklearn.datasets.dump_svmlight_file(X, y, file) keeps both");
        }
        Npy specified = label == null ? null : named(label);
        Npy x = features != null
                ? named(features)
                : only(
                        "features",
                        array -> array != specified && array.rows() > 0 && array.columns() > 0,
                        array -> array.hasNumbers() ? array.columns() > 1 ? 0 : 1 : 2,
                        this::part,
                        array -> usual(array, FEATURES, LABELS));
        Npy y = specified != null
                ? specified
                : only(
                        "labels",
                        array -> array != x && array.rows() == x.rows() && array.columns() > 0,
                        this::part,
                        array -> usual(array, LABELS, FEATURES),
                        array -> array.columns() > 1 ? 2 : array.hasNumbers() ? 0 : 1);
        if (y.rows() != x.rows()) {
            throw new DataException(file + ": array " + y.name() + " has " + y.rows() + " rows, and " + x.name() + " "
                    + x.rows() + "; one label for each sample is needed");
        }
        return samples(x, y, known);
    }

    /** @param known the words that labels may be; empty for any */
    private SampleFile samples(Npy x, Npy y, List<String> known) throws IOException {
        DenseRows rows = new DenseRows(x.numbers());
        String format = ".npz, features in array " + x.name();
        String where = "array " + y.name();
        String[] texts = y.hasWords() ? y.words() : new String[0];
        boolean words = y.hasWords()
                && !Arrays.stream(texts).allMatch(each -> NUMBER.matcher(each).matches());
        if (!words && known.isEmpty()) {
            double[] numbers = y.hasWords()
                    ? Arrays.stream(texts).mapToDouble(Double::parseDouble).toArray()
                    : classes(y);
            return new SampleFile(new Samples(rows, numbers), format, where, List.of(), 0);
        }
        if (!y.hasWords()) {
            throw new DataException(file + ": array " + y.name() + " has numbers; the labels of the training data are "
                    + String.join(", ", known));
        }
        List<String> distinct =
                known.isEmpty() ? Arrays.stream(texts).distinct().sorted().toList() : known;
        double[] labels = new double[texts.length];
        for (int i = 0; i < labels.length; i++) {
            labels[i] = Collections.binarySearch(distinct, texts[i]);
            if (labels[i] < 0 || texts[i].isEmpty()) {
                throw new DataException(file + ": " + y.name() + "[" + i + "] is '" + texts[i] + "'; "
                        + (texts[i].isEmpty()
                                ? "a label is needed"
                                : "the labels of the training data are " + String.join(", ", distinct)));
            }
        }
        return new SampleFile(new Samples(rows, labels), format, where, distinct, 0);
    }

    /** The numbers of one column; of several, which are 0 but for a 1 at each sample's class, the numbers of the classes. */
    private double[] classes(Npy y) throws IOException {
        double[][] rows = y.numbers();
        if (y.columns() == 1) {
            return Arrays.stream(rows).mapToDouble(row -> row[0]).toArray();
        }
        double[] classes = new double[rows.length];
        for (int i = 0; i < rows.length; i++) {
            double[] row = rows[i];
            int[] ones = IntStream.range(0, row.length).filter(j -> row[j] != 0).toArray();
            if (ones.length != 1 || row[ones[0]] != 1) {
                throw new DataException(file + ": array " + y.name() + " has " + y.columns()
                        + " columns; labels have one, or in each row a single 1 and else zeros, which " + y.name() + "["
                        + i + "] has not");
            }
            classes[i] = ones[0];
        }
        return classes;
    }

    /** The array that somebody has named; for the test set the one of that name with {@code test} in the place of {@code train}. */
    private Npy named(String name) {
        String other = parts == TEST ? name.replace("train", "test") : name;
        return all.stream()
                .filter(each -> each.name().equals(other))
                .findFirst()
                .or(() -> all.stream().filter(each -> each.name().equals(name)).findFirst())
                .orElseThrow(() -> refuse("none is called " + name));
    }

    /** The array that comes first by these ranks, one after the other. */
    @SafeVarargs
    private Npy only(String what, Predicate<Npy> possible, ToIntFunction<Npy>... ranks) {
        List<Npy> left = all.stream().filter(possible).toList();
        for (ToIntFunction<Npy> rank : ranks) {
            int least = left.stream().mapToInt(rank).min().orElse(0);
            left = left.stream().filter(each -> rank.applyAsInt(each) == least).toList();
        }
        if (left.size() != 1) {
            throw refuse((left.isEmpty() ? "none" : "more than one") + " can be the " + what);
        }
        return left.get(0);
    }

    private DataException refuse(String why) {
        return new DataException(file + " holds " + (all.isEmpty() ? "no arrays" : "the arrays " + all) + ": " + why
                + "; an array X of features and an array y of a label for each of its rows are needed, as"
                + " numpy.savez(file, X=…, y=…) writes them");
    }

    /** How well an array's name fits what is read. */
    private int part(Npy array) {
        String name = array.name().toLowerCase(Locale.ROOT);
        return parts.indexOf(TRAINING.stream()
                .filter(each -> !each.isEmpty() && name.contains(each))
                .findFirst()
                .orElse(""));
    }

    /** Ranks an array by its name: 0 for a wanted name, 1 for an unknown one, 2 for one of the others. */
    private static int usual(Npy array, Set<String> wanted, Set<String> others) {
        String name = array.name().toLowerCase(Locale.ROOT);
        for (String each : TRAINING) {
            name = name.replace(each, "");
        }
        String bare = name.replaceAll("^[ _.-]+|[ _.-]+$", "");
        return wanted.contains(bare) ? 0 : others.contains(bare) ? 2 : 1;
    }
}
