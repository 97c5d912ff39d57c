package laconic.process;

/**
 * A script's model on a machine that runs the script: its processes, and the settings that all its workers share.
 *
 * @param isAlone whether the whole run is in this JVM
 */
public record ScriptModel(
        ModelProcesses processes,
        ScriptEvaluator evaluator,
        LocalStepPlan rounds,
        double weightDecay,
        boolean isAlone) {

    /** The source of one worker's gradients. */
    public WorkerModel worker(int number) {
        return new WorkerModel(processes, evaluator, number, rounds, weightDecay);
    }

    /** What the first process has reported about the model. */
    public ModelDescription description() {
        return processes.begun().join();
    }
}
