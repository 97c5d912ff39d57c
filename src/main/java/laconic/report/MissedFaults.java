package laconic.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.node.Column;
import laconic.node.Row;
import laconic.node.event.Fault;
import laconic.report.directory.IncidentMark;
import laconic.report.directory.NumberText;

/** Finds the injected faults of an ended run that have hit nothing. A comparison of methods under such a fault would mislead. */
final class MissedFaults {

    private static final double NANOS = 1e9;

    /** A limit has no effect if all bits of the run would pass in this share of its time. */
    private static final double IDLE_SHARE = 0.01;

    private static final String EARLY = "; with faults.from = first-step its times count from there";

    private final Experiment experiment;
    private final FaultsConfig faults;
    private final Collection<IncidentMark> marks;
    private final List<Row> rows;
    private final Row last;
    private final boolean isSimulated;

    /** In seconds of the run; NaN if a script's run has no mark of it. Nothing else needs time to load. */
    private final double firstStep;

    MissedFaults(Experiment experiment, Collection<IncidentMark> marks, List<Row> rows, boolean isSimulated) {
        this.experiment = experiment;
        this.marks = marks;
        this.rows = rows;
        last = rows.getLast();
        this.isSimulated = isSimulated;
        faults = experiment.faults();
        firstStep = isSimulated || !experiment.hasScript()
                ? 0
                : FaultSummary.firstSteps(marks).findFirst().orElse(Double.NaN);
    }

    /** One sentence for each. */
    List<String> sentences() {
        List<String> all = new ArrayList<>();
        for (Fault fault : faults.timed()) {
            why(fault).ifPresent(why -> all.add(sentence(faults.describe(fault), why)));
        }
        boolean hasOdds =
                !faults.odds().none() || faults.queue() > 0 || !faults.slow().isEmpty();
        if (hasOdds && isEarly(faults.untilNanos())) {
            all.add(sentence("the messages' faults until " + Fault.time(faults.untilNanos()), early()));
        }
        if (!isSimulated && !faults.disk().equals(FaultsConfig.Disk.FAST)) {
            all.add(sentence("the server's disk", "Only laconic simulate injects that"));
        }
        return all;
    }

    private static String sentence(String fault, String why) {
        return "An injected fault did not hit the training: " + fault + ". " + why + ".";
    }

    private Optional<String> why(Fault fault) {
        double origin = faults.fromFirstStep() ? firstStep : 0;
        double end = last.get(Column.TIME_S) - origin;
        boolean hasBegun = !FaultSummary.beginnings(fault, faults, marks).isEmpty();
        if (fault.kind() == Fault.Kind.BANDWIDTH && fault.atNanos() == 0 && !fault.heals()) {
            return Optional.empty(); // This describes a link, as --link does.
        }
        if (Double.isNaN(origin)) {
            return Optional.of("Not all workers have taken a step");
        }
        if (fault.atNanos() / NANOS > end && (isSimulated || !hasBegun)) {
            return Optional.of("The training ended at " + seconds(end));
        }
        if (isEarly(fault.backNanos())) {
            return Optional.of(early());
        }
        if (isSimulated && fault.kind() == Fault.Kind.SPOIL) {
            return Optional.of("Only a run in real time injects that");
        }
        if (!isSimulated && experiment.hasLoop() && !hasBegun
                || fault.workers().stream().allMatch(new Absences(marks)::hasNeverCome)) {
            return Optional.of("Its machine was away");
        }
        double span = Math.min(fault.backNanos() / NANOS, end) - fault.atNanos() / NANOS;
        boolean isIdle = fault.kind() == Fault.Kind.BANDWIDTH
                && faults.limitsOf(fault).allMatch(each -> each.bitsPerSecond() * span * IDLE_SHARE > bits());
        return isIdle ? Optional.of("The run sends far less than this rate") : Optional.empty();
    }

    private double bits() {
        return Math.max(last.totalBits(), Byte.SIZE * last.count(Column.WIRE_BYTES));
    }

    /** A fault may itself delay one worker's first step, while the others train. */
    private boolean isEarly(long backNanos) {
        return !faults.fromFirstStep()
                && backNanos / NANOS <= firstStep
                && rows.stream().noneMatch(row -> row.round() > 1 && row.nanos() < backNanos);
    }

    private String early() {
        return "It was over before the first step of all workers, at " + seconds(firstStep) + EARLY;
    }

    private static String seconds(double value) {
        return NumberText.number(value, 3) + " s";
    }
}
