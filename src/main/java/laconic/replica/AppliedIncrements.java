package laconic.replica;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.Ring;

/** The increments that a worker's replica has applied lately. A server on the same node replays them to a machine that returns. */
public final class AppliedIncrements {

    /** The increment that was applied to {@code version}. */
    private record Kept(long version, long round, int length, Ring.Entry entry) {}

    private static final byte[] EMPTY = {};

    private final Ring ring;

    /** Leaves out the empty increments, which are most of them. */
    private final ArrayDeque<Kept> kept = new ArrayDeque<>();

    private long oldest;
    private long newest;
    private long newestRound;

    AppliedIncrements(Ring ring) {
        this.ring = ring;
    }

    void add(long version, Increment increment) {
        if (version != newest) {
            clear();
            oldest = version;
        }
        newest = version + 1;
        newestRound = increment.round();
        if (increment.bits() > 0) {
            kept.add(new Kept(version, increment.round(), increment.bytes().length, ring.put(increment.bytes())));
        }
        while (!kept.isEmpty() && !kept.element().entry.isKept()) {
            oldest = kept.remove().version + 1;
        }
    }

    void clear() {
        kept.clear();
        oldest = newest;
    }

    private List<Kept> within(long from, long to) {
        return kept.stream()
                .filter(each -> each.version >= from && each.version < to)
                .toList();
    }

    /** The size of the increments that lead from one version to another; −1 if one of them is missing. */
    long bits(long from, long to) {
        List<Kept> all = within(from, to);
        boolean isWhole = from >= oldest && to <= newest && all.stream().allMatch(each -> each.entry.isKept());
        return isWhole ? Byte.SIZE * all.stream().mapToLong(Kept::length).sum() : -1;
    }

    /** Those increments, of which none may be missing. */
    List<Increment> between(long from, long to) {
        Increment[] increments = new Increment[(int) (to - from)];
        Arrays.setAll(increments, k -> new Increment(Math.max(0, newestRound + 1 - newest + from + k), EMPTY));
        within(from, to)
                .forEach(each ->
                        increments[(int) (each.version - from)] = new Increment(each.round, each.entry.bytes()));
        return List.of(increments);
    }
}
