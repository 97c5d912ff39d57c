package laconic.script.deal;

import java.util.List;
import java.util.TreeSet;

/** What the {@link Dealer} knows of one worker's {@link Hand}. */
final class Seat {

    private static final long SILENT_NANOS = 1_000_000_000;
    private static final double HAND_NANOS = 1e9;
    static final int HAND_MAX = 1024;

    /** The longest gap between two notes is forgotten by this factor with each note. */
    private static final double GAP_DECAY = 0.98;

    /** A hand lasts for this many of the longest gaps, and a worker is silent after as many. */
    private static final double GAPS = 2.5;

    final TreeSet<Long> held = new TreeSet<>();
    final TreeSet<Long> drawn = new TreeSet<>();
    final TreeSet<Long> received = new TreeSet<>();

    Hand.Note note;
    long heardNanos;

    /** Since when the script waits for a number, or has left. */
    long sinceNanos;

    boolean isLost;

    /** Whether only the script is lost, so that the worker still has the model. */
    boolean hasModel;

    /** The worker gets no number below this one, unless it waits: it has been too slow to draw them. */
    long recalled;

    /** With {@link EqualSteps}, the round from which on the worker has no limit. */
    long limitedUntil;

    private double gapNanos;

    Seat(Hand.Note first, long nanos) {
        note = first;
        heardNanos = nanos;
        sinceNanos = nanos;
    }

    void hear(Hand.Note next, long nanos) {
        // The gap at most doubles, so one outage does not make the dealer slow to notice the next.
        gapNanos = Math.max(
                GAP_DECAY * gapNanos, Math.min(nanos - heardNanos, 2 * Math.max(gapNanos, SILENT_NANOS / GAPS)));
        sinceNanos = note.waits() && next.waits() || note.hasLeft() ? sinceNanos : nanos;
        recalled = next.waits() ? 0 : recalled;
        note = next;
        heardNanos = nanos;
        isLost = false;
    }

    void recall(long end) {
        recalled = Math.max(recalled, end);
    }

    /** The lowest number that the worker may get. */
    long lowest() {
        return Math.max(note.floor(), recalled);
    }

    List<TreeSet<Long>> owned() {
        return List.of(held, drawn, received);
    }

    boolean remove(long number) {
        return held.remove(number) | drawn.remove(number) | received.remove(number);
    }

    boolean takesPart() {
        return !isLost && !note.hasLeft();
    }

    /** Whether this is a site that waits at a meeting. */
    boolean meets() {
        return note.site() != null && note.site().meets();
    }

    boolean isSilent(long nanos) {
        return nanos - heardNanos > Math.max(SILENT_NANOS, GAPS * gapNanos);
    }

    /** Whether the script has nothing to do until another worker goes on. */
    boolean isIdle(long nanos) {
        return !isLost && !isSilent(nanos) && (note.waits() || meets() || note.hasLeft());
    }

    /** The number after the script's pass. */
    long end() {
        return note.limit() == Hand.NO_LIMIT ? Numbers.nextPass(note.floor()) : note.limit();
    }

    /** Whether the script waits, and this hand has nothing for it. */
    boolean starves() {
        return note.waits() && held.headSet(end()).isEmpty();
    }

    /** How many numbers the worker should hold, so that its script does not wait for the next board. */
    int wanted() {
        double steps = note.speed() * Math.max(HAND_NANOS, GAPS * gapNanos) / 1e9;
        return note.speed() == 0 ? 2 : (int) Math.min(HAND_MAX, Math.ceil(steps));
    }

    /** How many numbers the script trains before it would get to this one. */
    int before(long number) {
        return drawn.size() + (held.higher(number) == null ? held : held.headSet(number)).size();
    }
}
