package laconic.script.worker;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Combines the workers' model buffers, such as batch norm statistics. A tensor is encoded as its name's length, the name, a count, and that
 * many float32, all little-endian. The name's prefix gives the rule:
 *
 * <ul>
 *   <li>none: the mean;
 *   <li>{@code =~}: the mean of float64 values, each in four pieces of 16 bits;
 *   <li>{@code =}: the first worker's numbers;
 *   <li>{@code ?}: no numbers. The entry marks that the request of this name needs tensors that a worker has left out.
 * </ul>
 */
public final class BufferMean {

    private static final String FLOAT64 = "=~";
    private static final int PIECES = Double.SIZE / Short.SIZE;

    private static final class Sum {
        private final boolean wide;
        private final double[] numbers;
        private int workers;

        Sum(String name, int count) {
            wide = name.startsWith(FLOAT64);
            numbers = new double[wide ? count / PIECES : count];
        }

        int count() {
            return wide ? PIECES * numbers.length : numbers.length;
        }

        void add(ByteBuffer in) {
            workers++;
            for (int j = 0; j < numbers.length; j++) {
                long bits = 0;
                for (int piece = 0; wide && piece < PIECES; piece++) {
                    bits |= (long) in.getFloat() << Short.SIZE * piece;
                }
                numbers[j] += wide ? Double.longBitsToDouble(bits) : in.getFloat();
            }
        }

        void writeMean(ByteBuffer out) {
            for (double number : numbers) {
                long bits = Double.doubleToLongBits(number / workers);
                for (int piece = 0; piece < (wide ? PIECES : 1); piece++) {
                    out.putFloat(wide ? bits >>> Short.SIZE * piece & 0xffff : (float) (number / workers));
                }
            }
        }
    }

    /** A tensor's name, and its numbers. */
    private record Entry(String name, ByteBuffer numbers) {}

    private BufferMean() {}

    /** Prefixes a worker's buffers with the number of rounds after which it published them. */
    public static byte[] withRound(long round, byte[] buffers) {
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
                .mapToInt(each -> 2 * Integer.BYTES
                        + each.getKey().length()
                        + Float.BYTES * each.getValue().count())
                .reduce(0, Math::addExact);
        ByteBuffer mean = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        sums.forEach((name, sum) -> {
            mean.putInt(name.length()).put(name.getBytes(StandardCharsets.ISO_8859_1));
            sum.writeMean(mean.putInt(sum.count()));
        });
        return mean.array();
    }

    /** Whether a result of {@link #of} lacks tensors that a request needs. */
    public static boolean lacksTensorsFor(String request, byte[] mean) {
        return mean != null && entries(mean, 0).stream().anyMatch(each -> each.name.equals("?" + request));
    }

    private static void add(byte[] buffers, Map<String, Sum> sums) {
        for (Entry entry : entries(buffers, Long.BYTES)) {
            int count = entry.numbers.remaining() / Float.BYTES;
            Sum sum = sums.computeIfAbsent(entry.name, name -> new Sum(name, count));
            if (sum.count() == count && (sum.workers == 0 || sum.wide || !entry.name.startsWith("="))) {
                sum.add(entry.numbers);
            }
        }
    }

    private static List<Entry> entries(byte[] buffers, int from) {
        List<Entry> entries = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(buffers).order(ByteOrder.LITTLE_ENDIAN).position(from);
        while (in.hasRemaining()) {
            int nameLength = in.getInt();
            String name = new String(buffers, in.position(), nameLength, StandardCharsets.ISO_8859_1);
            int length = Math.multiplyExact(
                    Float.BYTES, in.position(in.position() + nameLength).getInt());
            entries.add(new Entry(name, in.slice(in.position(), length).order(ByteOrder.LITTLE_ENDIAN)));
            in.position(in.position() + length);
        }
        return entries;
    }
}
