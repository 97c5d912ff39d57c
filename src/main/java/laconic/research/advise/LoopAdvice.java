package laconic.research.advise;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.compress.BlockSigns;
import laconic.experiment.trial.Trial;
import laconic.node.slice.SliceLayout;
import laconic.script.choice.AutomaticChoice;
import laconic.script.choice.RoundCosts;
import laconic.script.choice.ServerRule;
import laconic.script.choice.UplinkFactors;
import laconic.script.process.ModelDescription;

/**
 * The local steps, fragments and bits that the automatic settings would choose for a training loop on a given link.
 *
 * @param step seconds of the script's step
 * @param exchange seconds of one exchange with the chosen settings
 * @param rank of the uplinks' low-rank part; 0 for none
 */
public record LoopAdvice(AutomaticChoice choice, int workers, double step, double exchange, int rank) {

    /** About how long a loop stops to copy and merge one parameter. */
    private static final double PAUSE_SECONDS = 1e-9;

    /** The overrides for probing an experiment that has automatic settings. */
    public static final List<String> PROBED = List.of(
            "local={ steps = 4 }",
            new AutomaticChoice(1, 1, 1).method(ServerRule.SPLIT).replaceFirst(" ", "="),
            "fragments=1",
            "slices=null",
            "slice-shares=null",
            "slice-parts=null",
            "stop={ rounds = 16 }",
            "evaluate.every=16");

    /** @param link of each member, which has a slice */
    public static LoopAdvice of(Probe probe, Link link) {
        Trial trial = probe.trial();
        double step = probe.gradientSeconds() / trial.localSteps();
        double fixed = 2 * link.latencySeconds() + link.lostSeconds(trial.n() * (trial.n() - 1.0), 2);
        double work = Math.max(0, probe.pathSeconds() - probe.gradientSeconds()); // for signs of the whole model
        ModelDescription model = trial.script().orElseThrow().description();
        UplinkFactors factors = model.ownData()
                ? UplinkFactors.of(model.unstacked(), equalSlices(trial.n(), trial.dimension()))
                : UplinkFactors.NONE;
        double perLoad = work / BlockSigns.OVERHEAD
                + bitsPerLoad(trial.n(), trial.dimension(), factors) / Math.min(link.up(), link.down());
        return of(trial.n(), trial.dimension(), model.ownPace(), step, fixed, perLoad, factors.rank());
    }

    private static long[] equalSlices(int workers, long dimension) {
        return SliceLayout.equal((int) Math.min(workers, dimension), workers).bounds(dimension);
    }

    /** What a member sends: its uplinks, which have the factors, and its slice's downlinks. */
    static double bitsPerLoad(int workers, long dimension, UplinkFactors factors) {
        return (2 + factors.assumedBitsPerEntry() / BlockSigns.OVERHEAD) * (workers - 1) / workers * dimension;
    }

    /** The times are those of {@link RoundCosts}. */
    static LoopAdvice of(
            int workers, long dimension, boolean ownPace, double step, double exchange, double perLoad, int rank) {
        double skew = ownPace ? RoundCosts.skewAtOwnPace(workers, step) : 0;
        AutomaticChoice choice = AutomaticChoice.of(
                new RoundCosts(step, skew, exchange, perLoad, 0, PAUSE_SECONDS * dimension),
                (dimension - 1) / workers + 1,
                Double.POSITIVE_INFINITY);
        return new LoopAdvice(choice, workers, step, exchange + perLoad * choice.load(), rank);
    }

    public String text() {
        return "the automatic settings here: " + choice.explained(ServerRule.SPLIT, rank, false, step, exchange)
                + "\nworkers = " + workers + "\n" + choice.keys(ServerRule.SPLIT, rank);
    }

    public Map<String, Object> fields() {
        return new TreeMap<>(Map.of(
                "local_steps",
                choice.steps(),
                "fragments",
                choice.fragments(),
                "bits",
                choice.bits(),
                "ratio",
                1.0 / choice.fragments(),
                "step_s",
                step,
                "exchange_s",
                exchange));
    }
}
