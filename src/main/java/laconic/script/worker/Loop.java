package laconic.script.worker;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import laconic.math.Ranges;
import laconic.node.Report;
import laconic.node.event.Gpus;
import laconic.node.event.Logged;
import laconic.script.choice.Calibration;
import laconic.script.deal.Hand;
import laconic.script.message.Board;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.ScriptExit;
import laconic.script.message.SiteNote;
import laconic.script.message.StepModel;
import laconic.script.message.TimeSpent;

/**
 * A worker's training script, as its {@link LoopNode} sees it. All processes, sockets, shared memory and threads are behind this interface.
 * No call blocks. A loop wakes its node when it has news.
 */
public interface Loop {

    /** The {@link Hand}s of one process, by lane. */
    interface Hands {
        /** Empty if no note is due. */
        Map<Integer, Hand.Note> takeNotes();

        /** As {@link Hand#isUrgent}. */
        boolean isUrgent();

        void onBoards(Map<Integer, Hand.Board> boards);

        /** As {@link Hand#isReported}. */
        boolean isReported();
    }

    Peers peers();

    CompletableFuture<?> answer(LoopRequest.ToScript<?> request);

    /** Null unless a script is running, and the run has several workers. */
    Hands hands();

    Note.Status status();

    /** Null for common data, and until the sites know each other. */
    SiteNote site();

    /** Why Laconic cannot train this script; null if it can. */
    String refusal();

    /** Null without news, as with the next one. */
    Report.Script takeReport();

    Calibration.Timings takeTimings();

    TimeSpent takeTimeSpent();

    /** The script's newest readings; empty without a GPU. */
    default List<Gpus.Gpu> gpus() {
        return List.of();
    }

    /** What the script has logged since the last call. */
    default Logged takeLogged() {
        return Logged.NONE;
    }

    void onBoard(Board board);

    /** Comes twice a second, with the run's time. */
    default void onTick(long nanos) {}

    /** A gossiping peer holds the peers' mean, with which it begins this round. */
    default void onCommonModel(long round) {}

    boolean hasTrained();

    /** Whether the script has reported its last steps after a notice to leave, and {@link #onLeft} has not come. */
    boolean isLeaving();

    void onLeft();

    /**
     * Asks all workers for a checkpoint of one round. The result is null outside the rounds.
     *
     * @param mayRefuse whether the run trains on if the result is {@link laconic.script.message.KeptAtStop.Unwritable}
     */
    CompletableFuture<LoopRequest.Stopped> checkpointAll(boolean mayRefuse);

    /** Makes the loop save its state beside the checkpoint of the final model. */
    void saveLastState(long rounds);

    /** Takes the final model from a replica, or for null from the hub or a peer. The result is whether the model has arrived. */
    CompletableFuture<Boolean> takeFinalModel(Ranges replica);

    /** Gives the script that model, and completes when it has exited. */
    CompletableFuture<ScriptExit> end(long rounds);

    /** Raises an exception in the script. */
    CompletableFuture<ScriptExit> abort(String error);

    /** Exports a replica as the model after the request's rounds, or for null the model of the loop's last round. The result may be null. */
    CompletableFuture<Report.ModelFile> export(LoopRequest.Export request, Ranges replica);

    /** As {@link LoopRequest.SoundModel}. The result may be null. */
    CompletableFuture<Report.ModelFile> healthyModel();

    /** The model of the loop's last round, while the training goes on. After any failure the result is null, and the script is unharmed. */
    default CompletableFuture<StepModel> currentModel() {
        return CompletableFuture.completedFuture(null);
    }
}
