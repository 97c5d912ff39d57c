package laconic.process;

import java.nio.file.Path;

/**
 * The settings of the run that one process of a training loop needs.
 *
 * @param process a number that no other process of this worker has
 * @param returning whether the run has begun without this process
 * @param sampled whether the run asks only some workers in a round
 * @param firstRound 0, or -1 for a method with a dense start
 * @param keepsEnd whether the run can get more rounds after its end
 * @param sliced whether the server is in slices, so that the hub may have no model
 * @param folder for what the loop's next process needs, also on a member that was started again; null for none
 */
public record LoopSettings(
        long process,
        boolean returning,
        boolean sampled,
        int firstRound,
        boolean keepsEnd,
        boolean sliced,
        Path folder) {}
