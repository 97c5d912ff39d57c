package laconic.method;

import laconic.math.Vectors;

/** A gradient estimate that can be added to a vector without being stored densely, such as a mean of sparse messages. */
public interface Estimate {

    /** v += rate · (this vector). */
    void addTo(double[] v, double rate);

    /** v := this vector. */
    default void copyTo(double[] v) {
        Vectors.zero(v);
        addTo(v, 1);
    }
}
