package laconic.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import laconic.experiment.FaultsConfig;
import laconic.node.Row;
import laconic.node.event.Fault;
import laconic.node.event.LoopProgress;
import laconic.report.directory.IncidentMark;
import laconic.report.directory.NumberText;

/** Puts the injected faults of a run into words, and what each has cost. */
public final class FaultSummary {

    /** A cluster may notice a short crash this long after its end. */
    private static final double NOTICE_SECONDS = 20;

    private static final double NANOS = 1e9;
    private static final double SAME_SECONDS = 1e-6;

    private final Collection<IncidentMark> marks;
    private final LoopProgress workers;
    private final NavigableMap<Double, Double> steps;

    FaultSummary(Collection<IncidentMark> marks, LoopProgress progress) {
        this.marks = marks;
        workers = progress.merged();
        steps = progress.overTime(each -> each.position(LoopProgress.Field.STEP));
    }

    /** A phrase for each fault that concerns these workers. */
    public static List<String> planned(FaultsConfig faults, IntPredicate workers) {
        Stream<String> timed = faults.timed().stream()
                .filter(each -> each.workers().stream().anyMatch(workers::test))
                .map(faults::describe);
        return Stream.concat(ofMessages(faults, workers).stream(), timed).toList();
    }

    private static Optional<String> ofMessages(FaultsConfig faults, IntPredicate workers) {
        List<String> parts = new ArrayList<>();
        addShare(parts, "loss", faults.odds().loss());
        addShare(parts, "duplication", faults.odds().duplicate());
        addShare(parts, "reordering", faults.odds().reorder());
        addShare(parts, "corruption", faults.odds().corrupt());
        if (faults.odds().delayNanos() > 0) {
            parts.add("a mean delay of " + Fault.time(faults.odds().delayNanos()));
        }
        if (faults.queue() > 0) {
            parts.add("queues of length " + faults.queue());
        }
        faults.slow().stream()
                .filter(each -> each.workers().stream().anyMatch(workers::test))
                .forEach(each -> parts.add(
                        "a delay of " + Fault.time(each.delayNanos()) + " at " + Fault.names(each.workers())));
        String until = faults.untilNanos() < Long.MAX_VALUE ? " until " + Fault.time(faults.untilNanos()) : "";
        return parts.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", parts) + until);
    }

    private static void addShare(List<String> parts, String name, double share) {
        if (share > 0) {
            parts.add(NumberText.number(100 * share, 4) + " % message " + name);
        }
    }

    /** A sentence for the faults of messages, and one for each timed fault that has begun. */
    List<String> costs(FaultsConfig faults, Row last) {
        Optional<String> messages = ofMessages(faults, worker -> true).map(each -> each + ": " + exchange(last) + ".");
        List<Fault> begun = faults.timed().stream()
                .filter(each -> !beginnings(each, faults, marks).isEmpty())
                .toList();
        double first = begun.isEmpty()
                ? 0
                : beginnings(begun.getFirst(), faults, marks).getFirst().timeS();
        return Stream.concat(messages.stream(), begun.stream().map(each -> cost(each, faults, first)))
                .toList();
    }

    /** The time of the first step, once for each hub of the run. */
    static DoubleStream firstSteps(Collection<IncidentMark> marks) {
        return marks.stream()
                .filter(each -> each.kind().equals(IncidentMark.FIRST_STEP))
                .mapToDouble(IncidentMark::timeS);
    }

    /** The marks of a fault's start, one for each worker that it has hit. */
    static List<IncidentMark> beginnings(Fault fault, FaultsConfig faults, Collection<IncidentMark> marks) {
        double[] origins = faults.fromFirstStep() ? firstSteps(marks).toArray() : new double[] {0};
        return marks.stream()
                .filter(each -> each.kind().equals(fault.kind().start()))
                .filter(each -> DoubleStream.of(origins)
                        .anyMatch(origin -> Math.abs(origin + fault.atNanos() / NANOS - each.timeS()) < SAME_SECONDS))
                .toList();
    }

    private String exchange(Row last) {
        if (last.round() == 0 || workers.lines().isEmpty()) {
            return "the run has not measured its exchange";
        }
        return String.format(
                Locale.ROOT,
                "a round took %s, the workers waited %.0f %% of their time for the link, and repairs took %s",
                NumberText.duration(last.nanos() / NANOS / last.round()),
                100 * workers.mean(LoopProgress.Field.LINK_WAIT_SHARE),
                Units.bits(last.resyncBits()));
    }

    private String cost(Fault fault, FaultsConfig faults, double firstFault) {
        List<IncidentMark> begun = beginnings(fault, faults, marks);
        double at = begun.getFirst().timeS();
        double origin = at - fault.atNanos() / NANOS;
        double back = origin + fault.backNanos() / NANOS;
        List<Integer> hit = begun.stream().map(IncidentMark::node).distinct().toList();
        List<String> parts = new ArrayList<>();
        double whole = back;
        for (int worker : hit.containsAll(fault.workers()) ? fault.workers() : hit) {
            IncidentMark lost = first(Absences.LOST, worker, at);
            if (lost != null && lost.timeS() <= back + NOTICE_SECONDS) {
                IncidentMark returned = first(Absences.RETURNED, worker, lost.timeS());
                parts.add("worker " + worker + " counted as lost from " + Math.round(lost.timeS() - origin) + " s to "
                        + (returned == null ? "the end" : Math.round(returned.timeS() - origin) + " s"));
                whole = Math.max(whole, returned == null ? Double.POSITIVE_INFINITY : returned.timeS());
            }
        }
        String none =
                fault.kind() == Fault.Kind.SPOIL ? "the warnings name any bad update" : "no worker counted as lost";
        String absences = parts.isEmpty() ? none : String.join(", and ", parts);
        return faults.describe(fault) + ": " + absences + speed(at, whole, firstFault) + ".";
    }

    /** Null for none. */
    private IncidentMark first(Set<String> kinds, int worker, double from) {
        return marks.stream()
                .filter(each -> kinds.contains(each.kind()) && each.node() == worker && each.timeS() >= from)
                .findFirst()
                .orElse(null);
    }

    /** Compares the speed in a span with the median before the first timed fault, which the start hardly lowers; empty without enough measurements. */
    private String speed(double from, double to, double firstFault) {
        Map.Entry<Double, Double> start = steps.floorEntry(from);
        Map.Entry<Double, Double> end = steps.ceilingEntry(to) == null ? steps.lastEntry() : steps.ceilingEntry(to);
        double[] before = steps.headMap(firstFault, true).entrySet().stream()
                .skip(1)
                .mapToDouble(each -> rate(steps.lowerEntry(each.getKey()), each))
                .sorted()
                .toArray();
        return before.length == 0 || start.equals(end)
                ? ""
                : "; the run took " + NumberText.number(rate(start, end), 3) + " steps a second, and "
                        + NumberText.number(before[before.length / 2], 3) + " before the first timed fault";
    }

    private static double rate(Map.Entry<Double, Double> from, Map.Entry<Double, Double> to) {
        return (to.getValue() - from.getValue()) / (to.getKey() - from.getKey());
    }
}
