package laconic.method;

import java.util.List;
import laconic.math.FloatSource;
import laconic.math.Ranges;
import laconic.math.StateVector;

/**
 * Gives a method the gradients of a node's local function f_i, over all of its data or over mini-batches. Round and number determine a
 * mini-batch, so a repeated call returns the same gradient.
 *
 * <p>If a gradient is not there yet, the call does not return. The step ends, and is repeated from its beginning when the gradient has
 * arrived.
 */
@FunctionalInterface
public interface Oracle {

    /** A finite gradient that is read range by range. It stays valid until its step is settled. */
    @FunctionalInterface
    interface Gradient extends FloatSource {
        /** As {@link FloatSource}, for a model of any size. */
        @FunctionalInterface
        interface Narrow {
            void read(long from, int count, float[] into, int at);
        }

        /** Fills {@code into} with the coordinates from {@code from} on. */
        void read(long from, double[] into);

        default void readNarrow(long from, int count, float[] into, int at) {
            double[] wide = new double[count];
            read(from, wide);
            StateVector.of(wide).read(0, count, into, at);
        }

        @Override
        default void read(int from, int count, float[] into, int at) {
            readNarrow(from, count, into, at);
        }

        /** A view of the coordinates from {@code offset} on. */
        default Gradient from(long offset) {
            return of(
                    (from, into) -> read(offset + from, into),
                    (from, count, into, at) -> readNarrow(offset + from, count, into, at));
        }

        /** A gradient that has a faster way to its values in float32. */
        static Gradient of(Gradient wide, Narrow narrow) {
            return new Gradient() {
                @Override
                public void read(long from, double[] into) {
                    wide.read(from, into);
                }

                @Override
                public void readNarrow(long from, int count, float[] into, int at) {
                    narrow.read(from, count, into, at);
                }
            };
        }

        static Gradient of(double[] whole) {
            return (from, into) -> System.arraycopy(whole, (int) from, into, 0, into.length);
        }
    }

    /**
     * Writes the gradient at x over the step's h-th mini-batch to {@code into}; both of shape (d), not the same array.
     *
     * @param h from 0 up
     */
    void gradient(double[] x, int h, double[] into);

    /** The gradient over the step's first mini-batch. MARINA and 2Direction request that batch at two points. */
    default void gradient(double[] x, double[] into) {
        gradient(x, 0, into);
    }

    /** The gradient at a replica's state. An oracle for large models does not copy a packed state. */
    default void gradientAt(StateVector x, double[] into) {
        gradient(x.doubles(), into);
    }

    /** The same as a view, of which a compressor reads only what it sends. */
    default Gradient gradientAt(StateVector x) {
        return gradient(Ranges.of(List.of(x)));
    }

    /** The gradient at a point in ranges. The point must stay unchanged until the step is settled. */
    default Gradient gradient(Ranges x) {
        double[] whole = new double[Math.toIntExact(x.length())];
        gradient(x.whole(), whole);
        return Gradient.of(whole);
    }
}
