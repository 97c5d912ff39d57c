package laconic.script.deal;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.TreeSet;

/**
 * A script's numbers from one {@link Dealer}. A number is <b>held</b>, then <b>drawn</b> by the script's loader, then <b>received</b> by
 * the script, and at last <b>done</b>: its step is in the common model.
 *
 * <p>Notes and boards hold whole states, so a lost one does no harm.
 */
public final class Hand {

    /** A result of {@link #draw}: no number yet. */
    public static final long WAIT = -1;

    /** A result of {@link #draw}: all numbers of the pass are drawn, by this worker or by others. */
    public static final long OVER = -2;

    /** The limit of a pass whose length is not known. */
    public static final long NO_LIMIT = -1;

    private static final long NOTE_NANOS = 150_000_000;
    private static final long URGENT_NOTE_NANOS = 20_000_000;

    /** The notes that settle a pass take about so long. */
    private static final long SETTLING_NANOS = 100_000_000;

    /** A script lingers if that should take at most a twentieth of the pass. A wait of up to this long may take a quarter. */
    private static final long BRIEF_NANOS = 2_000_000_000L;

    /** It gives up after this time, plus three times the expected one. Another script may wait for it, as at a meeting. */
    private static final long LINGER_NANOS = 1_000_000_000L;

    /** The speed is measured over this many steps. */
    private static final int TIMED = 8;

    /**
     * Worker to dealer. The lists are {@link Numbers#packed}.
     *
     * @param process a number that no other script of this worker has
     * @param count of this process's notes; a board answers one note
     * @param floor the lowest number that the script can still train
     * @param limit the number after the last one of the script's newest pass, or {@link #NO_LIMIT}
     * @param ledger the newest that this worker knows
     * @param ended the number after the last pass, or loop over {@code run.steps}, that the script has read to its end
     * @param asked how many numbers such passes had
     * @param speed numbers per second; 0 if not known yet
     * @param waits whether the script waits for a number; with equal steps, whether it has waited since the last note
     * @param pauses whether a site has asked for no number since its last meeting
     * @param hasLeft whether the script takes no more numbers
     * @param returned the numbers that the worker gives back
     * @param suspects those of them that may have spoiled the worker's weights
     * @param leftOut suspects of an earlier accident that have spoiled this worker's weights
     * @param site null for common data
     * @param stride null unless all workers take equally many steps
     */
    public record Note(
            long process,
            long count,
            long floor,
            long limit,
            Ledger ledger,
            long ended,
            long asked,
            double speed,
            boolean waits,
            boolean pauses,
            boolean hasLeft,
            List<Long> drawn,
            List<Long> received,
            List<Long> done,
            List<Long> returned,
            List<Long> suspects,
            List<Long> leftOut,
            Site site,
            Stride stride) {}

    /** A worker with {@link EqualSteps} in its open round. Its rounds have so many steps. One that has missed rounds is not awaited. */
    public record Stride(String host, long round, long steps, int fragments, boolean isAwaited) {}

    /**
     * A worker with data of its own.
     *
     * @param meets whether the script waits for the others, as at {@code run.average()}
     * @param finished once the script has left its block, the number after its last one; else −1, or −2 while the site is set aside
     */
    public record Site(Shares shares, boolean meets, long finished) {
        boolean hasFinished() {
            return finished >= 0;
        }

        public boolean isSetAside() {
            return finished == -2;
        }
    }

    /**
     * Dealer to worker.
     *
     * @param count of the note that this board answers
     * @param held the worker's whole hand, {@link Numbers#packed}
     * @param recalled the worker is to give back its held numbers below this one, because another worker waits for them
     * @param undrawn the lowest number from the note's floor on that no worker has drawn
     * @param limits those that the dealer knows, from the note's pass on; or as {@link EqualSteps#limits}
     * @param suspects among the held numbers
     * @param lastLeftOut by any worker
     * @param absent the sites whose numbers are skipped now
     * @param finished a site that has left its block; null for none
     * @param holds as {@link Sites#holds}
     */
    public record Board(
            long count,
            List<Long> held,
            long recalled,
            long undrawn,
            Ledger ledger,
            List<Long> limits,
            List<Long> suspects,
            List<Long> lastLeftOut,
            List<Integer> absent,
            Site finished,
            boolean holds) {
        static Board empty(long count, Ledger ledger, List<Long> limits) {
            return new Board(count, List.of(), 0, 0, ledger, limits, List.of(), List.of(), List.of(), null, false);
        }
    }

    private final long process;
    private final Numbers.Lane lane;
    private final TreeSet<Long> held = new TreeSet<>();
    private final TreeSet<Long> drawn = new TreeSet<>();
    private final Deque<Long> received = new ArrayDeque<>();
    private final TreeSet<Long> done = new TreeSet<>();
    private final TreeSet<Long> returned = new TreeSet<>();
    private final TreeSet<Long> suspects = new TreeSet<>();
    private final TreeSet<Long> leftOut = new TreeSet<>();
    private final Deque<Long> stepNanos = new ArrayDeque<>();

