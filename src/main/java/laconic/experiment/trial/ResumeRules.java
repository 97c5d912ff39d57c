package laconic.experiment.trial;

import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import laconic.experiment.BadInputException;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.experiment.MethodKeys;
import laconic.method.StepSize;
import laconic.node.Stop;
import laconic.node.event.Count;

/** Checks which settings may change when a run is resumed: stop criteria, retention, and the step sizes of future rounds. */
public final class ResumeRules {

    private static final String CHANGING = "(stop|keep)(\\..*)?";
    private static final String STEP = "method\\.step(\\..*)?";

    private ResumeRules() {}

    /**
     * Refuses changes under which the resumed run would differ from a run that had them from the start.
     *
     * @param done completed rounds
     * @param ended the stop reason in the run's summary; empty if the run has not ended
     * @throws BadInputException with one sentence
     */
    public static void check(Experiment before, Experiment after, long done, String ended) {
        Map<String, String> old = Experiment.values(before.text());
        Map<String, String> changed = Experiment.values(after.text());
        TreeSet<String> keys = new TreeSet<>(old.keySet());
        keys.addAll(changed.keySet());
        keys.removeIf(key -> Objects.equals(old.get(key), changed.get(key)));
        boolean steps = MethodKeys.takesSteps(after.method().entry());
        for (String key : keys) {
            if (!key.matches(steps ? CHANGING + "|" + STEP : CHANGING)) {
                throw new BadInputException("--set " + key
                        + ": it stays as it is when a run goes on; what may change are the keys of stop and keep"
                        + (steps ? ", and method.step" : ""));
            }
        }
        Stop stop = after.stop();
        if (stop.rounds() <= done) {
            throw new BadInputException("stop.rounds = " + stop.rounds() + ": the run has done "
                    + Count.of(done, "round") + "; --set stop.rounds=… gives it more");
        }
        String criterion = "stop." + ended.replaceFirst(" .*", "");
        if (old.containsKey(criterion) && !keys.contains(criterion)) {
            throw new BadInputException("the run has ended by " + criterion + " = " + old.get(criterion)
                    + ", which --set " + criterion + "=… has to change, too");
        }
        if (steps) {
            check(steps(before), steps(after), done);
        }
    }

    private static StepSize steps(Experiment experiment) {
        return experiment.method().settings().get(MethodKeys.STEP).sizes();
    }

    private static void check(StepSize before, StepSize after, long done) {
        for (long t = 0; t < done; t++) {
            if (before.at(t) != after.at(t)) {
                throw new BadInputException(
                        "method.step: round " + t + " would have had the step " + Decimal.exact(after.at(t))
                                + " instead of " + Decimal.exact(before.at(t)) + "; only steps after the " + done
                                + " rounds that are done can change, as with { type = steps, size = …, at = ["
                                + (done + 1) + "] }");
            }
        }
        if (after.at(done) == 0) {
            throw new BadInputException("method.step is 0 from round " + done
                    + " on, so that more rounds change nothing: the schedule has come to its end; a new run with problem.start"
                    + " = model.npz begins with this one's model");
        }
    }
}
