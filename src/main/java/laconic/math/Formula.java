package laconic.math;

/**
 * A lazily computed vector expression, such as x − y. Each entry is computed once, in parts, perhaps in parallel. A part is still in the
 * processor's cache when its consumer reads it.
 */
@FunctionalInterface
public interface Formula {

    /** Entries that are worked out at a time, so that they stay there with what they are made of. */
    int PART = 1024;

    /** Writes the entries {@code from} … {@code to} − 1 to their places in {@code into}. */
    void write(double[] into, int from, int to);

    /** What is in the vector already that is written to. */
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
     * The same, and adds the squares of these entries to four sums in turn, the first to the first; what is left at the end when they
     * are no multiple of four goes to the first, too.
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
