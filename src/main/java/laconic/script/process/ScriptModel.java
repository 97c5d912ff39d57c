package laconic.script.process;

import laconic.script.choice.LocalStepPlan;

/**
 * Bundles a script's processes, evaluator and training settings on one machine, and creates each worker's source of gradients.
 *
 * @param isAlone whether the whole run is in this JVM
 */
public record ScriptModel(
        ModelProcesses processes,
        ScriptEvaluator evaluator,
        LocalStepPlan rounds,
        double weightDecay,
        boolean isAlone) {

    public WorkerModel<?> worker(int number) {
        return description().loop()
                ? new LoopModel(processes, evaluator, number, rounds)
                : new ServedModel(processes, evaluator, number, rounds.steps(), weightDecay);
    }

    /** Gives the same processes another plan. Call it before any request. */
    public ScriptModel with(LocalStepPlan plan) {
        processes.setAutomatic(
                plan.automatic(description().unstacked(), description().ownData()));
        return new ScriptModel(processes, evaluator, plan, weightDecay, isAlone);
    }

    public ModelDescription description() {
        return processes.begun().join();
    }
}
