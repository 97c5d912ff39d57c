package laconic.node.slice;

import java.math.BigInteger;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Says how wide each slice is, and at which worker its first server runs.
 *
 * @param hosts the first worker of each slice, ascending
 * @param shares a positive number for each slice, to which its width is proportional
 * @param hostsOnly whether the other workers serve a slice only if no host can
 * @param parts the consecutive slices of each host. A host answers one of them while the next one arrives
 */
public record SliceLayout(List<Integer> hosts, List<Long> shares, boolean hostsOnly, int parts) {

    /** Slices of nearly equal width. Members host consecutive workers, so the servers are spread evenly. */
    public static SliceLayout equal(int slices, int workers) {
        List<Integer> hosts = IntStream.range(0, slices)
                .mapToObj(s -> (int) ((long) s * workers / slices))
                .toList();
        return new SliceLayout(hosts, Collections.nCopies(slices, 1L), false, 1);
    }

    /** One slice for each worker with a positive share. */
    public static SliceLayout of(List<Long> sharesOfWorkers) {
        List<Integer> hosts = IntStream.range(0, sharesOfWorkers.size())
                .filter(worker -> sharesOfWorkers.get(worker) > 0)
                .boxed()
                .toList();
        return new SliceLayout(hosts, hosts.stream().map(sharesOfWorkers::get).toList(), true, 1);
    }

    /** A copy in which each slice is cut into this many. */
    public SliceLayout inParts(int count) {
        return new SliceLayout(repeated(hosts, count), repeated(shares, count), hostsOnly, parts * count);
    }

    private static <T> List<T> repeated(List<T> values, int count) {
        return values.stream()
                .flatMap(each -> Collections.nCopies(count, each).stream())
                .toList();
    }

    public int count() {
        return hosts.size();
    }

    /**
     * Slice s has the coordinates from bounds[s] to bounds[s + 1], exclusive, and at least one.
     *
     * @param dimension at least the number of slices
     */
    public long[] bounds(long dimension) {
        BigInteger total = shares.stream().map(BigInteger::valueOf).reduce(BigInteger.ZERO, BigInteger::add);
        BigInteger before = BigInteger.ZERO;
        long[] bounds = new long[count() + 1];
        for (int s = 1; s <= count(); s++) {
            before = before.add(BigInteger.valueOf(shares.get(s - 1)));
            long proportional =
                    before.multiply(BigInteger.valueOf(dimension)).divide(total).longValue();
            bounds[s] = Math.min(Math.max(proportional, bounds[s - 1] + 1), dimension - (count() - s));
        }
        return bounds;
    }

    /** The most coordinates that one host serves at the start. */
    public long widest(long dimension) {
        long[] bounds = bounds(dimension);
        return IntStream.iterate(0, s -> s < count(), s -> s + parts)
                .mapToLong(s -> bounds[s + parts] - bounds[s])
                .max()
                .orElseThrow();
    }

    /** The lowest slice whose first server is at this worker; -1 for none. */
    int at(int worker) {
        int found = Collections.binarySearch(hosts, worker);
        return found < 0 ? -1 : found - found % parts;
    }

    /** The number by which users know a slice: all parts of a host's share have the same. */
    int shareOf(int slice) {
        return slice / parts;
    }

    /** The order in which a worker sends: every host's first part, then every host's second. Its own come last, as they need no link. */
    int[] sendingOrder(int worker) {
        int next = at(worker) < 0 ? 0 : at(worker) + parts;
        return IntStream.range(0, count())
                .map(s -> (next + s) % count())
                .boxed()
                .sorted(Comparator.comparingInt(s -> hosts.get(s) == worker ? parts : s % parts))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** Whether a worker is meant to serve slices. Without shares all are. */
    boolean hasShare(int worker) {
        return !hostsOnly || at(worker) >= 0;
    }
}
