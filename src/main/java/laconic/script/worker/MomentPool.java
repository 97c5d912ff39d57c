package laconic.script.worker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import laconic.script.message.LoopRequest.CommonMoments;

/**
 * Keeps each site's newest second moments of Adam, and gives their weighted mean. So no site waits for another one.
 *
 * <p>A byte b stands for 2^(b / 2) times a constant, and 0 for zero. {@code common_moments.py} writes and reads the bytes.
 */
final class MomentPool {

    private static final double[] VALUES = IntStream.range(0, 256)
            .mapToDouble(code -> code == 0 ? 0 : StrictMath.pow(2, code / 2.0))
            .toArray();

    private record Weighted(long weight, byte[] codes) {}

    /** By site and round. */
    private final Map<Integer, TreeMap<Long, byte[]>> posts = new HashMap<>();

    /** Other sites' posts of the same round do not count yet, so that the order of arrival does not matter. */
    synchronized byte[] exchange(CommonMoments request, byte[] codes) {
        TreeMap<Long, byte[]> own = posts.computeIfAbsent(request.site(), site -> new TreeMap<>());
        own.tailMap(request.round()).clear(); // The run has returned to a checkpoint.
        own.put(request.round(), codes);
        if (own.size() > 2) {
            own.pollFirstEntry();
        }
        List<Weighted> counted = new ArrayList<>();
        for (int site = 0; site < request.weights().size(); site++) {
            Map.Entry<Long, byte[]> post = site == request.site()
                    ? own.lastEntry()
                    : posts.getOrDefault(site, new TreeMap<>()).lowerEntry(request.round());
            if (post != null && post.getValue().length == codes.length) {
                counted.add(new Weighted(request.weights().get(site), post.getValue()));
            }
        }
        double total = counted.stream().mapToLong(Weighted::weight).sum();
        byte[] mean = new byte[codes.length];
        for (int i = 0; i < mean.length; i++) {
            double sum = 0;
            for (Weighted each : counted) {
                sum += each.weight * VALUES[each.codes[i] & 0xff];
            }
            mean[i] = code(sum / total);
        }
        return mean;
    }

    /** The nearest integer to 2 log₂(value). */
    private static byte code(double value) {
        return (byte) Math.max(0, Math.getExponent(value * value * VALUES[1]));
    }
}
