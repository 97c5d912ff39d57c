package laconic.script.deal;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * The {@link Dealer}'s rule for sites with data of their own. A number can go only to its site. The dealing waits while that site's hand is
 * full, so no site leads by more than a hand. It skips the numbers of an absent site.
 */
final class Sites {

    /** A new dealer waits so long for a site that it has not heard of. */
    private static final long ARRIVAL_NANOS = 60_000_000_000L;

    /** The same, while all machines can be reached. One of them may be fetching a large model. */
    private static final long FETCH_NANOS = 30 * ARRIVAL_NANOS;

    private static final long HOLD_NANOS = 1_000_000_000;

    private final Shares shares;
    private final SiteCounts counts;
    private final LongPredicate isRevoked;
    private final long beganNanos;

    /** By site, its newest seat. */
    private final Map<Integer, Seat> seats = new TreeMap<>();

    /** For each site that has been absent or has restarted, and has had no batch since: until when its absence is counted. */
    private final Map<Integer, Long> away = new TreeMap<>();

    private long nanos;

    private boolean isArrivalOver;

    /** @param isRevoked whether a number was taken from a lost process */
    Sites(Shares shares, SiteCounts counts, LongPredicate isRevoked, long nanos) {
        this.counts = counts;
        this.isRevoked = isRevoked;
        this.shares = shares;
        beganNanos = nanos;
    }

    void hear(Seat seat, boolean areAllReachable, long now) {
        countAbsence(seat, now);
        isArrivalOver |= now - beganNanos >= (areAllReachable ? FETCH_NANOS : ARRIVAL_NANOS);
        seats.put(seat.note.site().shares().site(), seat);
        nanos = now;
    }

    /** An absence lasts from a site's last note to its next batch. The dealer notices the loss later, or only by a new script. */
    private void countAbsence(Seat seat, long now) {
        int heard = seat.note.site().shares().site();
        all().filter(site -> isAbsent(site) || site == heard && seats.getOrDefault(site, seat) != seat)
                .forEach(site -> away.putIfAbsent(site, seats.containsKey(site) ? seats.get(site).heardNanos : nanos));
        away.forEach((site, since) -> counts.onAbsent(site, now - since));
        away.replaceAll((site, since) -> now);
        boolean hasBatch = !seat.note.received().isEmpty() || !seat.note.done().isEmpty();
        if (seat.takesPart() && hasBatch || seat.note.site().hasFinished()) {
            away.remove(heard);
        }
    }

    /**
     * Gives a number to its site, or skips it. Returns false if the dealing must wait.
     *
     * @param isNew false for a number that has come back
     */
    boolean give(long number, Seat asker, boolean isNew) {
        int owner = shares.owner(number);
        Seat seat = seats.get(owner);
        if (seat == null || !seat.takesPart() || number < seat.note.floor()) {
            if (isAbsent(owner) || seat != null && isRevoked.test(number)) {
                counts.onSkipped(number);
            }
            return seat != null || isAbsent(owner);
        }
        // A site that waits at a meeting draws nothing until the others have come there, too.
        boolean isAwaited = seat.meets() && asker.starves() && number < asker.end();
        if (isNew && !isAwaited && seat.held.size() >= Math.max(2, seat.wanted())) {
            return false;
        }
        seat.held.add(number);
        return true;
    }

    /** Whether a site that comes from a meeting waits for the others. One of them may stop early, and the model would soon forget it. */
    boolean holds(Seat asker) {
        return nanos - asker.sinceNanos < HOLD_NANOS
                && seats.values().stream().anyMatch(each -> each.takesPart() && (each.meets() || each.note.pauses()));
    }

    private boolean isAbsent(int site) {
        Seat seat = seats.get(site);
        return seat == null
                ? isArrivalOver
                : !seat.takesPart() && !seat.note.site().hasFinished();
    }

    List<Integer> absent() {
        return all().filter(this::isAbsent).boxed().toList();
    }

    /** As {@link Dealer#expectedSites}. */
    List<Integer> expected() {
        return all().filter(site -> !seats.containsKey(site) && !isAbsent(site))
                .boxed()
                .toList();
    }

    Turnout turnout(List<Ledger.Site> now) {
        boolean isOver = finished() != null && seats.values().stream().noneMatch(Seat::takesPart);
        // The last meeting brings the steps that still travel into the model.
        IntUnaryOperator coming = site ->
                isOver && seats.containsKey(site) ? seats.get(site).received.size() : 0;
        List<Integer> lacking = all().filter(site -> now.get(site).owed() > coming.applyAsInt(site))
                .boxed()
                .toList();
        return new Turnout(now, absent(), lacking, isOver);
    }

    /** The first site that has finished; null for none. */
    Hand.Site finished() {
        return seats.values().stream()
                .map(each -> each.note.site())
                .filter(Hand.Site::hasFinished)
                .findFirst()
                .orElse(null);
    }

    /** As {@link Dealer#effectiveWorkers}. The shares set the speeds. */
    double effectiveWorkers() {
        LongSummaryStatistics present = all().filter(site -> !isAbsent(site))
                .mapToLong(shares.counts()::get)
                .summaryStatistics();
        return Math.max(1, (double) present.getSum() / present.getMax());
    }

    private IntStream all() {
        return IntStream.range(0, shares.counts().size());
    }
}
