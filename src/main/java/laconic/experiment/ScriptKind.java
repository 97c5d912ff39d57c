package laconic.experiment;

import laconic.process.calibration.Calibration;

/**
 * What a method must know of the script that it trains.
 *
 * @param loop whether the script has a training loop
 * @param calibration that chooses the settings; null where the experiment says them, or the script runs elsewhere
 */
public record ScriptKind(boolean loop, Calibration calibration) {}
