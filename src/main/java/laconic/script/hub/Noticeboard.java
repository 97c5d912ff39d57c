package laconic.script.hub;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.node.event.Gpus;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.Tally;
import laconic.node.event.WorkerNames;
import laconic.script.choice.Calibration;
import laconic.script.deal.Dealer;
import laconic.script.deal.Hand;
import laconic.script.deal.Numbers;
import laconic.script.message.Board;
import laconic.script.message.Note;

/** The hub's end of the workers' {@link Note}s. */
final class Noticeboard {

    private final int workers;
    private final WaitWatch waits;
    private final LossWatch losses;
    private final LimitWatch limit;
    private final TimeMeter meter;
    private final Calibration calibration;
    private final Consumer<RunEvent> events;
    private final SortedMap<Integer, Dealer> dealers = new TreeMap<>();
    private final SortedMap<Integer, String> early = new TreeMap<>();
    private final Map<Integer, Tally> tallies = new TreeMap<>();
    private final Map<Integer, WorkerNames.Name> names = new TreeMap<>();
    private final SortedMap<Integer, Logged> logged = new TreeMap<>();
    private final Map<Integer, List<Gpus.Gpu>> gpus = new TreeMap<>();
    private final Restarts restarts = new Restarts();

    /** The workers whose scripts took numbers at their last note. */
    private final BitSet drawing = new BitSet();

    private final SiteWatch sites;
    private final MixingWatch mixing;
    private volatile boolean isStopping;
    private final BitSet reached = new BitSet();
    private List<String> toldAwaited = List.of();
    /** Null at first, so that the first report replaces the GPUs that an earlier hub has reported. */
    private Gpus toldGpus;

    private long toldRepeated;
    private long toldMissed;

    /** @param calibration null unless the run chooses its settings */
    Noticeboard(
            int workers,
            TimeMeter meter,
            Calibration calibration,
            SiteWatch sites,
            MixingWatch mixing,
            Consumer<RunEvent> events) {
        this.mixing = mixing;
        this.sites = sites;
        this.workers = workers;
        reached.set(0, workers);
        this.meter = meter;
        this.calibration = calibration;
        this.events = events;
        waits = new WaitWatch(events);
        limit = new LimitWatch(events);
        losses = new LossWatch(events);
    }

    Board answer(int worker, Note note, long nanos) {
        hear(worker, note.status().name());
        early.compute(worker, (same, before) -> note.status().early());
        tallies.compute(worker, (same, before) -> note.status().tally());
        boolean isExcused = restarts.hear(worker, note, sites.exist() || !deals(), nanos);
        Map<Integer, Hand.Board> hands = new TreeMap<>();
        note.hands().forEach((lane, hand) -> {
            Dealer dealer = dealers.computeIfAbsent(lane, absent -> new Dealer(Numbers.Lane.of(lane)));
            dealer.onReachable(reached.cardinality() == workers && !restarts.isAnyGivenUp());
            hands.compute(lane, (same, none) -> dealer.answer(worker, hand, nanos));
            if (dealer.awaited() == worker) {
                waits.onAwaited(worker, hand.stride().host(), nanos);
            }
        });
        if (!note.hands().isEmpty()) {
            drawing.set(worker, note.hands().values().stream().noneMatch(Hand.Note::hasLeft));
        }
        sites.hear(worker, note);
        if (isExcused && restarts.giveUp(worker)) {
            dealers.values().forEach(dealer -> dealer.onScriptLost(worker));
            sites.onLost(worker);
            events.accept(new RunEvent.Remark("Worker " + worker + " has lost its script. The others train on."));
        }
        dealers.values().stream()
                .map(Dealer::turnout)
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(sites::follow);
        if (note.meter() != null) {
            meter.add(worker, note.meter());
            waits.add(worker, note.meter().spent());
            gpus.put(worker, note.meter().gpus());
            limit.hear(worker, note.status().name(), note.meter());
        }
        if (note.logged() != null) {
            logged.merge(worker, note.logged(), Logged::plus);
        }
        if (isStopping) {
            reportLogged(nanos);
        }
        if (note.timings() != null && calibration != null) {
            limit.hear(worker, note.timings().links());
            Optional.ofNullable(calibration.onTimings(worker, note.timings(), deals(), nanos))
                    .ifPresent(events);
        }
        return new Board(
                hands,
                activeDealer().map(Dealer::effectiveWorkers).orElse(0.0),
                calibration == null ? null : calibration.decision(),
                meter.arrivedRound(),
                sites.pin(worker),
                losses.hear(worker, note.status().jump()),
                isExcused,
                Math.max(1, reached.cardinality()));
    }

    /** The workers whose scripts start again. */
    BitSet restarting() {
        return restarts.workers();
    }

    LossWatch losses() {
        return losses;
    }

