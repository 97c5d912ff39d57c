package laconic.script.hub;

import static laconic.script.hub.Advice.named;
import static laconic.script.hub.Advice.percent;
import static laconic.script.hub.Advice.time;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import laconic.script.choice.RoundCosts;
import laconic.script.hub.Advice.Cause;

/**
 * Finds a run's limit in one measurement of all workers.
 *
 * <p>The links, the processors and the round trip each have a <em>load</em>: the share of the time that they take. Each load is measured
 * by itself, so the loads hold with any number of rounds in flight, and need not sum to 1. A load is the limit only if it is high and far
 * above the others. The scripts' steps are the limit if they leave the exchange time to spare.
 */
final class Limits {

    /** A link or a processor with this load is full. */
    private static final double FULL = 0.7;

    /** A full one is the limit if its load is this many times any other. */
    static final double LEAD = 1.25;

    /** A processor or the round trip is also the limit with this load, and with {@link #WIDE_LEAD}. */
    static final double HIGH = 0.5;

    static final double WIDE_LEAD = 1.5;

    /** Fewer steps count as one. The workers' steps do not end together, so even a quick answer sometimes comes a step later. */
    private static final double ONE_STEP = 1.5;

    /** With equal steps, a slow machine holds the others for at least this share of their time. */
    private static final double HELD = 0.15;

    /** The steps are the only limit if each script trains for this share of its time. */
    private static final double TRAINS = 0.85;

    /** A thread that has a core for less of its busy time competes for the cores. */
    private static final double OWN_CORE = 0.7;

    private final List<Workload> workers;
    private final LinkLoads links;
    private final boolean ownPace;
    private final Workload slowest;

    /** The workers whose steps take about as long as the slowest one's. */
    private final List<Workload> slow;

    private final List<Workload> quick;

    /** @param workers all have trained */
    Limits(List<Workload> workers, LinkLoads links, boolean ownPace) {
        this.workers = workers;
        this.links = links;
        this.ownPace = ownPace;
        slowest = highest(workers, Workload::stepSeconds);
        slow = workers.stream()
                .filter(each -> LEAD * each.stepSeconds() > slowest.stepSeconds())
                .toList();
        quick = workers.stream().filter(each -> !slow.contains(each)).toList();
    }

    Advice advice() {
        if (!ownPace && !quick.isEmpty() && mean(quick, Workload::heldShare) >= HELD) {
            return ofPace();
        }
        Workload busiest = highest(workers, Limits::processorLoad);
        Workload furthest = highest(workers, Limits::roundTripLoad);
        double link = links.load();
        double processor = processorLoad(busiest);
        double roundTrip = roundTripLoad(furthest);
        double used = Math.max(link, processor);
        if (slowest.roundSteps() < ONE_STEP && hasLongSteps()) {
            if (used <= HIGH && roundTrip < HIGH) {
                return ofLongSteps();
            }
        } else if (slowest.turnSteps() < ONE_STEP && used < FULL) {
            return workers.stream().allMatch(each -> each.trainShare() >= TRAINS) ? ofSteps() : Advice.UNCLEAR;
        }
        if (slowest.turnSteps() < ONE_STEP) {
            return Advice.UNCLEAR; // No remedy alone can shorten a turn of one step.
        }
        // Rounds in flight hide the round trip, so a full link or processor comes first.
        if (link >= Math.max(FULL, LEAD * processor)) {
            return links.advice();
        }
        if (processor >= Math.max(FULL, LEAD * link) || leads(processor, Math.max(link, roundTrip))) {
            return ofProcessor(busiest);
        }
        return used < FULL && leads(roundTrip, used) ? ofRoundTrip(furthest) : Advice.UNCLEAR;
    }

    private static boolean leads(double load, double others) {
        return load >= Math.max(HIGH, WIDE_LEAD * others);
    }

    private static double processorLoad(Workload worker) {
        return Math.max(worker.busyShare(), copyLoad(worker));
    }

