package laconic.app.advise;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.process.calibration.AutomaticChoice;
import laconic.trial.Trial;

/**
 * The local steps and compression that the automatic settings would choose for a training loop on a given link.
 *
 * @param step seconds of the script's step
 * @param exchange seconds of one exchange with the chosen settings
 */
public record LoopAdvice(AutomaticChoice choice, double step, double exchange) {

    /** The overrides for probing an experiment that has automatic settings. */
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

    public String text() {
        return "the automatic settings here: " + choice.explained(step, exchange) + "\n" + choice.keys();
    }

    public Map<String, Object> fields() {
        return new TreeMap<>(
                Map.of("local_steps", choice.steps(), "ratio", choice.ratio(), "step_s", step, "exchange_s", exchange));
    }
}
