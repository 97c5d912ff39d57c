package laconic.network.frame;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.Chunks;
import laconic.math.Ranges;

/** Writes the fields of a frame, little-endian, for {@link FrameReader}. Large arrays are not copied, and must not change. */
final class FrameWriter {

    private static final int FIRST_BYTES = 256;
    private static final int LARGE = 1 << 15;
    static final int CHECKSUM_BYTES = 4;

    /** Numbers in one part, whose length in bytes is an int. */
    private static final int PART_NUMBERS = 1 << 27;

    /** The finished parts, which precede {@link #bytes}. */
    private final List<CompositeBuffer.Part> parts = new ArrayList<>();

    private ByteBuffer bytes = buffer(FIRST_BYTES);

    private static ByteBuffer buffer(int capacity) {
        return ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
    }

    private ByteBuffer room(int count) {
        if (bytes.remaining() < count) {
            int capacity = Math.max(2 * bytes.capacity(), Math.addExact(bytes.position(), count));
            bytes = buffer(capacity).put(bytes.flip());
        }
        return bytes;
    }

    FrameWriter u8(int value) {
        room(1).put((byte) value);
        return this;
    }

    /** An unsigned number, seven bits a byte from the lowest up, in the fewest bytes. */
    FrameWriter varint(long value) {
        room(10);
        long rest = value;
        while (rest >>> 7 != 0) {
            bytes.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        bytes.put((byte) rest);
        return this;
    }

    /** A signed number, as the varint of 0, -1, 1, -2, 2, … */
    FrameWriter zigzag(long value) {
        return varint(value << 1 ^ value >> 63);
    }

    FrameWriter fixed64(long value) {
        room(8).putLong(value);
        return this;
    }

    FrameWriter float64(double value) {
        return fixed64(Double.doubleToRawLongBits(value));
    }

    /** A count and that many bytes. */
    FrameWriter blob(byte[] value) {
        varint(value.length);
        if (value.length < LARGE) {
            room(value.length).put(value);
        } else {
            part(new CompositeBuffer.Bytes(ByteBuffer.wrap(value)));
        }
        return this;
    }

    /** A count and that many bytes, which are read when they are sent. */
    FrameWriter blob(Chunks value) {
        varint(value.length());
        value.all().forEach(chunk -> part(new CompositeBuffer.Deferred(chunk)));
        return this;
    }

    /** A count and that many numbers. */
    FrameWriter vector(double[] value) {
        return varint(value.length).doubles(value);
    }

    /** A count and that many numbers, from a vector in ranges. */
    FrameWriter vector(Ranges value) {
        varint(value.length());
        value.each(
                0,
                value.length(),
                (array, from, count, at) -> doubles(value.isPacked() ? Arrays.copyOf(array, count) : array));
        return this;
    }

    private FrameWriter doubles(double[] value) {
        return numbers(
                value,
                value.length,
                8,
                (from, count, into) -> into.asDoubleBuffer().put(value, from, count));
    }

    /** A count and that many float32 numbers. */
    FrameWriter floats(float[] value) {
        return varint(value.length)
                .numbers(
                        value,
                        value.length,
                        4,
                        (from, count, into) -> into.asFloatBuffer().put(value, from, count));
    }

    private FrameWriter numbers(Object origin, int count, int width, CompositeBuffer.Numbers numbers) {
        if (count < LARGE / width) {
            numbers.put(0, count, room(width * count));
            bytes.position(bytes.position() + width * count);
            return this;
        }
        for (long at = 0; at < count; at += PART_NUMBERS) {
            int first = (int) at;
            int length = width * Math.min(PART_NUMBERS, count - first);
            part(new CompositeBuffer.Encoded(
                    first == 0 ? origin : null,
                    length,
                    width,
                    (from, some, into) -> numbers.put(first + from, some, into)));
        }
        return this;
    }

    void part(CompositeBuffer.Part part) {
        parts.add(new CompositeBuffer.Bytes(bytes.flip()));
        parts.add(part);
        bytes = buffer(FIRST_BYTES);
    }

    FrameWriter text(String value) {
        return blob(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Bytes so far. */
    long length() {
        return bytes.position()
                + parts.stream().mapToLong(CompositeBuffer.Part::length).sum();
    }

    /** The bytes so far, for another writer to take. */
    List<CompositeBuffer.Part> parts() {
        parts.add(new CompositeBuffer.Bytes(bytes.flip()));
        return parts;
    }

    /** The bytes so far, followed by their checksum. */
    CompositeBuffer sealed(long session) {
        if (parts.isEmpty()) {
            ByteBuffer all = room(CHECKSUM_BYTES);
            int length = all.position();
            all.putInt(new CompositeBuffer(
                            List.of(new CompositeBuffer.Bytes(all.duplicate().flip())))
                    .checksum(session, length));
        }
        parts.add(new CompositeBuffer.Bytes(bytes.flip()));
        if (parts.size() > 1) {
            parts.add(new CompositeBuffer.Seal(session, new CompositeBuffer(parts)));
        }
        return new CompositeBuffer(parts);
    }
}
