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

    private final List<double[]> arrays;
    /** Range k has the coordinates from bounds[k] to bounds[k + 1]. */
    private final int[] bounds;

    public Ranges(List<double[]> arrays) {
        this.arrays = arrays;
        bounds = new int[arrays.size() + 1];
        for (int k = 0; k < arrays.size(); k++) {
            bounds[k + 1] = bounds[k] + arrays.get(k).length;
        }
    }

    public static Ranges of(double[] whole) {
        return new Ranges(List.of(whole));
    }

    /** These vectors, one after the other. */
    public static Ranges joined(List<Ranges> vectors) {
        return new Ranges(vectors.stream().flatMap(each -> each.arrays.stream()).toList());
    }

    public int length() {
        return bounds[arrays.size()];
    }

    /** The vector in one array, which is a copy only if there are several ranges. */
    public double[] whole() {
        if (arrays.size() == 1) {
            return arrays.get(0);
        }
        double[] whole = new double[length()];
        each(0, whole.length, (array, from, count, at) -> System.arraycopy(array, from, whole, at, count));
        return whole;
    }

    /** Visits the coordinates {@code from} … {@code to} − 1 in their order. */
    public void each(int from, int to, Visitor visitor) {
        int found = Arrays.binarySearch(bounds, from);
        int at = from;
        for (int k = found < 0 ? -found - 2 : found; at < to; k++) {
            int end = Math.min(to, bounds[k + 1]);
            visitor.visit(arrays.get(k), at - bounds[k], end - at, at);
            at = end;
        }
    }

    /** The coordinates {@code from} … {@code to} − 1, rounded to float32. */
    public float[] floats(int from, int to) {
        float[] floats = new float[to - from];
        each(from, to, (array, first, count, at) -> {
            for (int j = 0; j < count; j++) {
                floats[at - from + j] = (float) array[first + j];
            }
        });
        return floats;
    }

    /** What this vector adds to {@link Vectors#digest(double[])} of a longer one, in which it begins at {@code offset}. */
    public long digest(int offset) {
        long digest = 0;
        for (int k = 0; k < arrays.size(); k++) {
            double[] array = arrays.get(k);
            int first = offset + bounds[k];
            digest += ParallelPasses.sum(array.length, (from, to) -> {
                long sum = 0;
                for (int j = from; j < to; j++) {
                    sum += Vectors.digest(array[j], first + j);
                }
                return sum;
            });
        }
        return digest;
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
        return length() + " coordinates in " + arrays.size() + " ranges";
    }
}
