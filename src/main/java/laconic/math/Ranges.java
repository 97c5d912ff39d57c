package laconic.math;

import java.util.Arrays;
import java.util.List;

/** A vector stored in several arrays, one for each range of its coordinates. The arrays are not copied. */
public final class Ranges {

    /** The empty vector. */
    public static final Ranges NONE = of(new double[0]);

    /** Gets the coordinates {@code at} … {@code at + count} − 1 of the vector, which {@code array} has from {@code from} on. */
    @FunctionalInterface
    public interface Visitor {
        void visit(double[] array, int from, int count, int at);
    }

    private final StateVector[] ranges;
    /** Range k has the coordinates from bounds[k] to bounds[k + 1]. */
    private final int[] bounds;

    private Ranges(StateVector[] ranges) {
        this.ranges = ranges;
        bounds = new int[ranges.length + 1];
        for (int k = 0; k < ranges.length; k++) {
            bounds[k + 1] = bounds[k] + ranges[k].length();
        }
    }

    public static Ranges of(List<StateVector> ranges) {
        return new Ranges(ranges.toArray(StateVector[]::new));
    }

    public static Ranges of(double[] whole) {
        return of(List.of(StateVector.of(whole)));
    }

    /** These vectors, one after the other. */
    public static Ranges joined(List<Ranges> vectors) {
        return of(vectors.stream().flatMap(each -> Arrays.stream(each.ranges)).toList());
    }

    public int length() {
        return bounds[ranges.length];
    }

    public boolean isPacked() {
        return ranges[0].isPacked();
    }

    /** The vector in one array, which is a copy only if it is packed or has several ranges. */
    public double[] whole() {
        if (ranges.length == 1) {
            return ranges[0].doubles();
        }
        double[] whole = new double[length()];
        each(0, whole.length, (array, from, count, at) -> System.arraycopy(array, from, whole, at, count));
        return whole;
    }

    /** Visits the coordinates {@code from} … {@code to} − 1 in their order. */
    public void each(int from, int to, Visitor visitor) {
        for (int k = rangeOf(from); bounds[k] < to; k++) {
            int offset = bounds[k];
            ranges[k].each(
                    Math.max(from, offset) - offset,
                    Math.min(to, bounds[k + 1]) - offset,
                    (array, first, count, at) -> visitor.visit(array, first, count, offset + at));
        }
    }

    private int rangeOf(int coordinate) {
        int found = Arrays.binarySearch(bounds, coordinate);
        return found < 0 ? -found - 2 : found;
    }

    /** As {@link StateVector#read(int, int, float[], int)}. */
    public void read(int from, int count, float[] into, int at) {
        for (int k = rangeOf(from); bounds[k] < from + count; k++) {
            int first = Math.max(from, bounds[k]);
            ranges[k].read(first - bounds[k], Math.min(from + count, bounds[k + 1]) - first, into, at + first - from);
        }
    }

    /** Adds such coordinates of a packed vector to {@code into}. */
    public void addTo(int from, int count, float[] into, int at) {
        for (int k = rangeOf(from); bounds[k] < from + count; k++) {
            int first = Math.max(from, bounds[k]);
            int some = Math.min(from + count, bounds[k + 1]) - first;
            FloatProductKernels.of(length())
                    .add(1, ranges[k].floats(), first - bounds[k], some, into, at + first - from);
        }
    }

    /** The coordinates {@code from} … {@code to} − 1, rounded to float32. */
    public float[] floats(int from, int to) {
        float[] floats = new float[to - from];
        read(from, floats.length, floats, 0);
        return floats;
    }

    /** What this vector adds to {@link Vectors#digest(double[])} of a longer one, in which it begins at {@code offset}. */
    public long digest(int offset) {
        return ParallelPasses.sum(length(), (start, end) -> {
            long[] sum = {0};
            each(start, end, (array, from, count, at) -> {
                for (int j = 0; j < count; j++) {
                    sum[0] += Vectors.digest(array[from + j], offset + at + j);
                }
            });
            return sum[0];
        });
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Ranges that && Arrays.equals(whole(), that.whole());
    }

    @Override
    public int hashCode() {
        return length();
    }

    @Override
    public String toString() {
        return length() + " coordinates in " + ranges.length + " ranges";
    }
}
