package laconic.script.process;

import java.util.OptionalDouble;
import laconic.script.choice.LocalStepPlan;

/**
 * Bundles a script's processes, evaluator and training settings on one machine, and creates each worker's source of gradients.
 *
 * @param learningRate of a loop with a closure, from which the method has its step size; else empty
 * @param isAlone whether the whole run is in this JVM
 */
public record ScriptModel(
        ModelProcesses processes,
        ScriptEvaluator evaluator,
        LocalStepPlan rounds,
        double weightDecay,
        OptionalDouble learningRate,
        boolean isAlone) {

    public WorkerModel<?> worker(int number) {
        return description().loop()
                ? new LoopModel(processes, evaluator, number, rounds, learningRate)
                : new ServedModel(processes, evaluator, number, rounds.steps(), weightDecay);
    }

    /** Gives the same processes another plan. Call it before any request. */
    public ScriptModel with(LocalStepPlan plan, OptionalDouble rate) {
        processes.setAutomatic(
                plan.automatic(description().unstacked(), description().ownData()));
        return new ScriptModel(processes, evaluator, plan, weightDecay, rate, isAlone);
    }

    public ModelDescription description() {
        return processes.begun().join();
    }
}
