package laconic.compress.coding;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A long byte sequence in consecutive chunks, such as a checkpoint or a model file. It may be longer than an array, and need not be in
 * memory.
 */
public record Chunks(List<Chunk> all) {

    /** @param source makes or reads the bytes each time they are needed; nobody writes to them */
    public record Chunk(int length, Supplier<byte[]> source) {

        public static Chunk of(byte[] bytes) {
            return new Chunk(bytes.length, () -> bytes);
        }

        /** @throws java.io.UncheckedIOException if the chunk is in a file that cannot be read */
        public byte[] bytes() {
            return source.get();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Chunk that && length == that.length && Arrays.equals(bytes(), that.bytes());
        }

        @Override
        public int hashCode() {
            return length;
        }
    }

    /** The source of a chunk in a file that stays open until {@code close} runs. */
    public record InFile(Chunk chunk, Runnable close) implements Supplier<byte[]> {

        @Override
        public byte[] get() {
            return chunk.bytes();
        }
    }

    /** Collects chunks as they arrive. A host with a disk stores them there. */
    public interface Spool {

        void append(byte[] chunk);

        /** Whether the spool has all bytes without any further chunk. It may have found them in its own process. */
        default boolean isComplete() {
            return false;
        }

        Chunks chunks();
    }

    public static Spool inMemory() {
        List<byte[]> arrays = new ArrayList<>();
        return new Spool() {
            @Override
            public void append(byte[] chunk) {
                arrays.add(chunk);
            }

            @Override
            public Chunks chunks() {
                return of(arrays);
            }
        };
    }

    public static Chunks of(List<byte[]> arrays) {
        return new Chunks(arrays.stream().map(Chunk::of).toList());
    }

    /** Copies of these bytes, in chunks of at most this size. */
    public static Chunks cut(byte[] bytes, int size) {
        return of(IntStream.range(0, Math.ceilDiv(bytes.length, size))
                .mapToObj(k -> Arrays.copyOfRange(bytes, k * size, (int) Math.min(bytes.length, (k + 1L) * size)))
                .toList());
    }

    public long length() {
        return all.stream().mapToLong(Chunk::length).sum();
    }

    /** A view that gets each chunk's bytes when it is asked for them. */
    public List<byte[]> arrays() {
        return new AbstractList<>() {
            @Override
            public byte[] get(int index) {
                return all.get(index).bytes();
            }

            @Override
            public int size() {
                return all.size();
            }
        };
    }

    /** All bytes in one array; not to be written to. */
    public byte[] toBytes() {
        if (all.size() == 1) {
            return all.get(0).bytes();
        }
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length()));
        all.forEach(chunk -> bytes.put(chunk.bytes(), 0, chunk.length));
        return bytes.array();
    }
}
