package laconic.node.slice;

import java.util.function.IntFunction;
import laconic.node.Plan;
import laconic.node.evaluation.Cadence;
import laconic.node.server.Participation;

/**
 * The settings that all nodes share in a run whose server is sharded into slices.
 *
 * @param plans one for each slice, with its own random numbers
 * @param participation the same for all slices, so that they sample the same workers
 * @param rounds the last round
 * @param checkpointEvery the least number of rounds between a worker's checkpoints
 * @param sendsModel whether the hub receives the model for each evaluation; otherwise the workers hold it
 * @param hasFragments whether a round carries only a part of the model
 * @param workersMin the workers that suffice to return to a checkpoint
 */
public record SliceSetup(
        Slices slices,
        Plan plan,
        IntFunction<Plan> plans,
        Participation participation,
        Cadence cadence,
        long rounds,
        long checkpointEvery,
        boolean sendsModel,
        boolean hasFragments,
        int workersMin) {

    /**
     * Whether workers return beside the rounds, and slices move at once with their residuals. With fragments, the whole model takes as long
     * as hundreds of rounds. With sampling, a slice's next host may not have its newest model.
     */
    boolean returnsInBackground() {
        return hasFragments && participation.sampling().probability() == 1;
    }

    /** Whether every round waits for every worker that can be reached. */
    boolean waitsForAll() {
        return participation.sampling().probability() == 1
                && participation.deadline().equals(Participation.Deadline.NONE);
    }

    /**
     * Whether a worker has one model for life, and catches up range by range. That is for training loops, whose machines all have
     * one release.
     */
    boolean fetchesInPlace() {
        return returnsInBackground() && slices.methods().get(0).leavesResidual();
    }

    /** Whether this round's uplinks may be those of an {@link Overlap}. An evaluation or the end after the round needs idle scripts. */
    boolean allowsEarlyUplinks(long round) {
        return fetchesInPlace()
                && waitsForAll()
                && round + 1 < rounds
                && cadence.atEachPause().lastIncluded(round + 1) <= round;
    }

    /**
     * The room for old answers. More than the model's bytes would save nothing. With an eighth less, a machine that trains with Adam stays
     * below 32 bytes a parameter.
     */
    public static long answerBytes(long modelBytes) {
        return modelBytes - modelBytes / 8;
    }

    /** The size of a worker's replicas. */
    long modelBytes() {
        long each = slices.methods().get(0).streams().get(0).isPacked() ? Float.BYTES : Double.BYTES;
        return each * slices.bounds()[slices.count()];
    }
}
