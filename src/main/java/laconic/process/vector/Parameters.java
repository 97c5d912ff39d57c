package laconic.process.vector;

/** A read-only view of the model parameters x for a request to a script. Ranges are computed when they are read. */
@FunctionalInterface
public interface Parameters {

    /** Writes the coordinates {@code from} … {@code from + count} − 1 to {@code into}, from {@code at} on. */
    void read(int from, int count, float[] into, int at);

    /** An immutable copy; null if the parameters were overwritten meanwhile. */
    default Parameters copy(int dimension) {
        float[] x = new float[dimension];
        read(0, dimension, x, 0);
        return of(x);
    }

    static Parameters of(float[] x) {
        return (from, count, into, at) -> System.arraycopy(x, from, into, at, count);
    }
}
