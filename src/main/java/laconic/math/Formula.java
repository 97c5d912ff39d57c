package laconic.math;

/**
 * A lazily computed vector expression, such as x − y. Each entry is computed once, in parts, perhaps in parallel. A part is still in the
 * processor's cache when its consumer reads it.
 */
@FunctionalInterface
public interface Formula {

    /** The entries that are computed at a time, so that they and their operands stay in the cache. */
    int PART = 1024;

    /** Writes the entries {@code from} … {@code to} − 1 to their places in {@code into}. */
    void write(double[] into, int from, int to);

    /** The formula that leaves the target vector as it is. */
    static Formula written() {
        return (into, from, to) -> {};
    }

    /** x + y; x may be the vector that is written to. */
    static Formula sum(double[] x, double[] y) {
        return (into, from, to) -> {
            for (int j = from; j < to; j++) {
                into[j] = x[j] + y[j];
            }
        };
    }

    /** x − y; x may be the vector that is written to. */
    static Formula difference(double[] x, double[] y) {
        return new Formula() {
            @Override
            public void write(double[] into, int from, int to) {
                for (int j = from; j < to; j++) {
                    into[j] = x[j] - y[j];
                }
            }

            @Override
            public void write(double[] into, int from, int to, double[] squares) {
                Vectors.difference(x, y, into, from, to, squares);
            }
        };
    }

    /**
     * Writes these entries, and adds their squares to four sums in turn, beginning with the first sum. If the count is no multiple of four,
     * the last squares also go to the first sum.
     */
    default void write(double[] into, int from, int to, double[] squares) {
        write(into, from, to);
        Vectors.addSquares(into, from, to, squares);
    }

    /** Writes all entries. */
    default void write(double[] into) {
        ParallelPasses.each(into.length, (start, end) -> write(into, start, end));
    }
}
