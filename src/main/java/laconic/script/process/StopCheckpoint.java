package laconic.script.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import laconic.node.Node;
import laconic.node.WorkerDisk;
import laconic.script.message.KeptAtStop;
import laconic.script.worker.LoopCheckpoints;

/**
 * One worker's checkpoint when a run ends early. If the rounds go on, all workers write the round that the first machine has requested, and
 * the continued run moves no model. Otherwise this worker writes the model that it holds, and needs no other machine.
 */
final class StopCheckpoint {

    private final LoopCheckpoints checkpoints;
    private final LongFunction<CompletableFuture<Void>> saveState;
    private volatile long requestedNanos;
    private volatile long keptRound;
    private CompletableFuture<KeptAtStop> result;

    /** @param saveState makes the script save its state beside the model of a round */
    StopCheckpoint(LoopCheckpoints checkpoints, LongFunction<CompletableFuture<Void>> saveState) {
        this.checkpoints = checkpoints;
        this.saveState = saveState;
    }

    CompletableFuture<Long> request(long round) {
        requestedNanos = System.nanoTime();
        return checkpoints.request(round).thenApply(LoopCheckpoints.Kept::round);
    }

    /**
     * Only the first call writes. The result is what is kept; null if the node has no model to keep.
     *
     * @param timeoutNanos of the script's save
     */
    synchronized CompletableFuture<KeptAtStop> write(Node node, long timeoutNanos) {
        if (result == null) {
            result = CompletableFuture.supplyAsync(() -> writeNow(node, timeoutNanos), LoopProcesses.THREADS);
        }
        return result;
    }

    /** The round of the held model that {@link #write} has kept; 0 for none. The worker takes part in no later round. */
    long keptRound() {
        return keptRound;
    }

    /** What the last request has kept so far; null for nothing. */
    KeptAtStop ofRequest() {
        CompletableFuture<?> begun = checkpoints.begun();
        return begun != null && begun.isDone() ? written() : checkpoints.isPinned() ? new KeptAtStop.Pinned() : null;
    }

    /** Completes when the script may be ended. Later calls of {@link #write} write nothing. */
    synchronized CompletableFuture<?> close() {
        result = result == null ? CompletableFuture.completedFuture(null) : result;
        return result.exceptionally(e -> null);
    }

    private KeptAtStop writeNow(Node node, long timeoutNanos) {
        CompletableFuture<LoopCheckpoints.Kept> begun = checkpoints.begun();
        long age = System.nanoTime() - requestedNanos;
        // An old request is of an earlier stop, during which the first machine was killed.
        if (begun != null && age < 2 * timeoutNanos && within(timeoutNanos - age, begun) != null) {
            return written();
        }
        if (checkpoints.isPinned()) {
            return new KeptAtStop.Pinned();
        }
        try {
            long round = node.keepNewestModel();
            keptRound = round;
            if (round == 0) {
                return null;
            }
            if (checkpoints.newest().round() != round) {
                within(timeoutNanos, saveState.apply(round));
            }
            return checkpoints.newest().round() == round ? written() : new KeptAtStop.OnlyModel(round);
        } catch (WorkerDisk.Failure e) {
            return new KeptAtStop.Unwritable(e.getMessage());
        }
    }

    private KeptAtStop written() {
        return new KeptAtStop.Written(checkpoints.newest().step());
    }

    /** Null after a failure or the time-out. */
    static <T> T within(long nanos, CompletableFuture<T> task) {
        return task.exceptionally(e -> null)
                .completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS)
                .join();
    }
}
