package laconic.job.host;

import java.util.BitSet;
import java.util.OptionalInt;
import laconic.actor.protocol.Control;
import laconic.experiment.trial.Trial;
import laconic.job.training.RunFolder;
import laconic.store.RunHead;
import laconic.store.RunLog;
import laconic.store.RunRecord;

/** A {@link Leader}'s right to act. An elected leader asks its voters: a call then throws {@link java.io.UncheckedIOException} if it was replaced. */
interface Mandate {

    /** The first machine of {@code --invite} or {@code --server} cannot be replaced, and asks nobody. */
    Mandate PERMANENT = new Mandate() {};

    /** The server has assembled the run. */
    default void onTrial(Trial trial) {}

    /** Returns when every successor will begin with this state of the hub, or with a later one. */
    default void commit(RunHead head, RunLog.Recovered state) {}

    /** Returns if this machine still leads. */
    default void confirm() {}

    default void onReachable(BitSet slots) {}

    /** A worker has written a checkpoint of this round. */
    default void onCheckpoint(long round) {}

    /** The words on what continues a run that is being stopped. */
    default String afterStop() {
        return RunFolder.JOIN_HINT;
    }

    /** As {@link laconic.actor.host.Program.Assembler#remainingMembers}. */
    default OptionalInt remainingMembers() {
        return OptionalInt.empty();
    }

    /** The worker whose output the terminal shows. */
    default int shownWorker() {
        return 0;
    }

    /**
     * All commands are about to end, and leave the run in this state.
     *
     * @param isKept false if the run has failed with nothing to keep, so that the same commands begin anew
     */
    default void onEnd(RunRecord.State state, boolean isKept, Control.Dismiss why) {}
}
