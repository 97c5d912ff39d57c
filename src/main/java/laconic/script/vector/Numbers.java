package laconic.script.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A vector of float32 or float64 numbers, on the heap or in a mapped file. Arrays copied to or from it must have the same type. */
public sealed class Numbers permits SharedMemory {

    /** Numbers in one buffer. A buffer holds at most 2 GB. */
    static final int BUFFER = 1 << 27;

    private final List<ByteBuffer> buffers = new ArrayList<>();

    /** A vector of {@code count} zeros on the heap. */
    public static Numbers zeros(int count, Precision precision) {
        Numbers zeros = new Numbers();
        for (long at = 0; at < count; at += BUFFER) {
            zeros.add(ByteBuffer.allocate((int) Math.min(BUFFER, count - at) * precision.bytes()));
        }
        return zeros;
    }

    Numbers() {}

    final void add(ByteBuffer buffer) {
        buffers.add(buffer.order(ByteOrder.nativeOrder()));
    }

    @FunctionalInterface
    private interface Copy {
        void between(ByteBuffer buffer, int index, int done, int count);
    }

    public void put(long position, float[] from, int at, int count) {
        copy(
                position,
                count,
                (buffer, index, done, some) -> buffer.asFloatBuffer().put(index, from, at + done, some));
    }

    public void get(long position, float[] into, int at, int count) {
        copy(
                position,
                count,
                (buffer, index, done, some) -> buffer.asFloatBuffer().get(index, into, at + done, some));
    }

    public void put(long position, double[] from, int at, int count) {
        copy(
                position,
                count,
                (buffer, index, done, some) -> buffer.asDoubleBuffer().put(index, from, at + done, some));
    }

    public void get(long position, double[] into, int at, int count) {
        copy(
                position,
                count,
                (buffer, index, done, some) -> buffer.asDoubleBuffer().get(index, into, at + done, some));
    }

    /** A view of float32 or float64 numbers from {@code position} on. */
    public Parameters from(long position, Precision precision) {
        return precision == Precision.FLOAT64
                ? (Parameters.Wide) (from, count, into, at) -> get(position + from, into, at, count)
                : (from, count, into, at) -> get(position + from, into, at, count);
    }

    private void copy(long position, int count, Copy copy) {
        for (int done = 0; done < count; ) {
            int index = (int) ((position + done) % BUFFER);
            int some = Math.min(count - done, BUFFER - index);
            copy.between(buffers.get((int) ((position + done) / BUFFER)), index, done, some);
            done += some;
        }
    }
}
