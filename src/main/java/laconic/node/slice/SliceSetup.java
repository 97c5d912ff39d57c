package laconic.node.slice;

import java.util.function.IntFunction;
import laconic.node.Plan;
import laconic.node.server.Participation;

/**
 * What all nodes of a run in slices agree on.
 *
 * @param plans one for each slice, with its own random choices
 * @param participation the same for all slices, so that they ask the same workers
 * @param rounds the last round
 * @param checkpointEvery rounds between a worker's checkpoints, at least
 * @param sendsModel whether the hub gets the model for each evaluation; else the workers hold it
 */
public record SliceSetup(
        Slices slices,
        Plan plan,
        IntFunction<Plan> plans,
        Participation participation,
        long evaluateEvery,
        long rounds,
        long checkpointEvery,
        boolean sendsModel) {

    /** Whether every round waits for every worker that can be reached. */
    boolean waitsForAll() {
        return participation.sampling().probability() == 1
                && participation.deadline().equals(Participation.Deadline.NONE);
    }
}
