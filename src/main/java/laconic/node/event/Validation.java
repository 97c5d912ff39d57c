package laconic.node.event;

/**
 * The loss of an evaluation by a script's trainer.
 *
 * @param step the trainer's finished steps
 * @param accuracy as the trainer reports it; NaN for none
 */
public record Validation(long step, double loss, double accuracy) implements RunEvent {}
