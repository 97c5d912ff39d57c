package laconic.experiment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import laconic.experiment.data.DataException;
import laconic.objective.Layer;

/**
 * Describes the data that an initial model was trained on, to match its features and classes with those of a new run.
 *
 * @param features the names of its inputs; empty where the data had none
 * @param classes empty for a regression
 * @param scaledBy identifies the training samples that the features were standardised by; null for raw features
 */
record StartModel(List<String> features, List<String> classes, String scaledBy) {

    private static final int SHOWN = 5;

    /** The description of the model in this file; null if the file is no longer in its run directory. */
    static StartModel beside(Path file) {
        Path summary = file.resolveSibling("summary.json");
        Path experiment = file.resolveSibling("experiment.conf");
        if (!Files.exists(summary)
                || !Files.exists(experiment)
                || !file.getFileName().toString().matches("model(-\\w+)?\\.npz")) {
            return null;
        }
        try {
            Config facts = ConfigFactory.parseFile(summary.toFile());
            Config keys = ConfigFactory.parseFile(experiment.toFile());
            UnaryOperator<String> value =
                    key -> keys.hasPath("problem." + key) ? keys.getString("problem." + key) : null;
            return new StartModel(
                    facts.hasPath("features") ? facts.getStringList("features") : List.of(),
                    facts.hasPath("classes") ? facts.getStringList("classes") : List.of(),
                    "true".equals(value.apply("standardise"))
                            ? scaledBy(value.apply("data-digest"), value.apply("test"))
                            : null);
        } catch (ConfigException e) {
            throw new DataException("the files beside it cannot be read: " + e.getMessage(), e);
        }
    }

    /** @param test the value of {@code problem.test}, or null. A number holds samples out, and a file does not. */
    static String scaledBy(String dataDigest, String test) {
        return dataDigest + (test != null && test.matches("\\d+") ? " without " + test : "");
    }

    boolean standardised() {
        return scaledBy != null;
    }

    /** @param model null if it has left its run directory */
    boolean isScaledLike(StartModel model) {
        return model != null && scaledBy.equals(model.scaledBy);
    }

    /** @throws DataException with the difference, if the model does not fit other data */
    void check(StartModel data) {
        if (standardised() != data.standardised()) {
            throw new DataException("it was trained on " + (standardised() ? "standardised" : "raw")
                    + " features: give problem.standardise = " + standardised());
        }
        if (!plain(classes).equals(plain(data.classes))) {
            throw new DataException("it has " + classesInWords() + ", and these data have " + data.classesInWords());
        }
        if (isReordered(data)) {
            List<String> lacking = features.stream()
                    .filter(name -> !data.features.contains(name))
                    .toList();
            List<String> more = data.features.stream()
                    .filter(name -> !features.contains(name))
                    .toList();
            if (!lacking.isEmpty() || !more.isEmpty()) {
                throw new DataException("it is for other columns: only the model has " + some(lacking)
                        + ", and only these data have " + some(more));
            }
            if (Stream.of(features, data.features)
                    .anyMatch(names -> Set.copyOf(names).size() < names.size())) {
                throw new DataException(
                        "its columns have another order, and cannot be matched because some have the same name");
            }
        }
    }

    private boolean isReordered(StartModel data) {
        return !features.isEmpty() && !data.features.isEmpty() && !features.equals(data.features);
    }

    /** Whether only one of the two has names for its columns. */
    boolean isUnmatched(StartModel data) {
        return features.isEmpty() != data.features.isEmpty();
    }

    /**
     * The model for data that it has been {@link #check}ed against.
     *
     * @param first its first layer, which has a row or a number for each input
     */
    double[] reordered(double[] x, Layer first, StartModel data) {
        double[] matched = x.clone();
        for (int k = 0; isReordered(data) && k < features.size(); k++) {
            int width = first.size() / features.size();
            System.arraycopy(x, features.indexOf(data.features.get(k)) * width, matched, k * width, width);
        }
        return matched;
    }

    /** The labels, with trailing zeros removed from numbers. */
    private static List<String> plain(List<String> labels) {
        return labels.stream()
                .map(label -> label.matches("-?[0-9]+(\\.[0-9]+)?(E[-+]?[0-9]+)?")
                        ? new BigDecimal(label).stripTrailingZeros().toString()
                        : label)
                .toList();
    }

    private String classesInWords() {
        return classes.isEmpty() ? "no classes" : "the classes " + some(classes);
    }

    private static String some(List<String> names) {
        return names.isEmpty()
                ? "none"
                : String.join(", ", names.subList(0, Math.min(SHOWN, names.size())))
                        + (names.size() > SHOWN ? ", … " + names.size() + " in all" : "");
    }
}
