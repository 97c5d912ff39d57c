package laconic.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The first chunk of a {@link LargeModel}. Its bytes are a stored format.
 *
 * @param id names the model within the process that has its files open
 * @param lengths of the files, in bytes
 */
record Manifest(UUID id, List<Long> lengths) {

    /** No safetensors file begins so: its header would be longer than any disk. */
    private static final byte[] MAGIC = "laconic shards 1".getBytes(StandardCharsets.US_ASCII);

    /** Empty for any other chunk. */
    static Optional<Manifest> in(byte[] chunk) {
        int fixed = MAGIC.length + 2 * Long.BYTES;
        if (chunk.length <= fixed || !Arrays.equals(chunk, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.wrap(chunk).position(MAGIC.length);
        UUID id = new UUID(bytes.getLong(), bytes.getLong());
        int files = bytes.remaining() / Long.BYTES;
        return Optional.of(
                new Manifest(id, Stream.generate(bytes::getLong).limit(files).toList()));
    }

    byte[] bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(MAGIC.length + (2 + lengths.size()) * Long.BYTES)
                .put(MAGIC)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits());
        lengths.forEach(bytes::putLong);
        return bytes.array();
    }
}
