package laconic.network.frame;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import laconic.compress.coding.Chunks;

/** The bytes of a frame as a list of parts, so that large arrays are not copied. The arrays behind the parts must not change. */
public final class CompositeBuffer {

    /** A run of bytes, which may be produced only when they are read. */
    interface Part {

        int length();

        /** Bytes {@code from} … {@code from + count − 1}, in an array; not to be written to. */
        ByteBuffer bytes(int from, int count);

        /** The object from which the bytes are made. Parts with the same origin have the same bytes. Null if not shared. */
        default Object origin() {
            return null;
        }
    }

    /** A part that is in memory: a buffer's bytes from its position to its limit. */
    record Bytes(ByteBuffer all) implements Part {

        @Override
        public Object origin() {
            return all.remaining() == all.capacity() ? all.array() : null;
        }

        @Override
        public int length() {
            return all.remaining();
        }

        @Override
        public ByteBuffer bytes(int from, int count) {
            int start = all.position() + from;
            return all.duplicate().limit(start + count).position(start);
        }
    }

    /** An array that has come over a connection, with its checksum. */
    record Received(byte[] all, int crc) implements Part {

        @Override
        public int length() {
            return all.length;
        }

        @Override
        public ByteBuffer bytes(int from, int count) {
            return ByteBuffer.wrap(all, from, count);
        }
    }

    /** The checksum of a session's number and all parts before this one, computed on demand. */
    static final class Seal implements Part {

        private final long session;
        private final CompositeBuffer sealed;
        private Integer value;

        Seal(long session, CompositeBuffer sealed) {
            this.session = session;
            this.sealed = sealed;
        }

        /** Sets the checksum, so that it need not be computed. */
        void is(int taken) {
            value = taken;
        }

        @Override
        public int length() {
            return Integer.BYTES;
        }

        @Override
        public ByteBuffer bytes(int from, int count) {
            if (value == null) {
                value = sealed.checksum(session, sealed.length);
            }
            ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            return bytes.putInt(0, value).limit(from + count).position(from);
        }
    }

    /** Writes {@code count} numbers from the {@code from}-th on to the beginning of a buffer. */
    interface Numbers {
        void put(int from, int count, ByteBuffer into);
    }

    /** Numbers of {@code width} bytes each, encoded from an array on demand, so that a large model is never copied whole. */
    record Encoded(Object origin, int length, int width, Numbers numbers) implements Part {

        @Override
        public ByteBuffer bytes(int from, int count) {
            int first = from / width;
            int end = (from + count + width - 1) / width;
            ByteBuffer whole = ByteBuffer.allocate(width * (end - first)).order(ByteOrder.LITTLE_ENDIAN);
            numbers.put(first, end - first, whole);
            int start = from - width * first;
            return whole.limit(start + count).position(start);
        }
    }

    /** A chunk that is read when its first bytes are sent. */
    static final class Deferred implements Part {

        private final Chunks.Chunk chunk;
        private byte[] bytes;

        Deferred(Chunks.Chunk chunk) {
            this.chunk = chunk;
        }

        @Override
        public int length() {
            return chunk.length();
        }

        @Override
        public ByteBuffer bytes(int from, int count) {
            bytes = bytes == null ? chunk.bytes() : bytes;
            return ByteBuffer.wrap(bytes, from, count);
        }
    }

    /** Some of another part's bytes. */
    record Section(Part of, int offset, int length) implements Part {
        @Override
        public ByteBuffer bytes(int from, int count) {
            return of.bytes(offset + from, count);
        }
    }

    /** The bytes that are encoded, copied and checksummed at a time. They fit in the L2 cache. */
    static final int TOGETHER = 1 << 17;

    private final Part[] parts;
    private final int length;
    private volatile int spared;

    CompositeBuffer(List<Part> parts) {
        this.parts = parts.toArray(Part[]::new);
        int sum = 0;
        for (Part part : parts) {
            sum = Math.addExact(sum, part.length());
        }
        length = sum;
    }

    public static CompositeBuffer of(byte[] bytes) {
        return of(List.of(bytes));
    }

    public static CompositeBuffer of(List<byte[]> parts) {
        return new CompositeBuffer(parts.stream()
                .<Part>map(part -> new Bytes(ByteBuffer.wrap(part)))
                .toList());
    }

    public int length() {
        return length;
    }

    /** All bytes; not to be written to. */
    public byte[] toBytes() {
        return toBytes(0, length);
    }

    /** Bytes {@code from} … {@code to} − 1; not to be written to. */
    public byte[] toBytes(int from, int to) {
        if (parts.length == 1) {
            byte[] only = parts[0].bytes(from, to - from).array();
            if (only.length == to - from) {
                return only;
            }
        }
        byte[] bytes = new byte[to - from];
        int start = 0;
        for (Part part : parts) {
            int end = start + part.length();
            int first = Math.max(from, start);
            int count = Math.min(to, end) - first;
            if (count > 0) {
                part.bytes(first - start, count).get(bytes, first - from, count);
            }
            start = end;
        }
        return bytes;
    }

    /** The parts that are not empty. */
    List<Part> parts() {
        return Arrays.stream(parts).filter(part -> part.length() > 0).toList();
    }

    /** The initial checksum value of a sealed buffer. */
    int begun() {
        return (int) begun(parts[parts.length - 1] instanceof Seal seal ? seal.session : 0)
                .getValue();
    }

    /** Bytes that were not sent over the network, because the previous buffer had them. */
    public int spared() {
        return spared;
    }

    void spares(int bytes) {
        spared = bytes;
    }

    /** The parts, to be read from their beginning. */
    ByteBuffer[] read() {
        ByteBuffer[] read = new ByteBuffer[parts.length];
        Arrays.setAll(read, k -> parts[k].bytes(0, parts[k].length()).order(ByteOrder.LITTLE_ENDIAN));
        return read;
    }

    /** CRC-32C of the session's number and the first {@code count} bytes, so that a frame of another session is refused. */
    int checksum(long session, int count) {
        CRC32C begun = begun(session);
        if (parts.length == 1) {
            begun.update(parts[0].bytes(0, count));
            return (int) begun.getValue();
        }
        int crc = (int) begun.getValue();
        int left = count;
        for (Part part : parts) {
            int here = Math.min(left, part.length());
            crc = Crc.joined(crc, checksum(part, here), here);
            left -= here;
        }
        return crc;
    }

    private static CRC32C begun(long session) {
        CRC32C crc = new CRC32C();
        for (int shift = 0; shift < 64; shift += 8) {
            crc.update((int) (session >>> shift) & 0xFF);
        }
        return crc;
    }

    private static int checksum(Part part, int count) {
        if (part instanceof Received received && count == received.all.length) {
            return received.crc;
        }
        CRC32C crc = new CRC32C();
        for (int from = 0; from < count; from += TOGETHER) {
            crc.update(part.bytes(from, Math.min(TOGETHER, count - from)));
        }
        return (int) crc.getValue();
    }
}
