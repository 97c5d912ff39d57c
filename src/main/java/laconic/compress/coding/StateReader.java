package laconic.compress.coding;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import laconic.math.StateVector;

/**
 * Deserialises a node's state from a checkpoint. It accepts what {@link StateWriter} writes, reads nothing beyond the end, and allocates no
 * more than the state is long.
 */
public final class StateReader {

    private final int format;
    private final long length;
    private final Deque<Chunks.Chunk> parts;
    private ByteBuffer part = ByteBuffer.allocate(0);
    private long behind;

    public StateReader(SavedState state) {
        format = state.format();
        length = state.length();
        parts = new ArrayDeque<>(state.chunks().all());
        behind = length;
    }

    /** Whether the state's format is older than {@code other}, and so lacks the fields which that format added. */
    public boolean isBefore(int other) {
        return format < other;
    }

    /** Whether anything is left to read. A field at the end may be missing in an earlier release's state. */
    public boolean hasMore() {
        return left() > 0;
    }

    private long left() {
        return part.remaining() + behind;
    }

    /** Checks that {@code count} ≥ 1 bytes remain, and returns the part that has the next byte. */
    private ByteBuffer need(long count) throws DecodeException {
        if (count > left()) {
            throw new DecodeException("a kept state ends at byte " + length + ", where " + count
                    + " bytes are due at byte " + (length - left()));
        }
        while (!part.hasRemaining()) {
            part = ByteBuffer.wrap(parts.remove().bytes()).order(ByteOrder.LITTLE_ENDIAN);
            behind -= part.limit();
        }
        return part;
    }

    private int next() throws DecodeException {
        return need(1).get() & 0xFF;
    }

    public boolean flag() throws DecodeException {
        int value = next();
        if (value > 1) {
            throw new DecodeException("a flag of value " + value);
        }
        return value == 1;
    }

    /** A number ≥ 0. */
    public long count() throws DecodeException {
        long value = unsigned();
        if (value < 0) {
            throw new DecodeException("a count beyond 2^63 - 1");
        }
        return value;
    }

    private long unsigned() throws DecodeException {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = next();
            if (shift == 63 && next > 1 || next == 0 && shift > 0) {
                throw new DecodeException("a number that is too long before byte " + (length - left()));
            }
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    /** A signed number. */
    public long number() throws DecodeException {
        long value = unsigned();
        return value >>> 1 ^ -(value & 1);
    }

    /** A number in 0 … 2^31 - 1. */
    public int size() throws DecodeException {
        long value = count();
        if (value > Integer.MAX_VALUE) {
            throw new DecodeException(value + " is beyond 2^31 - 1");
        }
        return (int) value;
    }

    /** The number of one of {@code n} workers, written as a signed number. */
    public int worker(int n) throws DecodeException {
        long value = number();
        if (value < 0 || value >= n) {
            throw new DecodeException("worker " + value + " of " + n);
        }
        return (int) value;
    }

    /** Numbers of workers, of which there are {@code n}. */
    public int[] workers(int n) throws DecodeException {
        int[] workers = new int[length(1)];
        for (int k = 0; k < workers.length; k++) {
            workers[k] = worker(n);
        }
        return workers;
    }

    /** Reads a count of items of at least {@code bytesEach} bytes each, and checks that so many bytes remain. */
    public int length(int bytesEach) throws DecodeException {
        long count = count();
        if (count > Math.min(Integer.MAX_VALUE, left() / bytesEach)) {
            throw new DecodeException(count + " things are announced, " + left() + " bytes are left");
        }
        return (int) count;
    }

    public double real() throws DecodeException {
        long bits = 0;
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            bits |= (long) next() << shift;
        }
        return Double.longBitsToDouble(bits);
    }

    public byte[] blob() throws DecodeException {
        return bytes(length(1));
    }

    private byte[] bytes(int length) throws DecodeException {
        byte[] value = new byte[length];
        for (int at = 0; at < value.length; ) {
            int there = Math.min(need(1).remaining(), value.length - at);
            part.get(value, at, there);
            at += there;
        }
        return value;
    }

    /** Reads a length and that many bytes. Bytes that form a part of their own are not copied. */
    public Chunks.Chunk chunk() throws DecodeException {
        int length = length(1);
        if (part.hasRemaining() || parts.isEmpty() || parts.element().length() != length) {
            return Chunks.Chunk.of(bytes(length));
        }
        behind -= length;
        return parts.remove();
    }

    /** A vector of any length. */
    public double[] vector() throws DecodeException {
        double[] value = new double[length(Double.BYTES)];
        fill(value);
        return value;
    }

    /** A vector of the shape of {@code into}, which it overwrites. */
    public void vector(double[] into) throws DecodeException {
        int length = length(Double.BYTES);
        if (length == into.length) {
            fill(into);
        } else if (length == 0 && !isBefore(4)) {
            Arrays.fill(into, 0);
        } else {
            throw new DecodeException("a vector of another length than " + into.length);
        }
    }

    /** Reads what {@link StateWriter#state} wrote, in place. Formats before 5 have every vector in float64. */
    public void state(StateVector into) throws DecodeException {
        if (!into.isPacked()) {
            vector(into.doubles());
        } else if (isBefore(5) || !into.isSavedPacked()) {
            double[] wide = new double[into.length()];
            vector(wide);
            into.set(StateVector.of(wide));
        } else {
            for (int at = 0; at < into.length(); ) {
                ByteBuffer bytes = ByteBuffer.wrap(chunk().bytes()).order(ByteOrder.LITTLE_ENDIAN);
                int count = bytes.remaining() / Float.BYTES;
                if (count > into.length() - at) {
                    throw new DecodeException("a vector of another length than " + into.length());
                }
                float[] numbers = new float[count];
                bytes.asFloatBuffer().get(numbers);
                into.write(at, count, numbers, 0);
                at += count;
            }
        }
    }

    private void fill(double[] into) throws DecodeException {
        for (int at = 0; at < into.length; ) {
            int whole = Math.min(need(Double.BYTES).remaining() / Double.BYTES, into.length - at);
            if (whole == 0) {
                into[at++] = real();
            } else {
                part.asDoubleBuffer().get(into, at, whole);
                part.position(part.position() + Double.BYTES * whole);
                at += whole;
            }
        }
    }

    /** Signed numbers, as many as {@code into} is long. */
    public void numbers(long[] into) throws DecodeException {
        if (length(1) != into.length) {
            throw new DecodeException("another count of numbers than " + into.length);
        }
        for (int k = 0; k < into.length; k++) {
            into[k] = number();
        }
    }

    /** All that is left: what {@link StateWriter#rest} wrote. */
    public SavedState rest() throws DecodeException {
        if (isBefore(3)) {
            length(1); // Older formats have a length first.
        }
        List<Chunks.Chunk> rest = new ArrayList<>();
        if (part.hasRemaining()) {
            rest.add(Chunks.Chunk.of(Arrays.copyOfRange(part.array(), part.position(), part.limit())));
        }
        rest.addAll(parts);
        parts.clear();
        part = ByteBuffer.allocate(0);
        behind = 0;
        return new SavedState(new Chunks(rest), format, false);
    }

    public void end() throws DecodeException {
        if (left() > 0) {
            throw new DecodeException(left() + " bytes too many in a kept state");
        }
    }
}
