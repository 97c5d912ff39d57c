package laconic.process;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Averages the buffers that training loops publish, such as batch norm's statistics. Each tensor is the length of its name, the name, a
 * count, and that many float32, all little-endian.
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

    /**
     * For each name the mean over the workers that have it.
     *
     * @param published in the order of workers; null for a worker without buffers
     */
    static byte[] of(List<byte[]> published) {
        Map<String, Sum> sums = new LinkedHashMap<>();
        published.stream().filter(each -> each != null).forEach(each -> add(each, sums));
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
        ByteBuffer in = ByteBuffer.wrap(buffers).order(ByteOrder.LITTLE_ENDIAN);
        while (in.hasRemaining()) {
            int nameLength = in.getInt();
            String name = new String(buffers, in.position(), nameLength, StandardCharsets.ISO_8859_1);
            int count = in.position(in.position() + nameLength).getInt();
            int start = in.position();
            in.position(start + Math.multiplyExact(Float.BYTES, count));
            Sum sum = sums.computeIfAbsent(name, key -> new Sum(count));
            if (sum.numbers.length == count) {
                sum.workers++;
                for (int j = 0; j < count; j++) {
                    sum.numbers[j] += in.getFloat(start + Float.BYTES * j);
                }
            }
        }
    }
}