    /** A machine that has restarted knows its site only when its script has connected. */
    private void hear(int worker, WorkerNames.Name name) {
        WorkerNames.Name before = names.get(worker);
        boolean isKnown = name == null
                || before != null && name.site() == null && Objects.equals(name.machine(), before.machine());
        if (!isKnown && !name.equals(names.put(worker, name))) {
            events.accept(names());
        }
    }

    WorkerNames names() {
        return new WorkerNames(new TreeMap<>(names));
    }

    /** A script may have left a lane long ago. */
    private Optional<Dealer> activeDealer() {
        return dealers.values().stream().max(Comparator.comparingLong(Dealer::steppedNanos));
    }

    void onPeers(BitSet reachable) {
        for (int worker = reachable.nextClearBit(0); worker < workers; worker = reachable.nextClearBit(worker + 1)) {
            int lost = worker;
            if (deals() && drawing.get(lost) && reached.get(lost)) {
                events.accept(new RunEvent.Vanished(lost));
            }
            dealers.values().forEach(dealer -> dealer.onLost(lost));
            restarts.onLost(lost);
            meter.onLost(lost);
            limit.onLost(lost);
            sites.onLost(lost);
            gpus.remove(lost);
        }
        reached.clear();
        reached.or(reachable.get(0, workers));
    }

    void onEnd() {
        dealers.values().forEach(Dealer::onEnd);
        if (deals()) {
            events.accept(new RunEvent.Untrained(
                    dealers.values().stream().mapToLong(Dealer::lost).sum(),
                    dealers.values().stream().mapToLong(Dealer::leftOut).max().orElse(0)));
        }
    }

    /** Valid when the scripts have ended. */
    RunEvent.Lacking lacking() {
        String clause = sites.lack() == null ? null : sites.lack() + ", so the model may have forgotten these rows";
        return new RunEvent.Lacking(clause, drawing.stream().boxed().toList());
    }

    /** Whether the workers train at their own pace. */
    boolean deals() {
        return dealers.keySet().stream().anyMatch(lane -> lane != Numbers.EQUAL_LANE);
    }

    /** By worker, where and why its script has ended before its last step. */
    SortedMap<Integer, String> early() {
        return early;
    }

    /** Of the scripts that have ended; null for none. */
    Tally tally() {
        return Tally.of(tallies.values());
    }

    /** Reports the progress, and the batches that failures have repeated or lost since the last call. */
    void report(long nanos) {
        LoopProgress progress = meter.take(nanos, deals());
        if (calibration != null && calibration.choosesCompression() && calibration.decision() != null) {
            int bits = calibration.decision().choice().bits();
            progress.lines().forEach(line -> line.set(LoopProgress.Field.ENTRY_BITS, bits));
            limit.onReport(calibration.hasChosenForServer(), calibration.seriesShare(), deals());
        }
        mixing.onReport(progress, meter.turns());
        losses.onReport(progress);
        reportAwaited(progress, nanos);
        if (!progress.lines().isEmpty()) {
            reportGpus();
            events.accept(progress);
        }
        reportLogged(nanos);
        sites.report(tally() == null ? 1 : tally().numbersInStep());
        long repeated = dealers.values().stream().mapToLong(Dealer::repeated).sum();
        long missed = dealers.values().stream().mapToLong(Dealer::missed).sum();
        if (repeated > toldRepeated) {
            events.accept(new RunEvent.Batches(false, repeated - toldRepeated, repeated));
        }
        if (missed > toldMissed) {
            events.accept(new RunEvent.Batches(true, missed - toldMissed, missed));
        }
        toldRepeated = repeated;
        toldMissed = Math.max(toldMissed, missed);
    }

    /** No further report may come, so logged numbers no longer wait for one. Any thread may call this. */
    void expectStop(boolean whether) {
        isStopping = whether;
    }

    private void reportGpus() {
        gpus.values().removeIf(List::isEmpty);
        Gpus now = new Gpus(new TreeMap<>(gpus));
        if (!now.equals(toldGpus)) {
            toldGpus = now;
            events.accept(now);
        }
    }

    private void reportLogged(long nanos) {
        List<Logged.Line> lines = new ArrayList<>();
        logged.forEach((worker, numbers) -> lines.addAll(numbers.lines(nanos / 1e9, worker)));
        logged.clear();
        if (!lines.isEmpty()) {
            events.accept(new Logged.Lines(lines));
        }
    }

    private void reportAwaited(LoopProgress progress, long nanos) {
        List<String> awaited = new ArrayList<>();
        if (deals() && progress.lines().stream().allMatch(line -> line.steps() == 0)) {
            Dealer dealer = activeDealer().orElseThrow();
            dealer.laggards(nanos).forEach(worker -> awaited.add("worker " + worker));
            awaited.addAll(sites.names(dealer.expectedSites()));
        }
        if (!awaited.equals(toldAwaited)) {
            toldAwaited = List.copyOf(awaited);
            events.accept(new RunEvent.Awaited(toldAwaited));
        }
    }
}
