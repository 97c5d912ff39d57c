package laconic.experiment.data;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import laconic.objective.Samples;

/**
 * Maps the distinct labels of a data set, in ascending order, to the class indices 0 … k − 1.
 *
 * @param labels k distinct finite numbers, ascending
 * @param words the file's words for the labels 0, 1, …; empty if the labels are numbers
 */
public record Classes(double[] labels, List<String> words) {
    private static final int MOST = 10_000;
    private static final int SHOWN = 20;

    /**
     * The classes that occur in (all workers') samples.
     *
     * @throws DataException if a label is no whole number, or if there are not 2 to 10 000 classes
     */
    public static Classes of(Samples samples, List<String> words) {
        for (int j = 0; j < samples.size(); j++) {
            double label = samples.labels()[j];
            if (label != Math.rint(label)) {
                throw new DataException("label " + number(label) + " of sample " + (j + 1)
                        + " is no whole number: classes are needed, not a regression's targets");
            }
        }
        Classes classes = distinct(samples, words);
        if (classes.count() < 2 || classes.count() > MOST) {
            throw new DataException("the labels of the training samples are " + classes.shown() + ": 2 to " + MOST
                    + " classes are needed");
        }
        return classes;
    }

    /**
     * The classes of samples that must have two, whatever numbers their labels are.
     *
     * @throws DataException if there is one distinct label, or more than two
     */
    public static Classes two(Samples samples, List<String> words) {
        Classes classes = distinct(samples, words);
        if (classes.count() != 2) {
            throw new DataException("the labels of the training samples are " + classes.shown()
                    + ": logistic needs exactly two; take type = softmax for more classes, or type = least-squares for"
                    + " a regression's targets; problem.label names the column where they are another");
        }
        return classes;
    }

    /** All labels that occur, whatever they are. */
    public static Classes distinct(Samples samples, List<String> words) {
        double[] labels = new double[samples.size()];
        Arrays.setAll(labels, j -> samples.labels()[j] + 0.0); // -0 is 0
        Arrays.sort(labels);
        int count = 1;
        for (double label : labels) {
            if (label != labels[count - 1]) {
                labels[count++] = label;
            }
        }
        return new Classes(Arrays.copyOf(labels, count), words);
    }

    /**
     * Whether the labels of so many samples look like classes, not like a regression's targets: there are two, or words, or whole
     * numbers that occur three times on average, and are at most 20 or count from 0 or 1.
     */
    public boolean likely(int samples) {
        int k = count();
        boolean counting = (labels[0] == 0 || labels[0] == 1) && labels[k - 1] - labels[0] == k - 1;
        return k == 2
                || !words.isEmpty()
                || samples >= 3L * k
                        && (k <= SHOWN || counting && k <= MOST)
                        && Arrays.stream(labels).allMatch(label -> label == Math.rint(label));
    }

    /** The labels as the data file writes them. */
    public List<String> texts() {
        return Arrays.stream(labels).mapToObj(this::text).toList();
    }

    public int count() {
        return labels.length;
    }

    /**
     * The samples with their class numbers as labels.
     *
     * @throws DataException if a label is none of the classes (a test file that knows more than the training data)
     */
    public Samples number(Samples samples) {
        double[] numbers = new double[samples.size()];
        for (int j = 0; j < numbers.length; j++) {
            numbers[j] = Arrays.binarySearch(labels, samples.labels()[j] + 0.0);
            if (numbers[j] < 0) {
                throw new DataException("label " + text(samples.labels()[j]) + " of sample " + (j + 1)
                        + " is none of the classes of the training data, which are " + shown());
            }
        }
        return new Samples(samples.rows(), numbers);
    }

    /** The labels, or the first and the last where they are many. */
    private String shown() {
        String first = Arrays.stream(labels)
                .limit(labels.length <= SHOWN ? SHOWN : 3)
                .mapToObj(this::text)
                .collect(Collectors.joining(", "));
        return labels.length <= SHOWN
                ? first
                : first + ", … " + text(labels[labels.length - 1]) + " (" + labels.length + " in all)";
    }

    /** A label as the data file writes it. */
    private String text(double label) {
        return words.isEmpty() ? number(label) : words.get((int) label);
    }

    private static String number(double label) {
        return label == (long) label ? Long.toString((long) label) : Double.toString(label);
    }
}
