package laconic.job.actor;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import laconic.job.training.Failures;

/** Runs calls to disks, scripts and sockets on a dispatcher of their own. The state machine that waits for a call has its time-out. */
public final class Calls {

    @FunctionalInterface
    public interface Action {
        void run() throws Exception;
    }

    private final Executor dispatcher;
    private final Map<CompletableFuture<?>, Optional<Thread>> running = new HashMap<>();
    private boolean isInterrupted;

    Calls(Executor dispatcher) {
        this.dispatcher = dispatcher;
    }

    /** The result fails with a {@link Failure}. */
    public synchronized <T> CompletableFuture<T> get(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        running.put(result, Optional.empty());
        dispatcher.execute(() -> complete(result, call));
        return result;
    }

    public CompletableFuture<Void> run(Action action) {
        return get(() -> {
            action.run();
            return null;
        });
    }

    private <T> void complete(CompletableFuture<T> result, Callable<T> call) {
        try {
            begin(result);
            T value = call.call();
            end(result);
            result.complete(value);
        } catch (Exception | Error e) {
            end(result);
            result.completeExceptionally(Failures.of(e));
        }
    }

    private synchronized void begin(CompletableFuture<?> result) throws InterruptedException {
        if (isInterrupted) {
            throw new InterruptedException();
        }
        running.put(result, Optional.of(Thread.currentThread()));
    }

    /** An interrupt must not reach whatever follows the call on its thread. */
    private synchronized void end(CompletableFuture<?> result) {
        running.remove(result);
        Thread.interrupted();
    }

    /** Interrupts this group's calls, and refuses later ones. Completes when all have returned. */
    public synchronized CompletableFuture<Void> interrupt() {
        isInterrupted = true;
        running.values().forEach(thread -> thread.ifPresent(Thread::interrupt));
        return CompletableFuture.allOf(running.keySet().toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null);
    }
}
