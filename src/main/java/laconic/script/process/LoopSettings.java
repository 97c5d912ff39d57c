package laconic.script.process;

import java.nio.file.Path;
import java.util.function.LongToDoubleFunction;

/**
 * The run's settings for one process of a training loop, such as whether it is rejoining and where it saves its state.
 *
 * @param returning whether the run began without this process
 * @param sampled whether only some workers take part in a round
 * @param hasDeadline whether a round may close without a slow worker
 * @param workersMin the workers that suffice to train
 * @param firstRound 0, or -1 for a method with a dense start
 * @param checkpointsAtEnd whether the finished run can be continued with more rounds
 * @param hasCheckpoints whether the workers store the model, because the hub does not
 * @param folder stores state for the loop's next process, and survives a member's restart; null for none
 * @param spoiling at a time of the run, the factor by which an injected fault multiplies the learning rate
 */
public record LoopSettings(
        boolean returning,
        boolean sampled,
        boolean hasDeadline,
        int workersMin,
        int firstRound,
        boolean checkpointsAtEnd,
        boolean hasCheckpoints,
        Path folder,
        LongToDoubleFunction spoiling) {}
