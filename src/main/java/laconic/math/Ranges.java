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
        void visit(double[] array, int from, int count, long at);
    }

    private final StateVector[] ranges;
    /** Range k has the coordinates from bounds[k] to bounds[k + 1]. */
    private final long[] bounds;

    private Ranges(StateVector[] ranges) {
        this.ranges = ranges;
        bounds = new long[ranges.length + 1];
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

    public long length() {
        return bounds[ranges.length];
    }

    /** Whether all coordinates are 0.0. */
    public boolean isZero() {
        return Arrays.stream(ranges).allMatch(range -> range.isEmpty() || isZero(range));
    }

    private static boolean isZero(StateVector range) {
        if (!range.isPacked()) {
            return Arrays.stream(range.doubles()).allMatch(value -> value == 0);
        }
        float[] block = new float[StateVector.BLOCK];
        float[] zeros = new float[StateVector.BLOCK];
        for (int from = 0; from < range.length(); from += block.length) {
            int count = Math.min(block.length, range.length() - from);
            range.read(from, count, block, 0);
            if (!Arrays.equals(block, 0, count, zeros, 0, count)) {
                return false;
            }
        }
        return true;
    }

    public boolean isPacked() {
        return ranges[0].isPacked();
    }

    /** The vector in one array, which is a copy only if it is packed or has several ranges. */
    public double[] whole() {
        if (ranges.length == 1) {
            return ranges[0].doubles();
        }
        double[] whole = new double[Math.toIntExact(length())];
        each(0, whole.length, (array, from, count, at) -> System.arraycopy(array, from, whole, (int) at, count));
        return whole;
    }

    /** Work on {@code count} entries of a range from {@code first} on. The range begins at the coordinate {@code offset}. */
    private interface Piece {
        void of(StateVector range, int first, int count, long offset);
    }

    private void eachPiece(long from, long to, Piece piece) {
        int found = Arrays.binarySearch(bounds, from);
        for (int k = found < 0 ? -found - 2 : found; bounds[k] < to; k++) {
            long first = Math.max(from, bounds[k]);
            piece.of(ranges[k], (int) (first - bounds[k]), (int) (Math.min(to, bounds[k + 1]) - first), bounds[k]);
        }
    }

    /** Visits the coordinates {@code from} … {@code to} − 1 in their order. */
    public void each(long from, long to, Visitor visitor) {
        eachPiece(
                from,
                to,
                (range, first, count, offset) -> range.each(
                        first,
                        first + count,
                        (array, index, some, at) -> visitor.visit(array, index, some, offset + at)));
    }

    /** As {@link StateVector#read(int, int, float[], int)}. */
    public void read(long from, int count, float[] into, int at) {
        eachPiece(
                from,
                from + count,
                (range, first, some, offset) -> range.read(first, some, into, at + (int) (offset + first - from)));
    }

    /** Adds such coordinates of a packed vector to {@code into}. */
    public void addTo(long from, int count, float[] into, int at) {
        FloatProductKernels kernels = FloatProductKernels.of(length());
        eachPiece(
                from,
                from + count,
                (range, first, some, offset) ->
                        range.addTo(first, some, into, at + (int) (offset + first - from), kernels));
    }

    /** The coordinates {@code from} … {@code to} − 1, rounded to float32. */
    public float[] floats(long from, long to) {
        float[] floats = new float[Math.toIntExact(to - from)];
        read(from, floats.length, floats, 0);
        return floats;
    }

    /** What this vector adds to {@link Vectors#digest(double[])} of a longer one, in which it begins at {@code offset}. */
    public long digest(long offset) {
        return ModelSpan.all(length()).pieces(ModelSpan.LONGEST_PIECE).stream()
                .mapToLong(piece -> ParallelPasses.sum(
                        (int) piece.length(), (start, end) -> digest(piece.from() + start, piece.from() + end, offset)))
                .sum();
    }

    private long digest(long start, long end, long offset) {
        long[] sum = {0};
        each(start, end, (array, from, count, at) -> {
            for (int j = 0; j < count; j++) {
                sum[0] += Vectors.digest(array[from + j], offset + at + j);
            }
        });
        return sum[0];
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Ranges that && Arrays.equals(whole(), that.whole());
    }

    @Override
    public int hashCode() {
        return Long.hashCode(length());
    }

    @Override
    public String toString() {
        return length() + " coordinates in " + ranges.length + " ranges";
    }
}
