package laconic.network.frame;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import laconic.compress.coding.DecodeException;

/**
 * Reads the fields of a received frame, with bounds checks. It accepts what {@link FrameWriter} writes and nothing else, reads nothing
 * beyond the end, and allocates no more than the frame is long.
 */
final class FrameReader {

    private final ByteBuffer[] parts;
    private final long end;
    private int part;
    private long position;

    /** @throws DecodeException if the checksum does not fit the frame and the session */
    FrameReader(long session, CompositeBuffer frame) throws DecodeException {
        parts = frame.read();
        int length = frame.length() - FrameWriter.CHECKSUM_BYTES;
        end = length;
        if (length < 1 || frame.checksum(session, length) != announced(frame)) {
            throw new DecodeException("a frame of " + frame.length() + " bytes with a wrong checksum");
        }
    }

    /** Reads the content of segments, whose checksums were right. */
    FrameReader(List<ByteBuffer> content) {
        parts = content.toArray(ByteBuffer[]::new);
        end = content.stream().mapToLong(ByteBuffer::remaining).sum();
    }

    /** All that is left, without a copy. */
    List<ByteBuffer> rest() {
        List<ByteBuffer> rest = new ArrayList<>();
        while (hasMore()) {
            ByteBuffer next = some();
            int length = (int) Math.min(next.remaining(), end - position);
            rest.add(next.duplicate().limit(next.position() + length).order(ByteOrder.LITTLE_ENDIAN));
            next.position(next.position() + length);
            position += length;
        }
        return rest;
    }

    private static int announced(CompositeBuffer frame) {
        return ByteBuffer.wrap(frame.toBytes(frame.length() - FrameWriter.CHECKSUM_BYTES, frame.length()))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt();
    }

    private void need(long count) throws DecodeException {
        if (count > end - position) {
            throw new DecodeException(count + " more bytes are due at byte " + position + " of " + end);
        }
    }

    /** A buffer that has the frame's next {@code count} bytes, even if they span two parts. */
    private ByteBuffer next(int count) throws DecodeException {
        need(count);
        ByteBuffer bytes = some();
        if (bytes.remaining() < count) {
            bytes = ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
            copy(bytes.array(), count);
        } else {
            position += count;
        }
        return bytes;
    }

    /** The first part that has unread bytes. */
    private ByteBuffer some() {
        while (!parts[part].hasRemaining()) {
            parts[part++] = null;
        }
        return parts[part];
    }

    private void copy(byte[] into, int count) {
        for (int at = 0; at < count; ) {
            ByteBuffer bytes = some();
            int length = Math.min(count - at, bytes.remaining());
            bytes.get(into, at, length);
            at += length;
        }
        position += count;
    }

    int u8() throws DecodeException {
        return next(1).get() & 0xFF;
    }

    /** 64 bits, to be read as unsigned. */
    long varint() throws DecodeException {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = u8();
            if (shift == 63 && next > 1 || next == 0 && shift > 0) {
                throw new DecodeException("a number that is too long before byte " + position);
            }
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    long zigzag() throws DecodeException {
        long value = varint();
        return value >>> 1 ^ -(value & 1);
    }

    /** A number in 0 … 2^31 - 1. */
    int number() throws DecodeException {
        long value = varint();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new DecodeException("a number beyond 2^31 - 1 before byte " + position);
        }
        return (int) value;
    }

    /** Reads a count of items of at least {@code bytesEach} bytes each, and checks that so many bytes remain. */
    int count(int bytesEach) throws DecodeException {
        int count = number();
        need((long) count * bytesEach);
        return count;
    }

    /** Reads one value from the frame. */
    @FunctionalInterface
    interface Item<T> {
        T read() throws DecodeException;
    }

    /** A {@link #count}, and so many items. */
    <T> List<T> list(int bytesEach, Item<T> item) throws DecodeException {
        List<T> items = new ArrayList<>();
        for (int left = count(bytesEach); left > 0; left--) {
            items.add(item.read());
        }
        return items;
    }

    long[] longs(Item<Long> item) throws DecodeException {
        return list(1, item).stream().mapToLong(Long::longValue).toArray();
    }

    long fixed64() throws DecodeException {
        return next(8).getLong();
    }

    double float64() throws DecodeException {
        return Double.longBitsToDouble(fixed64());
    }

    /** Reads a length and that many bytes. The result must not be modified. */
    byte[] blob() throws DecodeException {
        int length = count(1);
        if (length > 0 && isNextPart(length)) {
            position += length;
            return parts[part++].array();
        }
        byte[] blob = new byte[length];
        copy(blob, length);
        return blob;
    }

    /** Whether the next {@code length} bytes are exactly one part of the frame. */
    private boolean isNextPart(int length) {
        ByteBuffer next = some();
        return next.position() == 0 && next.remaining() == length && next.array().length == length;
    }

    /** Receives a run of consecutive numbers. */
    private interface Numbers {
        void take(ByteBuffer from, int at, int count);
    }

    double[] vector() throws DecodeException {
        double[] vector = new double[count(8)];
        numbers(vector.length, 8, (from, at, some) -> from.asDoubleBuffer().get(vector, at, some));
        return vector;
    }

    float[] floats() throws DecodeException {
        float[] floats = new float[count(4)];
        numbers(floats.length, 4, (from, at, some) -> from.asFloatBuffer().get(floats, at, some));
        return floats;
    }

    private void numbers(int count, int size, Numbers into) throws DecodeException {
        int some;
        for (int at = 0; at < count; at += some) {
            ByteBuffer bytes = next(size);
            some = Math.min(count - at, bytes.remaining() / size);
            into.take(bytes, at, some);
            bytes.position(bytes.position() + size * some);
            position += (long) size * (some - 1);
        }
    }

    String text() throws DecodeException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(blob()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new DecodeException("a text that is not UTF-8 before byte " + position);
        }
    }

    <E extends Enum<E>> E choice(E[] all) throws DecodeException {
        int ordinal = number();
        if (ordinal >= all.length) {
            throw new DecodeException("there is no choice " + ordinal + " of " + all.length);
        }
        return all[ordinal];
    }

    boolean hasMore() {
        return position < end;
    }

    void end() throws DecodeException {
        if (hasMore()) {
            throw new DecodeException(end - position + " bytes too many");
        }
    }
}