    /** When the script got each of {@link #received}. */
    private final Deque<Long> receipts = new ArrayDeque<>();

    /** When the script got its first number of the open pass, and until when it lingers there; null before. */
    private Long passNanos;

    private Long lingerNanos;

    private long floor;
    private long limit = NO_LIMIT;
    private long asked;
    private long ended;
    private Board board;
    private Site site;
    private Stride stride;
    private long boardRound;
    private long merged;
    private boolean waits;
    private boolean pauses;
    private boolean awaitsSites;
    private boolean hasLeft;
    private Long receivedNanos;

    /** The last note; null before the first. */
    private Note sent;

    private long sentNanos;
    private boolean isUrgent = true;
    private int dealt;

    /** @param ledger as in the script's saved state */
    public Hand(long process, Numbers.Lane lane, Ledger ledger) {
        this.lane = lane;
        this.process = process;
        board = Board.empty(-1, ledger, List.of());
    }

    /** The script's next number of the pass that {@code from} is in; else {@link #WAIT} or {@link #OVER}. */
    public long draw(long from, long knownLimit) {
        return draw(from, knownLimit, false);
    }

    /** @param stays whether the script can still get numbers of this pass after {@link #OVER}, by {@link #linger} */
    public long draw(long from, long knownLimit, boolean stays) {
        lingerNanos = null;
        floor = Math.max(floor, from);
        limit = knownLimit;
        long end = limit == NO_LIMIT ? Numbers.nextPass(from) : limit;
        giveBack(held.headSet(floor));
        giveBack(drawn.tailSet(end)); // A stream has turned out to be shorter.
        waits = false;
        isUrgent |= pauses;
        pauses = false;
        if (!awaitsSites && !held.headSet(end).isEmpty()) {
            long number = held.pollFirst();
            drawn.add(number);
            isUrgent |= 2 * held.size() <= dealt || held.headSet(end).isEmpty();
            return number;
        }
        return overOrWait(from, end, true, stays);
    }

    private long overOrWait(long from, long end, boolean mayBeOver, boolean stays) {
        if (board.undrawn >= end
                && mayBeOver
                && !awaitsSites
                && returned.subSet(Math.min(floor, end), end).isEmpty()) {
            if (!stays) {
                floor = Math.max(floor, lane == Numbers.Lane.STEPS ? end : Numbers.nextPass(from));
                passNanos = null;
            }
            return OVER;
        }
        waits = true;
        isUrgent = true;
        return WAIT;
    }

    /**
     * Keeps a script that has trained its last batch in the pass, until all workers' steps are in the common model. If a worker dies before
     * that, this script can still take its numbers. It does not wait if that would slow the run much.
     *
     * @param mayWait false if the script's last batch has no step yet
     * @return a number that has come back, which the script has still to draw; else {@link #WAIT} or {@link #OVER}
     */
    public long linger(long from, long knownLimit, boolean mayWait, long nanos) {
        long end = knownLimit == NO_LIMIT ? Numbers.nextPass(from) : knownLimit;
        waits = false;
        if (!held.subSet(Math.min(floor, end), end).isEmpty()) {
            return held.ceiling(floor);
        }
        lingerNanos = lingerNanos == null ? nanos + (mayWait ? patience(nanos) : 0) : lingerNanos;
        return overOrWait(from, end, board.ledger.settled() >= end || nanos - lingerNanos >= 0, false);
    }

    /** The age of this worker's oldest step that still travels shows how long the last steps will need. */
    private long patience(long nanos) {
        long expected = SETTLING_NANOS + (receipts.isEmpty() ? 0 : nanos - receipts.element());
        long pass = passNanos == null ? 0 : nanos - passNanos;
        return expected <= Math.max(pass / 20, Math.min(pass / 4, BRIEF_NANOS)) ? LINGER_NANOS + 3 * expected : 0;
    }

    /** With {@link EqualSteps} the script names its next step, and gets that step or {@link #WAIT}. Each round has a note. */
    public long draw(long step, Stride now) {
        isUrgent |= !now.equals(stride);
        stride = now;
        floor = step;
        long age = now.round - boardRound;
        boolean isAhead = age >= 0 && age < board.limits.size() && step >= board.limits.get((int) age);
        waits |= isAhead;
        return isAhead ? WAIT : step;
    }

    /** The lowest limit that any worker has for this number's pass, as after reading a stream to its end; else {@link #NO_LIMIT}. */
    public long othersLimit(long number) {
        return board.limits.stream()
                .filter(each -> Numbers.pass(each) == Numbers.pass(number))
                .findAny()
                .orElse(NO_LIMIT);
    }

