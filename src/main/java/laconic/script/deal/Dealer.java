package laconic.script.deal;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Deals ascending {@link Numbers} to the workers' {@link Hand}s. Each number goes to the worker that would get to it first, so all workers
 * are at about the same position, and finish a pass together. {@link Sites} and {@link EqualSteps} are the two other rules.
 *
 * <p>Without failures each number is trained once. The numbers of a lost worker are dealt again, unless they are done. So they are trained
 * at least once, or counted as {@link #missed}.
 *
 * <p>A dealer stores nothing. A new one learns from the notes where the dealing stands.
 */
public final class Dealer {

    /** A worker waits this long for the others to draw the last numbers of a pass. Then they give these numbers back. */
    private static final long PATIENCE_NANOS = 200_000_000;

    /** The last steps of a worker that has left still travel, so it stays an effective worker for this long. */
    private static final long LEFT_NANOS = 10_000_000_000L;

    /** After a stop the workers may resume on both sides of a pass's end. The last numbers of that pass wait so long for theirs. */
    private static final long ARRIVAL_NANOS = 10_000_000_000L;

    private static final int REVOKED_MAX = 1 << 16;

    private final Numbers.Lane lane;
    private final Map<Integer, Seat> seats = new TreeMap<>();

    /** The numbers below {@link #next} that wait for a worker. */
    private final TreeSet<Long> pool = new TreeSet<>();

    /** Those of the pool whose worker was lost or has left, and whether the model lacks them if the run ends now. */
    private final TreeMap<Long, Boolean> orphans = new TreeMap<>();

    /** The numbers that were taken from a lost worker, each with the workers that have trained it. */
    private final TreeMap<Long, Set<Seat>> revoked = new TreeMap<>();

    /** By pass, the number after its last one. */
    private final TreeMap<Long, Long> limits = new TreeMap<>();

    /** The numbers that were in an accident, each with its worker. */
    private final TreeMap<Long, Seat> suspects = new TreeMap<>();

    private final EqualSteps equal = new EqualSteps();

    /** Null for common data. */
    private Sites sites;

    private Outcomes outcomes = new Outcomes();
    private long next;

    /** The highest {@link Hand.Note#ended}. */
    private long ended;

    private boolean hasEnded;
    private boolean areAllReachable;
    private long beganNanos;
    private long repeated;
    private long missed;

    /** Those from before the dealing has returned to a checkpoint. */
    private long missedBefore;

    private double effectiveWorkers;
    private long steppedNanos;

    public Dealer(Numbers.Lane lane) {
        this.lane = lane;
    }

    /** @return null for a note that is older than the last one */
    public Hand.Board answer(int worker, Hand.Note note, long nanos) {
        Seat seat = seats.get(worker);
        if (seat == null || seat.note.process() != note.process()) {
            seat = seat(worker, note, nanos);
        } else if (note.count() <= seat.note.count()) {
            return null;
        } else if (areAllLost()) {
            seat = seat(worker, note, nanos);
        }
        // The others are judged as of this worker's last note. Else a pause of the hub would make them all look silent.
        long heard = seat.heardNanos;
        boolean hasStepped = note.speed() != seat.note.speed();
        seat.hear(note, nanos);
        if (note.stride() != null) {
            return Hand.Board.empty(note.count(), note.ledger(), equal.limits(seat, seats));
        }
        learn(seat, note);
        List<Seat> players = seats.values().stream()
                .filter(each -> each.takesPart() && !each.isSilent(heard))
                .toList();
        if (note.site() != null) {
            dealToSites(seat, nanos);
        } else if (seat.takesPart()) {
            hurryEndOfPass(seat, nanos);
            deal(seat, players, nanos);
        }
        if (hasStepped || note.count() == 0) {
            countEffectiveWorkers(nanos);
        }
        // A site at a meeting draws nothing, and another site may come there only after the end of its pass.
        Stream<Seat> drawing = seats.values().stream().filter(each -> !each.meets());
        long undrawn = lowest(drawing.flatMap(each -> awaited(each, heard)), note.floor());
        long settled = lowest(seats.values().stream().flatMap(each -> each.owned().stream()), 0);
        if (sites != null) { // After a stop, the absent site may be back in time for these numbers.
            settled = Math.min(settled, outcomes.sites().firstAhead(note.floor()));
        }
        List<Long> known =
                List.copyOf(limits.tailMap(Numbers.pass(note.floor())).values());
        suspects.headMap(settled).clear();
        return new Hand.Board(
                note.count(),
                Numbers.packed(seat.held),
                seat.recalled,
                undrawn,
                outcomes.settle(settled),
                known,
                seat.held.stream().filter(suspects::containsKey).toList(),
                outcomes.lastLeftOut(),
                sites == null ? List.of() : sites.absent(),
                sites == null ? null : sites.finished(),
                sites != null && sites.holds(seat));
    }

    /** If no other worker is there, the model may have returned to a checkpoint, or to this worker's replica. The dealing returns with it. */
    private Seat seat(int worker, Hand.Note note, long nanos) {
        onLost(worker);
        if (areAllLost()) {
            seats.clear();
            pool.clear();
            orphans.clear();
            limits.clear();
            next = note.ledger().settled();
            ended = 0;
            sites = null;
            missedBefore = missed;
            outcomes = new Outcomes();
            beganNanos = nanos;
        }
        Seat seat = new Seat(note, nanos);
        seats.put(worker, seat);
        return seat;
    }

    private boolean areAllLost() {
        return seats.values().stream().allMatch(each -> each.isLost && !each.hasModel);
    }

    public void onReachable(boolean areAll) {
        areAllReachable = areAll;
    }

    /** Null for common data. */
    public Turnout turnout() {
        return sites == null ? null : sites.turnout(outcomes.all().sites());
    }

    /** As {@link EqualSteps#awaited}. */
    public int awaited() {
        return equal.awaited;
    }

    /** The workers that are busy or silent, while another worker waits for a number, waits at a meeting, or has finished. */
    public List<Integer> laggards(long nanos) {
        if (seats.values().stream().noneMatch(each -> each.isIdle(nanos))) {
            return List.of();
        }
        return seats.keySet().stream()
                .filter(worker ->
                        seats.get(worker).takesPart() && !seats.get(worker).isIdle(nanos))
                .toList();
    }

    /** The sites that have not come to their loops yet, and for which the dealing still waits. */
    public List<Integer> expectedSites() {
        return sites == null ? List.of() : sites.expected();
    }

    /** The worker cannot be reached. */
    public void onLost(int worker) {
        lose(worker, false);
    }

    /** The worker's script starts again, and the others do not wait for it. */
    public void onScriptLost(int worker) {
        lose(worker, true);
    }

    private void lose(int worker, boolean hasModel) {
        Seat seat = seats.get(worker);
        if (seat != null) {
            seat.isLost = true;
            seat.hasModel = hasModel;
            revoke(seat, Long.MAX_VALUE);
        }
    }

    /** The scripts have ended the run. A worker that has returned just before cannot train its numbers any more. */
    public void onEnd() {
        for (Seat seat : seats.values().stream().filter(Seat::takesPart).toList()) {
            revoke(seat, Long.MAX_VALUE);
        }
        pool.subSet(Numbers.first(ended), ended).forEach(number -> orphans.put(number, true));
        hasEnded = true;
    }

    private void revoke(Seat seat, long end) {
        for (TreeSet<Long> owned : seat.owned()) {
            Collection<Long> numbers = owned.headSet(end);
            numbers.forEach(number -> orphans.put(number, owned == seat.received));
            numbers.forEach(number -> revoked.computeIfAbsent(number, absent -> new HashSet<>())
                    .addAll(owned == seat.received ? List.of(seat) : List.of()));
            pool.addAll(numbers);
            numbers.clear();
        }
        while (revoked.size() > REVOKED_MAX) {
            revoked.pollFirstEntry();
        }
    }

    private void learn(Seat seat, Hand.Note note) {
        pool.headSet(note.ledger().settled()).clear();
        next = Math.max(next, note.ledger().settled());
        ended = Math.max(ended, note.ended());
        if (note.waits() && next < note.floor()) {
            skipTo(note.floor());
        }
        for (long number : Numbers.unpacked(note.returned())) {
            boolean wasReceived = seat.received.contains(number);
            if (seat.remove(number) && pool.add(number) && (wasReceived || note.hasLeft() && number >= note.floor())) {
                orphans.put(number, wasReceived && number < note.floor());
            }
        }
        Numbers.unpacked(note.drawn()).forEach(number -> claim(seat, number, seat.drawn));
        Numbers.unpacked(note.received()).forEach(number -> claim(seat, number, seat.received));
        Numbers.unpacked(note.done()).forEach(number -> claim(seat, number, new TreeSet<>()));
        Numbers.unpacked(note.leftOut()).forEach(number -> claim(seat, number, new TreeSet<>()));
        Numbers.unpacked(note.suspects()).forEach(number -> suspects.put(number, seat));
        outcomes.learn(note);
        if (note.limit() != Hand.NO_LIMIT && lane == Numbers.Lane.BATCHES) {
            // The others may not know that a stream ends sooner.
            limits.merge(Numbers.pass(note.limit()), note.limit(), Math::min);
        }
        long needed = seats.values().stream()
                .filter(Seat::takesPart)
                .mapToLong(each -> each.note.floor())
                .reduce(note.ledger().settled(), Math::min);
        limits.headMap(Numbers.pass(needed)).clear();
        pool.removeIf(this::isBeyondItsPass);
        seats.values().forEach(each -> each.held.removeIf(this::isBeyondItsPass));
        next = isBeyondItsPass(next) ? Numbers.nextPass(next) : next;
        orphans.keySet().retainAll(pool);
        pool.subSet(Numbers.first(ended), ended).forEach(number -> orphans.put(number, true));
    }

    /** A script waits in a later pass. It has left the present one by break, or the run continues from a checkpoint of that moment. */
    private void skipTo(long floor) {
        while (next < ended && Numbers.pass(next) == Numbers.pass(ended)) {
            pool.add(next++);
        }
        if (lane == Numbers.Lane.BATCHES && Numbers.pass(next) < Numbers.pass(floor)) {
            limits.merge(Numbers.pass(next), next, Math::min);
        }
        next = floor;
    }

    /** A worker gets back the numbers that nobody else has yet. It also has numbers that an earlier dealer has dealt. */
    private void claim(Seat seat, long number, TreeSet<Long> now) {
        while (next <= number && Numbers.pass(next) == Numbers.pass(number)) {
            pool.add(next++);
        }
        if (seat.remove(number) || pool.remove(number)) {
            now.add(number);
        }
        Set<Seat> trainers = revoked.get(number);
        if (now != seat.drawn && trainers != null && trainers.add(seat) && trainers.size() > 1) {
            repeated++;
        }
    }

    private boolean isBeyondItsPass(long number) {
        return number >= limits.getOrDefault(Numbers.pass(number), Long.MAX_VALUE);
    }

    /** A worker that waits at the end of a pass gets the numbers that the others have not drawn. */
    private void hurryEndOfPass(Seat asker, long nanos) {
        long end = asker.end();
        if (next < end || asker.note.floor() >= end || !asker.starves() || nanos - asker.sinceNanos < PATIENCE_NANOS) {
            return;
        }
        for (Seat other : seats.values()) {
            if (other != asker) {
                // A script that has missed a whole pass has stalled. Its numbers would hold up each further pass.
                boolean isStalled = Numbers.pass(other.note.floor()) < Numbers.pass(asker.note.floor());
                other.recall(isStalled ? Long.MAX_VALUE : end);
            }
        }
    }

    /**
     * The numbers that keep the workers in their pass. A pass cannot be entered again. So all numbers of a silent worker count, until that
     * worker answers or is lost.
     */
    private Stream<TreeSet<Long>> awaited(Seat seat, long nanos) {
        return seat.note.site() == null && seat.isSilent(nanos) ? seat.owned().stream() : Stream.of(seat.held);
    }

    private void deal(Seat asker, List<Seat> players, long nanos) {
        double fastest = players.stream()
                .mapToDouble(each -> each.note.speed())
                .filter(speed -> speed > 0)
                .max()
                .orElse(1);
        for (long number : List.copyOf(pool)) {
            if (give(number, players, fastest)) {
                pool.remove(number);
                orphans.remove(number);
            } else if (nanos - beganNanos >= ARRIVAL_NANOS
                    && seats.values().stream().noneMatch(each -> each.takesPart() && each.note.floor() <= number)) {
                pool.remove(number);
                missed += orphans.remove(number) == null ? 0 : 1;
            }
        }
        while (asker.held.size() < asker.wanted() && next >= asker.lowest() && give(next, players, fastest)) {
            next = isBeyondItsPass(next + 1) ? Numbers.nextPass(next) : next + 1;
        }
    }

    private void dealToSites(Seat asker, long nanos) {
        sites = sites == null
                ? new Sites(asker.note.site().shares(), outcomes.sites(), revoked::containsKey, nanos)
                : sites;
        sites.hear(asker, areAllReachable, nanos);
        pool.removeIf(number -> sites.give(number, asker, false));
        orphans.keySet().retainAll(pool);
        if (asker.takesPart()) {
            while (next >= asker.note.floor() && sites.give(next, asker, true)) {
                next = isBeyondItsPass(next + 1) ? Numbers.nextPass(next) : next + 1;
            }
        }
    }

    /** Returns whether a worker can take the number. One whose speed is not known yet counts as the fastest. A suspect goes to another worker. */
    private boolean give(long number, List<Seat> players, double fastest) {
        Seat first = players.stream()
                .filter(each -> each.lowest() <= number)
                .filter(each -> each.held.size() < Seat.HAND_MAX || each.starves() && number < each.end())
                .min(Comparator.comparing((Seat each) -> each == suspects.get(number))
                        .thenComparingDouble(each -> each.starves() && number < each.end()
                                ? 0
                                : (each.before(number) + 0.5) / (each.note.speed() > 0 ? each.note.speed() : fastest)))
                .orElse(null);
        if (first != null) {
            first.held.add(number);
        }
        return first != null;
    }

    /** The lowest number from {@code from} on that is in one of the sets, in the pool, or not dealt yet. */
    private long lowest(Stream<TreeSet<Long>> sets, long from) {
        return Stream.concat(sets, Stream.of(pool))
                .map(each -> each.ceiling(from))
                .filter(Objects::nonNull)
                .reduce(next, Math::min);
    }

    private void countEffectiveWorkers(long nanos) {
        steppedNanos = nanos;
        List<Seat> present = seats.values().stream()
                .filter(each -> each.takesPart() || !each.isLost && nanos - each.sinceNanos < LEFT_NANOS)
                .toList();
        DoubleSummaryStatistics speeds =
                present.stream().mapToDouble(each -> each.note.speed()).summaryStatistics();
        effectiveWorkers = speeds.getMax() > 0 ? speeds.getSum() / speeds.getMax() : present.size();
    }

    /** All workers' steps in a second, divided by those of the fastest. It stays as it is while nobody takes a step; 0 at first. */
    public double effectiveWorkers() {
        return sites == null ? effectiveWorkers : sites.effectiveWorkers();
    }

    /** When {@link #effectiveWorkers} was last counted. */
    public long steppedNanos() {
        return steppedNanos;
    }

    /** How many numbers are known to be trained twice. A killed worker may have begun some more after its last note. */
    public long repeated() {
        return repeated;
    }

    /** How many numbers the model lacks at the end, also from before a stop. This leaves out those of {@link #leftOut}. */
    public long lost() {
        return Math.max(outcomes.lost(), missed() - missedBefore);
    }

    /** As {@link Ledger#leftOut}, of all numbers. */
    public long leftOut() {
        return outcomes.leftOut();
    }

    /** How many numbers of lost workers came back when all workers had left their pass. */
    public long missed() {
        boolean isOver = seats.values().stream().noneMatch(Seat::takesPart)
                && seats.values().stream().anyMatch(each -> !each.isLost);
        return missed + (isOver || hasEnded ? Collections.frequency(orphans.values(), true) : 0);
    }
}
