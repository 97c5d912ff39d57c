package laconic.script.worker;

import java.util.concurrent.CompletableFuture;

/**
 * Decides what becomes of a worker's rounds while its script starts again. Thread-safe.
 *
 * <p>A script may load for minutes. If the hub <b>excuses</b> it, the worker answers each round with no change, as a script without steps
 * would. So the worker keeps its model and its slices, and counts for the quorum. Otherwise the round waits for the script.
 */
public final class Restart {

    private boolean isLoading;
    private CompletableFuture<Boolean> isExcused = CompletableFuture.completedFuture(false);

    /** A new process of the script starts. */
    public synchronized void begin() {
        if (!isLoading) {
            isLoading = true;
            isExcused = new CompletableFuture<>();
        }
    }

    /** That process is ready for its first round, or has failed. */
    public void end() {
        CompletableFuture<Boolean> open;
        synchronized (this) {
            open = isExcused;
            isLoading = false;
            isExcused = CompletableFuture.completedFuture(false);
        }
        open.complete(false);
    }

    /** As {@link laconic.script.message.Board#isExcused}. */
    public void follow(boolean ofHub) {
        CompletableFuture<Boolean> open;
        synchronized (this) {
            isExcused = isLoading && !ofHub && isExcused.isDone() ? new CompletableFuture<>() : isExcused;
            open = isExcused;
        }
        if (ofHub) {
            open.complete(true);
        }
    }

    public synchronized boolean isLoading() {
        return isLoading;
    }

    /** For the open round: true once it is to go without the script, and false once the script can take it. */
    public synchronized CompletableFuture<Boolean> isExcused() {
        return isExcused.copy();
    }
}
