package laconic.script.deal;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts each number that is done or left out once. It reads only the workers' reports, so it also shows a number that the dealing has lost. */
final class Outcomes {

    private static final int NAMED_MAX = 16;

    private Ledger ledger = Ledger.EMPTY;
    private long asked;

    /** The numbers that are not settled yet: true for done, and false for left out. */
    private final TreeMap<Long, Boolean> open = new TreeMap<>();

    private final Deque<Long> lastLeftOut = new ArrayDeque<>();

    /** Null for common data. */
    private SiteCounts sites;

    void learn(Hand.Note note) {
        if (note.site() != null) {
            sites = sites == null ? new SiteCounts(note.site().shares()) : sites;
            sites.learn(note);
        }
        asked = Math.max(asked, note.asked());
        ledger = note.ledger().settled() > ledger.settled() ? note.ledger() : ledger;
        Numbers.unpacked(note.done()).forEach(number -> open.put(number, true));
        for (long number : Numbers.unpacked(note.leftOut())) {
            if (open.putIfAbsent(number, false) == null && lastLeftOut.add(number) && lastLeftOut.size() > NAMED_MAX) {
                lastLeftOut.remove();
            }
        }
        open.headMap(ledger.settled()).clear();
    }

    /** Settles all numbers below this one. */
    Ledger settle(long number) {
        ledger = upTo(Math.max(number, ledger.settled()));
        open.headMap(number).clear();
        if (sites != null) {
            sites.onSettled(ledger.settled());
        }
        return ledger;
    }

    private Ledger upTo(long number) {
        SortedMap<Long, Boolean> below = open.headMap(number);
        int done = Collections.frequency(below.values(), true);
        return new Ledger(
                number,
                ledger.trained() + done,
                ledger.leftOut() + below.size() - done,
                sites == null ? List.of() : sites.added(ledger.sites(), below, number));
    }

    SiteCounts sites() {
        return sites;
    }

    /** As if all numbers were settled. */
    Ledger all() {
        return upTo(Long.MAX_VALUE);
    }

    List<Long> lastLeftOut() {
        return List.copyOf(lastLeftOut);
    }

    long leftOut() {
        return all().leftOut();
    }

    /** How many numbers of whole passes are not done, left out or skipped. The numbers of a pass that ended by {@code break} may hide some. */
    long lost() {
        long skipped = all().sites().stream().mapToLong(Ledger.Site::skipped).sum();
        return Math.max(0, asked - all().trained() - leftOut() - skipped);
    }
}
