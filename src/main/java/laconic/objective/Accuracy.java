package laconic.objective;

import java.util.Collections;
import java.util.SortedMap;

/** A metric of a model on test data; immutable and thread-safe. */
public interface Accuracy {

    /** The share of test samples that the model {@code x} gets right, in [0, 1]; NaN where there is no right and wrong. */
    double of(double[] x);

    /** Further metrics on the test samples, by column name. The names are the same at every call. */
    default SortedMap<String, Double> further(double[] x) {
        return Collections.emptySortedMap();
    }
}
