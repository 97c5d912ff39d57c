package laconic.script.hub;

import java.util.List;
import java.util.Map;
import laconic.node.event.WorkerNames;

/** A script's refusal or error that ends the run. Every machine's terminal shows the sentence, so it must say whose script that is. */
record ScriptFailure(int worker, String reason) {

    /**
     * Suppose that worker 0 is refused because "the script of worker 1 has not come that far". The user must then read worker 1's error.
     *
     * @param errors by worker, of the scripts that have ended with one
     */
    ScriptFailure cause(Map<Integer, String> errors) {
        List<Integer> blamed = WorkerNames.numbersIn(reason);
        return blamed.stream()
                .filter(other -> !blamed.contains(worker) && errors.containsKey(other))
                .findFirst()
                .map(other -> new ScriptFailure(other, errors.get(other)))
                .orElse(this);
    }

    /** Workers without names run in one process, from one script. */
    String sentence(WorkerNames names) {
        boolean needsName = names.byWorker().size() > 1 && !names.isAnyIn(reason);
        return needsName ? "worker " + worker + ": " + reason : reason;
    }
}
