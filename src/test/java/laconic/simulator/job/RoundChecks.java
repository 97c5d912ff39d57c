package laconic.simulator.job;

import static laconic.simulator.job.MainJob.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import laconic.compress.Fragments;
import laconic.math.ModelSpan;
import laconic.math.Ranges;
import laconic.script.choice.RoundSettings;

/**
 * What a real script expects of its worker's rounds, also if two of them are in flight. One {@link StandInLoop} has one of these.
 *
 * <ul>
 * <li>The worker reads only the coordinates that it has asked for, and only until its next request.
 * <li>Without a failure, the common model stays as it is from a request until its report.
 * <li>Without a failure, a step is in the common model after the number of rounds that the requests name, as {@code lanes.py} counts them.
 * </ul>
 */
final class RoundChecks {

    private final Scripts scripts;
    private final RoundSettings settings;
    private final Fragments fragments;

    /** For each reported step, the round whose model must have it. */
    private final Map<Long, Long> due = new HashMap<>();

    private final List<ModelSpan> served = new ArrayList<>();
    private List<Integer> turn = List.of(1, 0);
    private double[] report = {};
    private long digest;

    RoundChecks(Scripts scripts, RoundSettings settings) {
        this.scripts = scripts;
        this.settings = settings;
        fragments = scripts.fragments(settings);
    }

    /** As {@link laconic.node.Gradients#serve}. */
    List<ModelSpan> serve(long round, boolean thisRound, boolean nextRound) {
        boolean isAhead = nextRound && (scripts.alwaysOverlaps || settings.reportsAhead(round));
        List<ModelSpan> next = isAhead ? fragments.spans(round + 1) : List.of();
        served.clear();
        served.addAll(thisRound ? fragments.spans(round) : List.of());
        served.addAll(next);
        scripts.earlyRounds += thisRound ? 0 : 1;
        return next;
    }

    void onRequest(long round, Ranges model, LongPredicate isUnsent) {
        Arrays.fill(report, Double.NaN);
        digest = model.digest(0);
        due.forEach((step, by) -> require(
                !scripts.isUndisturbed || by > round || !isUnsent.test(step),
                "step " + step + " is not in the model of round " + round));
        due.values().removeIf(by -> by <= round);
        List<Integer> now =
                List.of(fragments.period(round), scripts.alwaysOverlaps || settings.overlaps(round) ? 1 : 0);
        if (!now.equals(turn)) {
            turn = now;
            due.replaceAll((step, by) -> dueAfter(round));
        }
    }

    private long dueAfter(long round) {
        return round + turn.get(0) + turn.get(1);
    }

    /** Returns the report, which has a NaN wherever the worker has not asked. */
    double[] onReport(long round, Ranges model, Iterable<Long> steps, double[] unsent) {
        require(!scripts.isUndisturbed || model.digest(0) == digest, "the model has changed during round " + round);
        steps.forEach(step -> due.putIfAbsent(step, dueAfter(round)));
        report = new double[unsent.length];
        Arrays.fill(report, Double.NaN);
        served.stream()
                .map(span -> span.within(ModelSpan.all(unsent.length)))
                .forEach(span -> System.arraycopy(unsent, span.from(), report, span.from(), span.length()));
        return report;
    }
}
