package laconic.script.hub;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import laconic.node.event.RunEvent;
import laconic.node.event.SiteTable;
import laconic.script.deal.Hand;
import laconic.script.deal.Ledger;
import laconic.script.deal.Turnout;
import laconic.script.message.Board;
import laconic.script.message.Note;
import laconic.script.message.SiteNote;

/**
 * Follows the sites of a run with {@code data="own"}: names those that go and return, and makes their table.
 *
 * <p>A model soon forgets an absent site. So the workers write a checkpoint when a site goes, and <b>pin</b> it: they write no other one until
 * the model has learned that site again.
 */
final class SiteWatch {

    private final boolean canPin;
    private final Consumer<RunEvent> events;

    /** By site, its newest note. */
    private final TreeMap<Integer, SiteNote> notes = new TreeMap<>();

    private final Map<Integer, Integer> siteOfWorker = new TreeMap<>();

    /** Null until a dealer has heard of sites. */
    private Turnout turnout;

    /** Whether the pin began under an earlier hub. */
    private boolean isPinInherited;

    /** By worker that trains, the round of its newest checkpoint. */
    private final Map<Integer, Long> kept = new TreeMap<>();

    /** The same as of the pin's beginning. A worker that comes later has no model of that time. */
    private final Map<Integer, Long> keptBeforePin = new TreeMap<>();

    /** By site, its skipped batches when it was last present. */
    private final Map<Integer, Long> skippedBefore = new TreeMap<>();

    /** For each site that has dropped out and is not back, its trained batches. */
    private final Map<Integer, Long> trainedBefore = new TreeMap<>();

    /** The sites that have had too many accidents. */
    private final BitSet setAside = new BitSet();

    private volatile boolean isStopping;

    /** @param canPin whether the workers' checkpoints hold the run's model */
    SiteWatch(boolean canPin, Consumer<RunEvent> events) {
        this.canPin = canPin;
        this.events = events;
    }

    void hear(int worker, Note note) {
        if (note.site() != null) {
            notes.put(note.site().index(), note.site());
            siteOfWorker.put(worker, note.site().index());
        }
        for (Hand.Note hand : note.hands().values()) {
            if (hand.site() != null) {
                setAside.set(hand.site().shares().site(), hand.site().isSetAside());
            }
        }
        if (!note.hands().isEmpty()) {
            kept.put(worker, note.status().kept());
        }
    }

    boolean exist() {
        return !notes.isEmpty();
    }

    void onLost(int worker) {
        kept.remove(worker);
        keptBeforePin.remove(worker);
    }

    void follow(Turnout now) {
        if (notes.isEmpty()) {
            return;
        }
        for (int site = 0; site < now.counts().size() && !isStopping; site++) {
            announce(site, now);
        }
        if (!pins()) {
            isPinInherited = turnout == null && !now.lacking().isEmpty();
            keptBeforePin.clear();
            keptBeforePin.putAll(isPinInherited ? Map.of() : kept);
        }
        turnout = now;
    }

    /** A site has dropped out once the others have trained past one of its batches. It is back once the model has its next step. */
    private void announce(int site, Turnout now) {
        Ledger.Site count = now.counts().get(site);
        if (!now.absent().contains(site)) {
            skippedBefore.put(site, count.skipped());
            if (count.trained() > trainedBefore.getOrDefault(site, Long.MAX_VALUE)) {
                trainedBefore.remove(site);
                events.accept(new RunEvent.Remark(
                        name(site) + " is back. It has been absent for " + Math.round(seconds(count)) + " s in all."));
            }
        } else if (count.skipped() > skippedBefore.getOrDefault(site, 0L)
                && trainedBefore.put(site, count.trained()) == null) {
            events.accept(new RunEvent.Warning(name(site) + " dropped out after " + count.trained()
                    + " of its batches. The others train without an absent site's rows"
                    + (needsAll() ? ", but a run can only finish with all sites." : ".")));
        }
    }

    /** The run is about to stop, so a site that leaves now does not drop out. Any thread may call this. */
    void expectStop(boolean whether) {
        isStopping = whether;
    }

    private boolean needsAll() {
        return canPin && notes.values().stream().anyMatch(SiteNote::needsAll);
    }

    boolean pins() {
        return turnout != null
                && needsAll()
                && (lack() != null || !turnout.absent().isEmpty() && !turnout.isOver());
    }

    /** The workers whose sites are not absent. Call it only while this {@link #pins}. */
    BitSet presentWorkers() {
        BitSet present = new BitSet();
        siteOfWorker.forEach(
                (worker, site) -> present.set(worker, !turnout.absent().contains(site)));
        return present;
    }

    Board.Pin pin(int worker) {
        if (!pins()) {
            return turnout == null ? null : Board.Pin.NONE;
        }
        return keptBeforePin.containsKey(worker) ? Board.Pin.NEXT : Board.Pin.LAST;
    }

    boolean isPinInherited() {
        return isPinInherited;
    }

    /** Whether the scripts have finished with a model that lacks a site, and the pinned checkpoints are written. */
    boolean hasFailed() {
        return pins() && turnout.isOver() && Collections.disjoint(kept.entrySet(), keptBeforePin.entrySet());
    }

    /** A clause on the sites that the newest model may have forgotten; null for none. */
    String lack() {
        return turnout == null || turnout.lacking().isEmpty()
                ? null
                : turnout.lacking().stream()
                        .map(site -> name(site) + whyLacking(site))
                        .collect(Collectors.joining(" and "));
    }

    private String whyLacking(int site) {
        if (setAside.get(site)) {
            return " was set aside after repeated bad updates";
        }
        return turnout.absent().contains(site) ? " was absent at the end" : " came back too late";
    }

    /** Empty until a site has told the names. */
    List<String> names(List<Integer> sites) {
        return exist() ? sites.stream().map(this::name).toList() : List.of();
    }

    private String name(int site) {
        return notes.firstEntry().getValue().names().get(site);
    }

    private static double seconds(Ledger.Site count) {
        return Math.round(count.absentNanos() / 1e8) / 10.0;
    }

    /** Reports the table, if the run has sites. */
    void report(double numbersInStep) {
        if (notes.isEmpty()) {
            return;
        }
        List<Long> rows = notes.firstEntry().getValue().rows();
        List<SiteTable.Site> sites = new ArrayList<>();
        for (int site = 0; site < rows.size(); site++) {
            SiteNote own = notes.get(site);
            Map<String, Double> score = own == null ? Map.of() : own.score();
            if (turnout == null) {
                sites.add(new SiteTable.Site(
                        name(site), rows.get(site), own == null ? null : own.steps(), null, null, score));
            } else {
                Ledger.Site count = turnout.counts().get(site);
                long steps = (long) (count.trained() / numbersInStep);
                long skipped = (long) Math.ceil(count.skipped() / numbersInStep);
                sites.add(new SiteTable.Site(name(site), rows.get(site), steps, skipped, seconds(count), score));
            }
        }
        events.accept(new SiteTable(sites));
    }
}
