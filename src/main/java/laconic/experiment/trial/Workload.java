package laconic.experiment.trial;

import java.util.Optional;
import laconic.objective.Problem;
import laconic.script.process.ScriptModel;

/**
 * What a trial trains, and the part of it that is in this process.
 *
 * @param problem the problem that all nodes copy from
 * @param script empty if no script runs on this machine
 * @param rows for each node the numbers of its training samples, in its order; read only. Empty if this process has no data
 * @param memory empty for a built-in problem
 * @param optimumNote how exact the optimum is, or why there is none, in one sentence
 */
record Workload(
        Problem problem,
        Optional<ScriptModel> script,
        Optional<int[][]> rows,
        Optional<MemoryPlan> memory,
        String optimumNote) {

    Workload withoutMemory() {
        return new Workload(problem, script, rows, Optional.empty(), optimumNote);
    }
}
