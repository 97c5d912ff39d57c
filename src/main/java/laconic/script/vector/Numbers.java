package laconic.script.vector;

import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;

import java.lang.foreign.MemorySegment;

/** A vector of float32 or float64 numbers, on the heap or in a mapped file. Arrays copied to or from it must have the same type. */
public sealed class Numbers permits SharedMemory {

    private final MemorySegment segment;

    /** A vector of {@code count} zeros on the heap. */
    public static Numbers zeros(long count, Precision precision) {
        int words = Math.toIntExact(Math.ceilDiv(count * precision.bytes(), Long.BYTES));
        return new Numbers(MemorySegment.ofArray(new long[words]));
    }

    Numbers(MemorySegment segment) {
        this.segment = segment;
    }

    public void put(long position, float[] from, int at, int count) {
        MemorySegment.copy(from, at, segment, JAVA_FLOAT, Float.BYTES * position, count);
    }

    public void get(long position, float[] into, int at, int count) {
        MemorySegment.copy(segment, JAVA_FLOAT, Float.BYTES * position, into, at, count);
    }

    public void put(long position, double[] from, int at, int count) {
        MemorySegment.copy(from, at, segment, JAVA_DOUBLE, Double.BYTES * position, count);
    }

    public void get(long position, double[] into, int at, int count) {
        MemorySegment.copy(segment, JAVA_DOUBLE, Double.BYTES * position, into, at, count);
    }

    /** A view of float32 or float64 numbers from {@code position} on. */
    public Parameters from(long position, Precision precision) {
        return precision == Precision.FLOAT64
                ? (Parameters.Wide) (from, count, into, at) -> get(position + from, into, at, count)
                : (from, count, into, at) -> get(position + from, into, at, count);
    }
}
