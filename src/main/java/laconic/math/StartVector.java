package laconic.math;

import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/** An immutable initial vector, such as a run's initial model; all zeros take no memory. */
public final class StartVector {

    /** An array equals only itself. */
    private static final Set<double[]> CONSTANT_ZEROS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final long length;
    /** Null for zeros. */
    private final double[] entries;

    /** @param entries the vector's entries, which are copied */
    public StartVector(double[] entries) {
        length = entries.length;
        this.entries = CONSTANT_ZEROS.contains(entries) || isZero(entries) ? null : entries.clone();
    }

    /** A vector of {@code length} zeros. */
    public StartVector(long length) {
        this.length = length;
        entries = null;
    }

    /** Zeros that nobody may change. Thousands of ranges can start from this array, and none reads it. */
    public static double[] constantZeros(int length) {
        double[] zeros = new double[length];
        CONSTANT_ZEROS.add(zeros);
        return zeros;
    }

    /** Whether all bits are zero. */
    public static boolean isZero(double[] entries) {
        for (double entry : entries) {
            if (Double.doubleToRawLongBits(entry) != 0) {
                return false;
            }
        }
        return true;
    }

    public boolean isZero() {
        return entries == null;
    }

    /** A script's model may have more than 2³¹ entries. */
    public long size() {
        return length;
    }

    /** The {@link #size} of a vector that fits an array. */
    public int length() {
        return Math.toIntExact(length);
    }

    /** A copy, to be written to. */
    public double[] vector() {
        return entries == null ? new double[length()] : entries.clone();
    }

    /** The coordinates {@code from} … {@code to} − 1. */
    public StartVector part(long from, long to) {
        return entries == null
                ? new StartVector(to - from)
                : new StartVector(Arrays.copyOfRange(entries, (int) from, (int) to));
    }
}
