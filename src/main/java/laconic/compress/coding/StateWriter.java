package laconic.compress.coding;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import laconic.math.StartVector;
import laconic.math.StateVector;

/**
 * Serialises a node's state for a checkpoint, which {@link StateReader} reads. Little-endian. Each part is twice as long as the one before,
 * up to a limit, so that nothing is copied when a state grows. A value may continue in the next part.
 */
public final class StateWriter {

    private static final int FIRST_BYTES = 256;

    /** The most bytes of a part; tests set fewer. */
    private static final int PART_BYTES_MAX = Integer.getInteger("laconic.state.part", 64 << 20);

    /** Numbers in a part that is borrowed. */
    private static final int BORROWED_NUMBERS = 1 << 17;

    private static final ThreadLocal<float[]> NUMBERS = ThreadLocal.withInitial(() -> new float[BORROWED_NUMBERS]);

    /** An array of at least this many bytes becomes a part of its own, and is not copied. */
    private static final int LARGE = 1 << 15;

    private final List<Chunks.Chunk> parts = new ArrayList<>();
    private boolean borrows;
    private ByteBuffer part = buffer(FIRST_BYTES);

    /** From now on vectors are not copied, so the state is {@link SavedState#borrowed}. A vector of zeros takes one byte. */
    public StateWriter borrowing(boolean whether) {
        borrows |= whether;
        return this;
    }

    private static ByteBuffer buffer(long length) {
        return ByteBuffer.allocate((int) Math.min(PART_BYTES_MAX, length)).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** A part with room for a byte at least. */
    private ByteBuffer room() {
        if (!part.hasRemaining()) {
            parts.add(Chunks.Chunk.of(part.array()));
            part = buffer(2L * part.capacity());
        }
        return part;
    }

    public StateWriter flag(boolean value) {
        room().put((byte) (value ? 1 : 0));
        return this;
    }

    /** A number ≥ 0, seven bits a byte from the lowest up, in the fewest bytes. */
    public StateWriter count(long value) {
        if (value < 0) {
            throw new IllegalArgumentException(value + " is no count");
        }
        return unsigned(value);
    }

    private StateWriter unsigned(long value) {
        long rest = value;
        while (rest >>> 7 != 0) {
            room().put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        room().put((byte) rest);
        return this;
    }

    /** A signed number, as the count of 0, -1, 1, -2, 2, … */
    public StateWriter number(long value) {
        return unsigned(value << 1 ^ value >> 63);
    }

    /** All 64 bits of a number. */
    public StateWriter real(double value) {
        long bits = Double.doubleToRawLongBits(value);
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            room().put((byte) (bits >>> shift));
        }
        return this;
    }

    /** A count and that many bytes, which are read when the state is. */
    public StateWriter blob(Chunks.Chunk value) {
        return count(value.length()).rest(value);
    }

    /** Writes a count and that many bytes. The caller must not modify the array afterwards. */
    public StateWriter blob(byte[] value) {
        if (borrows && value.length >= LARGE) {
            return blob(Chunks.Chunk.of(value));
        }
        count(value.length);
        for (int at = 0; at < value.length; ) {
            int room = Math.min(room().remaining(), value.length - at);
            part.put(value, at, room);
            at += room;
        }
        return this;
    }

    /** A count and that many numbers, all their bits. */
    public StateWriter vector(double[] value) {
        if (borrows) {
            return StartVector.isZero(value) ? count(0) : borrow(value);
        }
        count(value.length);
        for (int at = 0; at < value.length; ) {
            int whole = Math.min(room().remaining() / Double.BYTES, value.length - at);
            if (whole == 0) {
                real(value[at++]);
            } else {
                part.asDoubleBuffer().put(value, at, whole);
                part.position(part.position() + Double.BYTES * whole);
                at += whole;
            }
        }
        return this;
    }

    /** A packed vector is a sequence of blobs with float32 numbers. */
    public StateWriter state(StateVector value) {
        if (!value.isSavedPacked()) {
            return vector(value.doubles());
        }
        for (int at = 0; at < value.length(); at += BORROWED_NUMBERS) {
            int from = at;
            int count = Math.min(BORROWED_NUMBERS, value.length() - from);
            Chunks.Chunk lazy = new Chunks.Chunk(Float.BYTES * count, () -> {
                ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * count).order(ByteOrder.LITTLE_ENDIAN);
                float[] numbers = NUMBERS.get();
                value.read(from, count, numbers, 0);
                bytes.asFloatBuffer().put(numbers, 0, count);
                return bytes.array();
            });
            blob(borrows ? lazy : Chunks.Chunk.of(lazy.bytes()));
        }
        return this;
    }

    private StateWriter borrow(double[] value) {
        count(value.length).endPart();
        for (long at = 0; at < value.length; at += BORROWED_NUMBERS) {
            int from = (int) at;
            int count = Math.min(BORROWED_NUMBERS, value.length - from);
            parts.add(new Chunks.Chunk(Double.BYTES * count, () -> bytes(value, from, count)));
        }
        return this;
    }

    /** Writes a vector that has to be computed. A borrowed state computes it only when the state is stored. */
    public StateWriter vector(int length, Supplier<double[]> value) {
        return borrows
                ? count(length)
                        .rest(new Chunks.Chunk(
                                Math.multiplyExact(Double.BYTES, length), () -> bytes(value.get(), 0, length)))
                : vector(value.get());
    }

    private static byte[] bytes(double[] value, int from, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(Double.BYTES * count).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asDoubleBuffer().put(value, from, count);
        return bytes.array();
    }

    /** A count and that many signed numbers. */
    public StateWriter numbers(long[] value) {
        count(value.length);
        Arrays.stream(value).forEach(this::number);
        return this;
    }

    /** A count and that many numbers of workers. */
    public StateWriter workers(int[] value) {
        count(value.length);
        Arrays.stream(value).forEach(this::number);
        return this;
    }

    /** All that was saved elsewhere, which is not copied; {@link StateReader#rest} gives it back. */
    public StateWriter rest(SavedState other) {
        other.chunks().all().forEach(this::rest);
        return borrowing(other.borrowed());
    }

    public StateWriter rest(Chunks.Chunk chunk) {
        endPart();
        parts.add(chunk);
        return this;
    }

    public SavedState saved() {
        endPart();
        return new SavedState(new Chunks(List.copyOf(parts)), SavedState.FORMAT, borrows);
    }

    private void endPart() {
        if (part.position() > 0) {
            parts.add(Chunks.Chunk.of(Arrays.copyOf(part.array(), part.position())));
            part = buffer(FIRST_BYTES);
        }
    }
}
