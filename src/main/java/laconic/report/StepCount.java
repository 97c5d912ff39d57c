package laconic.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import laconic.node.event.RunEvent;
import laconic.node.event.Tally;
import laconic.report.directory.SiteSummary;

/**
 * Compares the steps that a script has asked for with those that have reached the model.
 *
 * @param asked 0 if not known
 * @param causes of a shortfall, as clauses. They leave out a script's own early end
 */
record StepCount(long asked, long trained, List<String> causes) {

    /**
     * @param rowsTrained as in {@link Setbacks}
     * @param isEarly whether the scripts have chosen to end before their last step
     * @param hasLostWorker whether a worker was lost in this run directory
     */
    static StepCount of(
            Tally tally,
            RunEvent.Untrained untrained,
            OptionalDouble rowsTrained,
            boolean isEarly,
            boolean hasLostWorker) {
        List<String> causes = new ArrayList<>();
        long late = (long) Math.ceil(untrained.lost() / tally.numbersInStep());
        long bad = (long) Math.ceil(untrained.leftOut() / tally.numbersInStep());
        long spoiled = (long) Math.ceil(tally.lost());
        add(
                causes,
                isEarly ? 0 : tally.asked() - tally.reached(),
                "never taken, because the scripts have ended at step " + tally.reached());
        add(
                causes,
                late,
                hasLostWorker
                        ? "lost with a worker that failed or was cut off, too late for the others to repeat"
                        : "not dealt again after a stop or a bad update, because the scripts had left that loop");
        add(causes, bad, "left out for a NaN, an infinity or far too large a change");
        add(causes, spoiled, "not finite or far too large");
        return new StepCount(
                tally.asked(),
                Math.max(0, Math.round(tally.reached() * rowsTrained.orElse(1)) - late - bad - spoiled),
                causes);
    }

    /**
     * This count without the steps of absent sites. If a dealer has counted each site's steps, their sum holds: after a {@code break}, or a
     * change of the sites, the scripts' position is no exact count.
     */
    StepCount without(SiteSummary sites) {
        List<String> all = new ArrayList<>(causes);
        long left = trained;
        for (SiteSummary.Entry site : sites.entries()) {
            long skipped = site.skipped() == null ? 0 : site.skipped();
            add(all, skipped, "skipped while " + site.name() + " was absent");
            left -= skipped;
        }
        return new StepCount(asked, sites.dealtSteps().orElse(Math.max(0, left)), all);
    }

    private static void add(List<String> causes, long steps, String why) {
        if (steps > 0) {
            causes.add(steps + (steps == 1 ? " was " : " were ") + why);
        }
    }

    /** The sentence on a shortfall; empty without one. */
    List<String> shortfall() {
        return causes.isEmpty()
                ? List.of()
                : List.of("Only " + trained + (asked > 0 ? " of " + asked : "") + " steps have reached the model: "
                        + String.join("; ", causes) + ".");
    }

    /** Adds the fields of {@code summary.json}. */
    void addTo(Map<String, Object> summary) {
        if (asked > 0) {
            summary.put("steps_asked", asked);
        }
        summary.put("steps_trained", trained);
    }
}
