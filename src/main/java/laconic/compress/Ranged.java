package laconic.compress;

import laconic.math.Span;
import laconic.math.StateVector;

/** An encoded vector with random access: any range of its coordinates can be decoded and added to an array. */
interface Ranged {

    /**
     * {@code v[at + j] += rate · value} of the entry {@code from + j}, up to the entry {@code to} − 1.
     *
     * @param at the index in v of the entry {@code from}
     */
    void addTo(double[] v, int at, double rate, int from, int to);

    /** The same, with each sum rounded to float32. */
    default void addTo(float[] v, int at, double rate, int from, int to) {
        StateVector.of(v)
                .change(
                        new Span(at, at + to - from),
                        (block, first, count, index) ->
                                addTo(block, first, rate, from + index - at, from + index - at + count));
    }

    /** The sum of those entries' squares; NaN if only decoding them can tell. */
    default double squaredNorm(int from, int to) {
        return Double.NaN;
    }
}