    /** The settings keep a script's pauses below a share of its time. Pauses that are well below that share lengthen no round. */
    private static double copyLoad(Workload worker) {
        double load = Math.min(1, worker.copyShare() / RoundCosts.PAUSE_SHARE);
        return load < FULL ? 0 : load;
    }

    private static double roundTripLoad(Workload worker) {
        return Double.isNaN(worker.roundTrip()) ? 0 : worker.roundTrip() / worker.roundSeconds();
    }

    private boolean hasLongSteps() {
        return !quick.isEmpty() && slowest.stepSeconds() >= WIDE_LEAD * nextStepSeconds();
    }

    private double nextStepSeconds() {
        return highest(quick, Workload::stepSeconds).stepSeconds();
    }

    private Advice ofPace() {
        return ofSlowMachine(
                "The others wait for %s of their time. With pace=\"own\" in laconic.sync or laconic.prepare, nobody waits."
                        .formatted(percent(mean(quick, Workload::heldShare))));
    }

    private Advice ofLongSteps() {
        return ofSlowMachine("Each round waits for such a step. Faster hardware there shortens the sync interval.");
    }

    private Advice ofSlowMachine(String consequence) {
        List<Integer> numbers = slow.stream().map(Workload::worker).toList();
        return new Advice(
                Cause.SLOW_MACHINE,
                numbers,
                "The slow steps of %s limit this run: they take %s, and the others' at most %s. %s"
                        .formatted(named(numbers), time(slowest.stepSeconds()), time(nextStepSeconds()), consequence));
    }

    private Advice ofSteps() {
        return new Advice(
                Cause.STEPS,
                List.of(),
                "Only the script's steps limit this run: the workers train for %s of their time, and the whole model travels within a step of %s. %s"
                        .formatted(
                                percent(mean(workers, Workload::trainShare)),
                                time(slowest.stepSeconds()),
                                "Add machines, or take faster ones."));
    }

    /** Equal machines are about equally busy. The advice then names them all, and not by turns the one that happens to lead. */
    private Advice ofProcessor(Workload busiest) {
        List<Integer> numbers = workers.stream()
                .filter(each -> LEAD * processorLoad(each) > processorLoad(busiest))
                .map(Workload::worker)
                .toList();
        boolean isOnlyServer = numbers.size() == 1
                && workers.stream().filter(Workload::serves).toList().equals(List.of(busiest));
        String subject = numbers.size() > 1
                ? "The processors of " + named(numbers) + " limit this run: "
                : "The processor of " + (isOnlyServer ? "the server, at " + named(numbers) + "," : named(numbers))
                        + " limits this run: ";
        String passes = "Laconic's passes over the model take " + percent(busiest.busyShare()) + " of the time";
        String rest;
        if (copyLoad(busiest) > busiest.busyShare()) {
            rest = "copying and merging pause the script for " + percent(busiest.copyShare())
                    + " of its time, and a shorter sync interval would cost more. Train fewer parameters, or take faster hardware.";
        } else if (busiest.coreShare() < OWN_CORE) {
            rest = passes + ", and get a core for only " + percent(busiest.coreShare())
                    + " of that. Leave more cores to Laconic there.";
        } else {
            rest = passes + ". "
                    + (isOnlyServer
                            ? "Let more machines serve the model with --listen."
                            : "More or faster cores there shorten the sync interval.");
        }
        return new Advice(Cause.PROCESSOR, numbers, subject + rest);
    }

    private static Advice ofRoundTrip(Workload furthest) {
        return new Advice(
                Cause.ROUND_TRIP,
                List.of(),
                "The round trip limits this run: it takes %s to worker %s, and a round takes %s. Take machines that are nearer to each other."
                        .formatted(time(furthest.roundTrip()), furthest.worker(), time(furthest.roundSeconds())));
    }

    private static Workload highest(List<Workload> workers, ToDoubleFunction<Workload> figure) {
        return Collections.max(workers, Comparator.comparingDouble(figure));
    }

    private static double mean(List<Workload> workers, ToDoubleFunction<Workload> figure) {
        return workers.stream().mapToDouble(figure).average().orElseThrow();
    }
}
