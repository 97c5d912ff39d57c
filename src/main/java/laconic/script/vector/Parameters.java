package laconic.script.vector;

import laconic.math.Ranges;

/** A read-only view of the model parameters x for a request to a script. Ranges are computed when they are read. */
@FunctionalInterface
public interface Parameters {

    /** Writes the coordinates {@code from} … {@code from + count} − 1 to {@code into}, from {@code at} on. */
    void read(long from, int count, float[] into, int at);

    /** Reads the coordinates as float64, without rounding. */
    default void read(long from, int count, double[] into, int at) {
        float[] narrow = new float[count];
        read(from, count, narrow, 0);
        for (int j = 0; j < count; j++) {
            into[at + j] = narrow[j];
        }
    }

    default Precision precision() {
        return Precision.FLOAT32;
    }

    /** Whether the values have changed, or may be changing. What was read before the answer false is intact. */
    default boolean isOverwritten() {
        return false;
    }

    static Parameters of(float[] x) {
        return (from, count, into, at) -> System.arraycopy(x, (int) from, into, at, count);
    }

    static Parameters of(Ranges x) {
        return new Wide() {
            @Override
            public void read(long from, int count, double[] into, int at) {
                x.each(
                        from,
                        from + count,
                        (array, first, some, coordinate) ->
                                System.arraycopy(array, first, into, at + (int) (coordinate - from), some));
            }

            @Override
            public void read(long from, int count, float[] into, int at) {
                x.read(from, count, into, at);
            }
        };
    }

    /** Parameters in float64. */
    @FunctionalInterface
    interface Wide extends Parameters {

        @Override
        void read(long from, int count, double[] into, int at);

        @Override
        default void read(long from, int count, float[] into, int at) {
            double[] wide = new double[count];
            read(from, count, wide, 0);
            for (int j = 0; j < count; j++) {
                into[at + j] = (float) wide[j];
            }
        }

        @Override
        default Precision precision() {
            return Precision.FLOAT64;
        }
    }
}
