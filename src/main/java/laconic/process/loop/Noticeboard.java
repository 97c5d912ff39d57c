package laconic.process.loop;

import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.node.Report;
import laconic.node.Tally;
import laconic.process.deal.Dealer;
import laconic.process.deal.Hand;
import laconic.process.deal.Numbers;

/** The hub's end of the workers' {@link Note}s. It has no clock and no thread. */
final class Noticeboard {

    private final int workers;
    private final Pace pace;
    private final SortedMap<Integer, Dealer> dealers = new TreeMap<>();
    private final SortedMap<Integer, String> early = new TreeMap<>();
    private final Map<Integer, Tally> tallies = new TreeMap<>();
    private long toldRepeated;
    private long toldMissed;

    Noticeboard(int workers, Pace pace) {
        this.workers = workers;
        this.pace = pace;
    }

    /** The result of {@link Note#TOPIC}. */
    byte[] answer(byte[] argument, long nanos) {
        Note note = Note.read(argument, Note.class);
        if (note == null || note.worker() < 0 || note.worker() >= workers) {
            return null;
        }
        long[] slowest = note.round() == null ? null : pace.answer(note, nanos);
        if (note.hands() == null) {
            return slowest == null ? null : Note.bytes(slowest);
        }
        early.compute(note.worker(), (worker, before) -> note.early());
        tallies.compute(note.worker(), (worker, before) -> note.tally());
        Map<Integer, Hand.Board> hands = new TreeMap<>();
        note.hands()
                .forEach((lane, hand) -> hands.compute(
                        lane, (same, none) -> dealers.computeIfAbsent(lane, absent -> new Dealer(Numbers.Lane.of(lane)))
                                .answer(note.worker(), hand, nanos)));
        double effective = dealers.values().stream() // A script may have left a lane long ago.
                .max(Comparator.comparingLong(Dealer::steppedNanos))
                .map(Dealer::effectiveWorkers)
                .orElse(0.0);
        return Note.bytes(new Board(slowest, hands, effective));
    }

    void onPeers(BitSet reachable) {
        for (int worker = reachable.nextClearBit(0); worker < workers; worker = reachable.nextClearBit(worker + 1)) {
            int lost = worker;
            dealers.values().forEach(dealer -> dealer.onLost(lost));
        }
    }

    /** Whether the workers train at their own pace. */
    boolean deals() {
        return !dealers.isEmpty();
    }

    /** By worker, where and why its script has ended before its last step. */
    SortedMap<Integer, String> early() {
        return early;
    }

    /** Of the scripts that have ended; null for none. */
    Tally tally() {
        return Tally.of(tallies.values());
    }

    /** Gives a warning for the batches that failures have repeated or lost since the last call. */
    void warnOfBatches(Consumer<String> warn) {
        long repeated = dealers.values().stream().mapToLong(Dealer::repeated).sum();
        long missed = dealers.values().stream().mapToLong(Dealer::missed).sum();
        if (repeated > toldRepeated) {
            warn.accept(Report.Script.REPEATED.formatted(repeated - toldRepeated, repeated));
        }
        if (missed > toldMissed) {
            warn.accept(Report.Script.MISSED.formatted(missed - toldMissed, missed));
        }
        toldRepeated = repeated;
        toldMissed = Math.max(toldMissed, missed);
    }
}
