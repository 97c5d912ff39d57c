package laconic.experiment;

import laconic.process.calibration.Calibration;

/**
 * The facts about a user's script that a method needs: whether it has a training loop, and its calibration. The calibration chooses the
 * automatic settings; it is null if the experiment sets them, or the script runs elsewhere.
 */
public record ScriptKind(boolean loop, Calibration calibration) {}