    /** The script gets the batch of a number that it has drawn. */
    public void receive(long number, long nanos) {
        drawn.remove(number);
        received.add(number);
        receipts.add(nanos);
        passNanos = passNanos == null ? nanos : passNanos;
        if (receivedNanos != null) {
            stepNanos.add(nanos - receivedNanos);
        }
        if (stepNanos.size() > TIMED) {
            stepNanos.remove();
        }
        receivedNanos = nanos;
    }

    /** The steps of the first {@code count} numbers that the script has received are in the common model. */
    public void onMerged(long count) {
        for (; merged < count; merged++) {
            done.add(received.remove());
            receipts.remove();
        }
    }

    /** The steps of the last {@code count} numbers that the script has received are lost, or were never taken. */
    public void undo(int count) {
        for (int k = 0; k < count; k++) {
            returned.add(received.removeLast());
            receipts.removeLast();
        }
        isUrgent = true;
    }

    /** Says which of the numbers that were just undone are {@link Note#suspects}, and which are {@link Note#leftOut}. */
    public void blame(Collection<Long> suspected, Collection<Long> bad) {
        suspects.addAll(suspected);
        bad.stream().filter(returned::remove).forEach(leftOut::add);
    }

    public void onSite(Site now) {
        isUrgent |= !now.equals(site);
        pauses |= site != null && site.meets && !now.meets;
        awaitsSites |= pauses;
        site = now;
    }

    /** As {@link Note#ended} and {@link Note#asked}. */
    public void onEnded(long number, long numbers) {
        asked = Math.max(asked, numbers);
        ended = Math.max(ended, number);
    }

    /** The script has left its pass. It can train no number below {@code newFloor} any more. */
    public void closePass(long newFloor) {
        floor = Math.max(floor, newFloor);
        passNanos = null;
        waits = false;
        giveBack(drawn);
        giveBack(held.headSet(floor));
    }

    public void leave() {
        hasLeft = true;
        closePass(floor);
        giveBack(held);
    }

    /** A script that has left only for a rest takes numbers again. */
    public void comeBack() {
        hasLeft = false;
    }

    private void giveBack(Collection<Long> numbers) {
        isUrgent |= returned.addAll(numbers);
        numbers.clear();
    }

    /** The dealer's last answer. */
    public Board board() {
        return board;
    }

    /** Whether an ended pass is not settled yet. The next note is then urgent. */
    public boolean awaitsLedger() {
        isUrgent |= board.ledger.settled() < ended;
        return board.ledger.settled() < ended;
    }

    /** Whether the dealer knows of all numbers that this worker has done or given back. */
    public boolean isReported() {
        return done.isEmpty() && returned.isEmpty() && leftOut.isEmpty();
    }

    /** Whether the script or another worker may soon wait for the next note. */
    public boolean isUrgent() {
        return isUrgent || hasLeft != sent.hasLeft;
    }

    public boolean isDue(long nanos) {
        return sent == null
                || hasLeft != sent.hasLeft
                || isUrgent && stride != null
                || nanos - sentNanos >= (isUrgent ? URGENT_NOTE_NANOS : NOTE_NANOS);
    }

    public Note note(long nanos) {
        sentNanos = nanos;
        isUrgent = false;
        sent = new Note(
                process,
                sent == null ? 0 : sent.count + 1,
                floor,
                limit,
                board.ledger,
                ended,
                asked,
                speed(),
                waits,
                pauses,
                hasLeft,
                Numbers.packed(drawn),
                Numbers.packed(received),
                Numbers.packed(done),
                Numbers.packed(returned),
                Numbers.packed(suspects),
                Numbers.packed(leftOut),
                site,
                stride);
        waits &= stride == null;
        return sent;
    }

    /** Leaves out the longest time between two steps, which may include an evaluation. */
    private double speed() {
        LongSummaryStatistics times =
                stepNanos.stream().mapToLong(Long::longValue).summaryStatistics();
        boolean trims = times.getCount() > 1;
        return 1e9 * (times.getCount() - (trims ? 1 : 0)) / Math.max(1, times.getSum() - (trims ? times.getMax() : 0));
    }

    /** Takes the answer to the last note, and ignores any other board. */
    public void onBoard(Board board) {
        if (sent == null || board.count != sent.count) {
            return;
        }
        done.removeAll(Numbers.unpacked(sent.done));
        returned.removeAll(Numbers.unpacked(sent.returned));
        suspects.removeAll(Numbers.unpacked(sent.suspects));
        leftOut.removeAll(Numbers.unpacked(sent.leftOut));
        held.clear();
        held.addAll(Numbers.unpacked(board.held));
        for (Collection<Long> sinceNote : List.of(drawn, received, done, returned, leftOut)) {
            sinceNote.forEach(held::remove);
        }
        dealt = held.size();
        awaitsSites &= board.holds;
        this.board = board;
        boardRound = sent.stride == null ? 0 : sent.stride.round;
        giveBack(hasLeft ? held : held.headSet(waits ? floor : Math.max(floor, board.recalled)));
    }
}
