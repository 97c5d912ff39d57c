package laconic.job;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.node.DismissalCause;
import laconic.script.message.KeptAtStop;

/** This machine's member of the cluster, which hosts its workers, and their scripts. A method that returns no future does not block. */
public interface WorkersPort {

    /** Joins the leader's cluster. */
    CompletableFuture<Void> join();

    /** Completes if the server has dismissed the member, or if the member or a script cannot take part any more. */
    CompletableFuture<Ending> dismissal();

    /** Completes if this machine's script does not start, or its workers do not fit. The first line is the cause, and the script's output follows. */
    CompletableFuture<String> refusal();

    /** Tells the leader why this machine leaves. */
    CompletableFuture<Void> reportRefusal(String cause);

    /** Completes with a sentence if another run has taken the first machine's place. */
    CompletableFuture<String> replacement();

    /** As {@link #refusal}, for a script that cannot take part in the rounds. */
    Optional<String> refusalOfScript();

    /** Whether the member is in a cluster that has a server. */
    boolean hasServer();

    /** Sentences on how far the scripts have caught up with the model. Each comes once. */
    List<String> takeNotices();

    /** Drops the workers, and joins again. */
    void restart();

    /** Sends the last steps, and hands over the slices. */
    CompletableFuture<Void> handOver();

    /** Has the scripts write a checkpoint; empty without a training loop. */
    CompletableFuture<Optional<KeptAtStop>> checkpoint();

    /** Writes the newest common model into a new run directory. The result tells the user where; empty without a model. */
    CompletableFuture<Optional<String>> rescueModel();

    /** The command with which another machine could become the first; empty without a checkpoint. */
    CompletableFuture<Optional<String>> continuingCommand();

    /** Notes beside the checkpoint how the run has ended. The result tells the user what stays. */
    CompletableFuture<Optional<String>> record(DismissalCause cause);

    /** Whether the scripts have been told to write the finished run's result on this machine, too. */
    boolean keepsResult();

    /** Leaves the cluster, which ends the scripts. */
    CompletableFuture<Void> leave();
}
