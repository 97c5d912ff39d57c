package laconic.process;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Averages the workers' model buffers, such as batch norm statistics. A tensor is encoded as its name's length, the name, a count, and that
 * many float32, all little-endian. A name that begins with {@code =} marks integers, which are taken from the first worker.
 */
final class BufferMean {

    private static final class Sum {
        private final double[] numbers;
        private int workers;

        Sum(int count) {
            numbers = new double[count];
        }
    }

    private BufferMean() {}

    /** Prefixes a worker's buffers with the number of rounds after which it published them. */
    static byte[] withRound(long round, byte[] buffers) {
        return ByteBuffer.allocate(Long.BYTES + buffers.length)
                .putLong(round)
                .put(buffers)
                .array();
    }

    private static long round(byte[] withRound) {
        return ByteBuffer.wrap(withRound).getLong();
    }

    /**
     * For each name, the mean over the workers that have it. Only buffers of the newest round count: a worker that has left or died would
     * pull the others back to its last values.
     *
     * @param published results of {@link #withRound}, in worker order; null for a worker without buffers
     */
    static byte[] of(List<byte[]> published) {
        Map<String, Sum> sums = new LinkedHashMap<>();
        List<byte[]> present = published.stream().filter(Objects::nonNull).toList();
        long newest = present.stream().mapToLong(BufferMean::round).max().orElse(0);
        present.stream().filter(each -> round(each) == newest).forEach(each -> add(each, sums));
        int length = sums.entrySet().stream()
                .mapToInt(each ->
                        2 * Integer.BYTES + each.getKey().length() + Float.BYTES * each.getValue().numbers.length)
                .reduce(0, Math::addExact);
        ByteBuffer mean = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        sums.forEach((name, sum) -> {
            mean.putInt(name.length()).put(name.getBytes(StandardCharsets.ISO_8859_1));
            mean.putInt(sum.numbers.length);
            for (double number : sum.numbers) {
                mean.putFloat((float) (number / sum.workers));
            }
        });
        return mean.array();
    }

    private static void add(byte[] buffers, Map<String, Sum> sums) {
        ByteBuffer in = ByteBuffer.wrap(buffers).order(ByteOrder.LITTLE_ENDIAN).position(Long.BYTES);
        while (in.hasRemaining()) {
            int nameLength = in.getInt();
            String name = new String(buffers, in.position(), nameLength, StandardCharsets.ISO_8859_1);
            int count = in.position(in.position() + nameLength).getInt();
            int start = in.position();
            in.position(start + Math.multiplyExact(Float.BYTES, count));
            Sum sum = sums.computeIfAbsent(name, key -> new Sum(count));
            if (sum.numbers.length == count && (sum.workers == 0 || !name.startsWith("="))) {
                sum.workers++;
                for (int j = 0; j < count; j++) {
                    sum.numbers[j] += in.getFloat(start + Float.BYTES * j);
                }
            }
        }
    }
}
