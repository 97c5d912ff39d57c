package laconic.app.advise;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.process.calibration.AutomaticChoice;
import laconic.trial.Trial;

/**
 * What the automatic settings would choose for a training loop on a link.
 *
 * @param step seconds of the script's step
 * @param exchange seconds of an exchange with the choice
 */
public record LoopAdvice(AutomaticChoice choice, double step, double exchange) {

    /** What to probe where the experiment leaves its settings to the run. */
    public static final List<String> PROBED = List.of(
            "local={ steps = 4 }",
            AutomaticChoice.FIRST.method().replaceFirst(" ", "="),
            "slices=null",
            "stop={ rounds = 16 }",
            "evaluate.every=16");

    /** @param link of each member, which has a slice */
    public static LoopAdvice of(Probe probe, Link link) {
        Trial trial = probe.trial();
        double step = probe.gradientSeconds() / trial.localSteps();
        double fixed = Math.max(0, probe.pathSeconds() - probe.gradientSeconds())
                + 2 * link.latencySeconds()
                + link.lostSeconds(trial.n() * (trial.n() - 1.0), 2);
        double perBit = 2.0 * (trial.n() - 1) / trial.n() * trial.dimension() / Math.min(link.up(), link.down());
        AutomaticChoice choice = AutomaticChoice.of(step, fixed, perBit, fixed + perBit * Float.SIZE);
        return new LoopAdvice(choice, step, fixed + perBit * AutomaticChoice.bits(choice.ratio()));
    }

    /** A sentence, and the keys of an experiment. */
    public String text() {
        return "the automatic settings here: " + choice.explained(step, exchange) + "\n" + choice.keys();
    }

    /** The fields of its line of JSON. */
    public Map<String, Object> fields() {
        return new TreeMap<>(
                Map.of("local_steps", choice.steps(), "ratio", choice.ratio(), "step_s", step, "exchange_s", exchange));
    }
}
