package laconic.experiment;

import java.util.stream.Stream;
import laconic.node.evaluation.Cadence;

/** Turns the key {@code evaluate.every} into the rounds that are evaluated. */
public final class EvaluateConfig {

    /** The rounds between the regular pauses of {@code auto}. Those of the automatic settings are short. */
    private static final long REGULAR = 50;

    private static final long REGULAR_IF_AUTOMATIC = 500;

    /** A pause empties the link, and would spoil the first measurements of the automatic settings. */
    private static final long GAP_IF_AUTOMATIC = 16;

    private EvaluateConfig() {}

    static Cadence of(Settings experiment) {
        long every = experiment.get(ExperimentKeys.EVALUATE).get(ExperimentKeys.EVERY);
        if (every != LocalConfig.AUTO) {
            return Cadence.every(every);
        }
        Settings keep = experiment.get(ExperimentKeys.KEEP);
        Settings stop = experiment.get(ExperimentKeys.STOP);
        boolean isAutomatic = LocalConfig.isAutomatic(experiment);
        long usual = isAutomatic ? REGULAR_IF_AUTOMATIC : REGULAR;
        long kept = keep == null ? usual : keep.getOr(KeepConfig.EVERY, usual); // Only an evaluated model can be kept.
        boolean decides = keep != null && (keep.get(KeepConfig.EVERY) != null || keep.get(KeepConfig.BEST) != null)
                || Stream.of(StopConfig.GAP, StopConfig.METRIC).anyMatch(key -> stop.get(key) != null);
        return new Cadence(
                kept % usual == 0 ? usual : kept,
                decides,
                Cadence.Curve.AFFORDABLE,
                isAutomatic ? GAP_IF_AUTOMATIC : 1);
    }

    /** With a number in place of {@code auto}. That was the default of a script's run up to release 88ec26c3, and stored runs have it. */
    public static Experiment regular(Experiment experiment) {
        Settings all = experiment.settings();
        Settings evaluate =
                all.get(ExperimentKeys.EVALUATE).with(ExperimentKeys.EVERY, experiment.evaluateEvery(), null);
        return experiment.with(all.with(ExperimentKeys.EVALUATE, evaluate, null));
    }
}
