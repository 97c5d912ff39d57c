package laconic.job;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import laconic.script.message.KeptAtStop;
import laconic.store.RunRecord;

/** A leader's run directory and server, for one {@link Term}. The methods stand in the order of their calls. Those without a future do not block. */
public interface ServerPort {

    /** @param hasOwn whether this machine's own member is among them, if it trains */
    record Members(List<String> names, boolean hasOwn) {}

    /** @param isKept false if the run has failed with nothing to keep, so that the same commands begin anew */
    record Outcome(RunRecord.State state, boolean isKept) {}

    /** Completes when this machine itself is admitted to the server's endpoint. */
    CompletableFuture<Void> admission();

    /** Adds a sentence to the run's log, and returns at once. */
    default void record(String sentence) {}

    /** Opens or makes the run directory, and returns its path. */
    CompletableFuture<String> openDirectory(RunCopy before);

    /** Whether every live machine that trains has reached this leader. */
    boolean hasAllMachines();

    /** The number of live machines that train, with this one. */
    int trainingMachines();

    /** Whether members of the last server's cluster may be alive, but none has come. They would have a newer model than any checkpoint. */
    boolean lacksFormerMembers();

    /** Forgets the former members that have not come. Returns whether any remains. */
    CompletableFuture<Boolean> keepSurvivors();

    /**
     * Fills the directory as if the last leader had crashed on this machine. Returns whether the run's machines have their own data.
     *
     * @param warnings for the run's summary
     */
    CompletableFuture<Boolean> takeOver(RunCopy before, boolean hasSurvivors, List<String> warnings);

    /** @param remainingMembers those that a continued run waits for; empty for all */
    CompletableFuture<Void> startServer(OptionalInt remainingMembers);

    /** Whether the experiment depends on the members that are there. */
    boolean needsMembers();

    Members members();

    /** Whether this machine's own script has failed before its first answer. */
    boolean hasScriptFailed();

    /** Gives the members their shares, and has a script complete the experiment. Returns false if that script's machine is lost. */
    CompletableFuture<Boolean> completeExperiment(List<String> members);

    /** Whether the other members' scripts can start meanwhile, and then become the run's. */
    boolean startsScriptsEarly();

    /** Completes when the script of the member in this seat has answered; with false if that member has left. */
    CompletableFuture<Boolean> startScript(String member, int seat);

    /** Submits or resumes the run, and records it until its end. */
    CompletableFuture<Ending> train();

    /** Ends the connections of the token for this name. A fixed leader also stores the removal. */
    CompletableFuture<Void> revoke(String name);

    /** Writes a few bytes into the run directory. */
    CompletableFuture<Void> probeDisk();

    /** Whether a write of the run's results is overdue. */
    boolean isRecordingBlocked();

    /**
     * Has all workers write a checkpoint, and ends nothing. After {@link KeptAtStop.Unwritable} the run trains on unharmed. Empty if nothing
     * is written, and nothing is known to be in the way.
     */
    CompletableFuture<Optional<KeptAtStop>> tryCheckpoint();

    /** Whether the training is complete, so that the run only waits for its scripts. */
    boolean isFinishing();

    /** Returns false if the hub has reported the run's end, so that {@link #train} will complete. Otherwise it will report none. */
    boolean claimStop();

    /** For a stop: has all workers write a checkpoint, unless they just have, and notes the stop. Empty if no checkpoint is known. */
    CompletableFuture<Optional<KeptAtStop>> checkpointAll();

    /** False if this machine stores no state, so that the same commands could not continue the run after a stop. */
    boolean isPersistent();

    /** False until the server has been given a run. */
    boolean hasRun();

    /**
     * For a stop: begins to complete the run directory with the newest model, and stops the hub.
     *
     * @param advice what continues the run
     */
    CompletableFuture<Outcome> interruptRun(String advice);

    /** For the run's own end: stops the hub. */
    CompletableFuture<Outcome> stopRun(Ending end);

    /** Sends all members away. Completes when the server has ended, and the run directory is complete. */
    CompletableFuture<Void> dismissMembers(Ending why);

    /** Ends all links at once, because another machine leads. */
    void cutOff();

    /** Ends the server without a word to the members. The run directory says that this machine has lost the lead. */
    void abandon();

    /** Completes when all calls have returned, and the run directory is released. */
    CompletableFuture<Void> close();

    /** As {@link MachinePort#announcements}. */
    long announcements();
}
