package laconic.math;

/** A float32 vector whose entries are computed when they are read. A reader of short blocks needs no array of the vector's length. */
@FunctionalInterface
public interface FloatSource {

    /** Writes {@code count} entries from {@code from} on to {@code into}, from {@code at} on. Several threads may read at once. */
    void read(int from, int count, float[] into, int at);

    /** A copy of some entries in float64. */
    default double[] widened(int from, int count) {
        float[] narrow = new float[count];
        read(from, count, narrow, 0);
        return StateVector.of(narrow).copy();
    }
}
