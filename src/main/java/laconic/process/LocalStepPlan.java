package laconic.process;

import laconic.process.calibration.Calibration;

/**
 * How a worker's local steps go with its exchanges.
 *
 * @param steps of a round; 0 for gradients, or {@link #AUTO}
 * @param delay steps that a training loop goes on before it merges the answer, or {@link #AUTO}
 * @param residualInModel whether what a training loop has not sent stays in its model
 */
public record LocalStepPlan(int steps, int delay, boolean residualInModel) {

    /** In place of a number that the run finds itself. */
    public static final int AUTO = -1;

    /** Whether a {@link Calibration} chooses steps and compression. */
    public boolean isAutomatic() {
        return steps == AUTO;
    }

    /** Whether a training loop merges each answer into its model, which else the answer replaces. */
    boolean merges() {
        return delay != 0 || residualInModel;
    }
}
