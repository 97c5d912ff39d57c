package laconic.script.choice;

import java.util.List;
import laconic.compress.Fragments;
import laconic.compress.Senders;
import laconic.math.ModelLayer;
import laconic.node.slice.SliceLayout;

/**
 * How many local steps a worker takes in a round, which coordinates it sends, and how it merges the server's answer into its model.
 *
 * @param steps local steps in a round; 0 for gradients, or {@link #AUTO}
 * @param delay steps that a training loop takes between its uplink and the merge, or {@link #AUTO}
 * @param residualInModel whether what a training loop has not sent stays in its model
 * @param fragments the rounds of a turn, {@link #AUTO} or {@link #CHANGING}; 0 if the experiment has no fragments
 * @param slices one slice for one server, or none
 * @param rule of the automatic settings, which name it to the user
 */
public record LocalStepPlan(
        int steps,
        int delay,
        boolean residualInModel,
        int fragments,
        SliceLayout slices,
        RoundRule rule,
        Senders senders) {

    /** Marks a number that the run chooses itself. */
    public static final int AUTO = -1;

    /** Marks fragments that {@link ChangingSettings} draws. */
    public static final int CHANGING = -2;

    /** Whether a training loop merges each answer into its model. Otherwise the answer replaces the model. */
    public boolean merges() {
        return delay != 0 || residualInModel;
    }

    /** Whether training loops gossip in fragments. */
    public boolean gossips() {
        return rule instanceof GossipRule;
    }

    /** Whether the hub measures the rounds, and chooses their settings. */
    public boolean measuresRounds() {
        return steps == AUTO && (fragments != 0 || rule instanceof PresetRule);
    }

    /** Whether a round may have any number of a worker's steps, even none. With fixed settings a run repeats bit for bit instead. */
    public boolean allowsRoundsWithoutScript() {
        return measuresRounds() && delay == AUTO && residualInModel;
    }

    /** The automatic settings of a run; null if the experiment fixes the settings. */
    public RoundSettings automatic(List<ModelLayer> layers, boolean ownData) {
        if (steps != AUTO) {
            return null;
        }
        if (rule instanceof PresetRule) {
            return SettingsSchedule.ofSteps();
        }
        return fragments == 0
                ? new EarlierChoice()
                : new SettingsSchedule(slices, ModelLayer.size(layers), factors(layers, ownData), !gossips());
    }

    /** The hub's side of a {@link SettingsSchedule}; null for other settings. */
    public Calibration calibration(List<ModelLayer> layers, boolean ownData, long process) {
        return measuresRounds()
                ? new Calibration(rule, slices, ModelLayer.size(layers), factors(layers, ownData), process)
                : null;
    }

    private UplinkFactors factors(List<ModelLayer> layers, boolean ownData) {
        return ownData && rule instanceof ServerRule
                ? UplinkFactors.of(layers, slices.bounds(ModelLayer.size(layers)))
                : UplinkFactors.NONE;
    }

    /** The settings of a built-in problem; null unless they change. */
    public RoundSettings changing(long seed) {
        return fragments == CHANGING ? new ChangingSettings(seed, steps) : null;
    }

    /** @param automatic null if the experiment fixes the settings, or if no worker is on this machine */
    public Fragments fragments(long dimension, RoundSettings automatic) {
        return automatic == null
                ? new Fragments(
                        slices.bounds(dimension), round -> rule.fragments(Math.max(1, fragments)), round -> 1, senders)
                : new Fragments(
                        slices.bounds(dimension),
                        round -> rule.fragments(automatic.fragments(round)),
                        automatic::turns,
                        senders);
    }
}
