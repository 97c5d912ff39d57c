package laconic.script.deal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps the sites' part of the {@link Ledger}. The dealer skips numbers ahead of the scripts, which may leave the pass before them. So a
 * skipped number counts only when a script has got beyond it.
 */
final class SiteCounts {

    /** The model learns a forgotten site again within so many steps of the largest site. */
    private static final int RELEARNING_STEPS = 40;

    private final Shares shares;

    // What the ledger does not have yet.
    private final TreeSet<Long> skipped = new TreeSet<>();
    private final long[] absentNanos;

    /** By pass, the number after the highest one that a script has got to. */
    private final TreeMap<Long, Long> reached = new TreeMap<>();

    SiteCounts(Shares shares) {
        this.shares = shares;
        absentNanos = new long[shares.counts().size()];
    }

    void learn(Hand.Note note) {
        reach(note.ended());
        Numbers.unpacked(note.received()).forEach(number -> reach(number + 1));
        Numbers.unpacked(note.done()).forEach(number -> reach(number + 1));
    }

    private void reach(long end) {
        reached.merge(Numbers.pass(end), end, Math::max);
    }

    private boolean isReached(long number) {
        return number < reached.getOrDefault(Numbers.pass(number), 0L);
    }

    /** The lowest skipped number from this one on that no script has got beyond; else {@link Long#MAX_VALUE}. */
    long firstAhead(long from) {
        return skipped.tailSet(from).stream()
                .filter(number -> !isReached(number))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    void onSkipped(long number) {
        skipped.add(number);
    }

    void onAbsent(int site, long nanos) {
        absentNanos[site] += nanos;
    }

    /** @param outcomes of the numbers below {@code end} that the counts lack: true for done, and false for left out */
    List<Ledger.Site> added(List<Ledger.Site> counts, SortedMap<Long, Boolean> outcomes, long end) {
        List<Ledger.Site> sums = new ArrayList<>();
        for (int site = 0; site < absentNanos.length; site++) {
            Ledger.Site count = site < counts.size() ? counts.get(site) : Ledger.Site.NONE; // A new site has none.
            sums.add(count.afterAbsence(absentNanos[site]));
        }
        TreeSet<Long> numbers = new TreeSet<>(outcomes.keySet());
        skipped.headSet(end).stream().filter(this::isReached).forEach(numbers::add);
        double largest = Collections.max(shares.counts());
        for (long number : numbers) {
            int site = shares.owner(number);
            if (!outcomes.containsKey(number)) {
                long owedMax =
                        (long) Math.ceil(RELEARNING_STEPS * shares.counts().get(site) / largest);
                sums.set(site, sums.get(site).afterSkip(owedMax));
            } else if (outcomes.get(number)) {
                sums.set(site, sums.get(site).afterStep());
            }
        }
        return sums;
    }

    /** The ledger now has what {@link #added} has returned for this end. */
    void onSettled(long end) {
        long oldest = Numbers.pass(end) - 2;
        skipped.headSet(end).removeIf(number -> isReached(number) || Numbers.pass(number) < oldest);
        reached.headMap(oldest).clear();
        Arrays.fill(absentNanos, 0);
    }
}
