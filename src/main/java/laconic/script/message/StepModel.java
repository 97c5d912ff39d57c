package laconic.script.message;

import laconic.compress.coding.Chunks;

/**
 * The model file of a run that is still training.
 *
 * @param step at which the script stood when its round began with that model
 */
public record StepModel(long step, Chunks file) {}
