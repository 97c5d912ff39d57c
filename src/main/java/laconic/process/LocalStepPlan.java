package laconic.process;

import laconic.process.calibration.Calibration;

/**
 * How many local steps a worker takes in a round, and how it merges the server's answer into its model.
 *
 * @param steps local steps in a round; 0 for gradients, or {@link #AUTO}
 * @param delay steps that a training loop takes between its uplink and the merge, or {@link #AUTO}
 * @param residualInModel whether what a training loop has not sent stays in its model
 */
public record LocalStepPlan(int steps, int delay, boolean residualInModel) {

    /** Marks a number that the run chooses itself. */
    public static final int AUTO = -1;

    /** Whether a {@link Calibration} chooses steps and compression. */
    public boolean isAutomatic() {
        return steps == AUTO;
    }

    /** Whether a training loop merges each answer into its model. Otherwise the answer replaces the model. */
    boolean merges() {
        return delay != 0 || residualInModel;
    }
}
