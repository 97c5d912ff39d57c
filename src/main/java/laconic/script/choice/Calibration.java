package laconic.script.choice;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.event.MeasuredLinks;
import laconic.node.event.RunEvent;
import laconic.node.slice.SliceLayout;

/** Finds and follows the automatic settings in the hub. It collects the workers' times, asks its {@link Search}, and decides from which round on. */
public final class Calibration {

    /**
     * A worker's newest rounds.
     *
     * @param newestRound the last one whose settings its machine has fixed
     * @param result of its last {@link Decision}. With that a new hub keeps the choice
     */
    public record Timings(
            List<RoundSettings.Times> rounds, long newestRound, MeasuredLinks links, List<Measurement> result) {}

    /**
     * The settings from a round on.
     *
     * @param count of the decisions of the process {@code hub}
     * @param result as {@link Search#result}
     */
    public record Decision(long hub, long count, long from, AutomaticChoice choice, List<Measurement> result) {}

    /** The fewest rounds of a measurement, except of a run's first one. A worker that is so many rounds behind is not waited for. */
    private static final int ROUNDS = 3;

    /** New settings begin this many rounds after the newest round, so that all workers learn of them in time. */
    private static final int NOTICE_ROUNDS = 2;

    /** The least time between two measurements once the run has chosen. */
    private static final long WATCH_NANOS = 1_000_000_000L;

    private final RoundRule rule;
    private final int rank;
    private final SliceLayout slices;
    private final Map<Integer, RecentTimes> recent = new TreeMap<>();
    private final Search chooser;
    private Decision decision;
    /** The first round that a measurement may include: since then the settings have been the same, and the workers have not met. */
    private long steadyFrom;
    /** The first round that no measurement has included. */
    private long measuredFrom;

    private long measuredNanos;

    /** @param process a number that no other hub of this run has */
    public Calibration(RoundRule rule, SliceLayout slices, long dimension, UplinkFactors factors, long process) {
        rank = factors.rank();
        this.rule = rule;
        this.slices = slices;
        long sliceLength = slices.widest(dimension);
        // An only host's answers have their own direction, and its last part's answer follows all uplinks. Several
        // hosts send both.
        double uplinks = sliceLength * (1 + factors.assumedBitsPerEntry());
        CostEstimate.Traffic traffic = new CostEstimate.Traffic(
                uplinks + sliceLength / (hasOneHost() ? (double) slices.parts() : 1),
                uplinks + (hasOneHost() ? 0 : sliceLength),
                rule instanceof ServerRule ? slices.parts() : 0);
        chooser = choosesCompression()
                ? new Chooser(sliceLength, new CostEstimate(sliceLength, traffic))
                : new StepSearch();
        AutomaticChoice first = choosesCompression() ? AutomaticChoice.smallest(1, sliceLength) : StepSearch.FIRST;
        decision = new Decision(process, 0, 0, first, List.of());
    }

    /** False if the run chooses only its local steps. */
    public boolean choosesCompression() {
        return !(rule instanceof PresetRule);
    }

    /** Null while this hub does not know whether the run has chosen. */
    public Decision decision() {
        return decision.count == 0 ? null : decision;
    }

    private boolean hasOneHost() {
        return !(rule instanceof GossipRule) && slices.count() == slices.parts();
    }

    /** False during a search, and in gossip. */
    public boolean hasChosenForServer() {
        return rule instanceof ServerRule && chooser.hasChosen();
    }

    /** The share of a round's answers that a link carries while no uplink can travel: the last part of an only host. */
    public double seriesShare() {
        boolean isHidden = decision.choice.overlaps() && slices.parts() > 1;
        return hasOneHost() && !isHidden ? 1.0 / slices.parts() : 0;
    }

    /** Returns a choice that the user has not been told; else null. */
    public RunEvent onTimings(int worker, Timings told, boolean ownPace, long nanos) {
        RecentTimes own = recent.computeIfAbsent(worker, absent -> new RecentTimes());
        told.rounds.forEach(own::add);
        chooser.onLinks(told.links);
        if (chooser.isOpening() && !told.result.isEmpty()) {
            decide(told.newestRound + 1, chooser.resume(told.result));
        } else if (decision.count == 0 && (told.rounds.get(0).round() == 0 || own.count() > 1)) {
            decide(told.rounds.get(0).round() == 0 ? 0 : told.newestRound + NOTICE_ROUNDS, decision.choice);
        } else if (own.count() == told.rounds.size() && measuredFrom > told.newestRound + NOTICE_ROUNDS + ROUNDS) {
            decide(told.newestRound + 1, decision.choice); // The run has returned to a checkpoint.
        }
        long end = recent.values().stream()
                .mapToLong(RecentTimes::end)
                .filter(each -> each > own.end() - ROUNDS)
                .min()
                .orElseThrow();
        // With long steps a search measures fewer rounds, and its trials begin in the next round.
        boolean isHurried = chooser.isOpening() || chooser.hasLongSteps() && !chooser.hasChosen();
        if (decision.count == 0
                || end < measuredFrom + (isHurried ? 2 : ROUNDS)
                || chooser.hasChosen() && nanos - measuredNanos < WATCH_NANOS) {
            return null;
        }
        measure(end, told.newestRound, ownPace, (nanos - measuredNanos) / 1e9);
        measuredNanos = nanos;
        Measurement news = chooser.takeNews();
        return news == null
                ? null
                : new RunEvent.Chosen(
                        news.choice().explained(rule, rank, ownPace, news.step(), news.exchange()),
                        fixed(news).keys(rule, rank));
    }

    /** Fixed settings have one round in flight, so a round needs the steps of a whole exchange. */
    private static AutomaticChoice fixed(Measurement news) {
        AutomaticChoice choice = news.choice();
        return choice.overlaps()
                ? choice.withSteps(Math.max(choice.steps(), (int) Math.ceil(news.exchange() / news.step())))
                : choice;
    }

    private void measure(long end, long newestRound, boolean ownPace, double seconds) {
        int onlyHost = hasOneHost() ? slices.hosts().get(0) : -1;
        AutomaticChoice present = decision.choice;
        long from = Math.max(steadyFrom, end - RecentTimes.ROUNDS);
        Measurement measured = RecentTimes.combine(present, recent, from, end, onlyHost, ownPace);
        AutomaticChoice next = Double.isNaN(measured.exchange()) ? present : chooser.next(measured, seconds);
        if (next.equals(present)) {
            decide(end, next);
            steadyFrom = measured.meeting() ? end : from;
        } else {
            decide(newestRound + (chooser.hasLongSteps() ? 1 : NOTICE_ROUNDS), next);
        }
    }

    private void decide(long from, AutomaticChoice choice) {
        // The first of the overlapping rounds fills the pipeline, and so has another period.
        measuredFrom = choice.overlaps() && !choice.equals(decision.choice) ? from + 1 : from;
        steadyFrom = measuredFrom;
        decision = new Decision(decision.hub, decision.count + 1, from, choice, chooser.result());
    }
}
