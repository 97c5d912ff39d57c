package laconic.process.vector;

/** The parameters x at which a process is asked. They are computed range by range, when the process takes them. */
@FunctionalInterface
public interface Parameters {

    /** Writes the coordinates {@code from} … {@code from + count} − 1 to {@code into}, from {@code at} on. */
    void read(int from, int count, float[] into, int at);

    /** A copy that stays as it is; null if the point has changed meanwhile. */
    default Parameters copy(int dimension) {
        float[] x = new float[dimension];
        read(0, dimension, x, 0);
        return of(x);
    }

    static Parameters of(float[] x) {
        return (from, count, into, at) -> System.arraycopy(x, from, into, at, count);
    }
}
