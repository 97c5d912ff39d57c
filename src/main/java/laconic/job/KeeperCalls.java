package laconic.job;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Calls a {@link KeeperPort} with time-outs and retries. */
final class KeeperCalls {
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Host<?> host;
    private final Steps steps;
    private final Job job;
    private final KeeperPort keeper;
    private final Terminal terminal;

    private boolean mayRetry = true;

    KeeperCalls(Host<?> host, Job job, KeeperPort keeper, Terminal terminal) {
        this.host = host;
        this.job = job;
        this.keeper = keeper;
        this.terminal = terminal;
        steps = new Steps(host);
    }

    /** A large transfer may take any time, as long as it moves. */
    <T> CompletableFuture<T> call(CompletableFuture<T> work) {
        return steps.transfer("read or write its files", job.timeouts().checkpoint(), keeper::bytesMoved, work);
    }

    void stopRetries() {
        mayRetry = false;
    }

    /**
     * Retries while the keeper is unavailable. Returns whether an attempt has succeeded, and warns if none has.
     *
     * @param task completes "the keeper cannot"
     */
    CompletableFuture<Boolean> persist(String task, Duration timeout, Supplier<CompletableFuture<?>> attempt) {
        return persist(task, timeout, attempt, host.now(), true);
    }

    private CompletableFuture<Boolean> persist(
            String task, Duration timeout, Supplier<CompletableFuture<?>> attempt, long began, boolean isFirst) {
        return attempt.get().thenApply(result -> true).exceptionallyCompose(thrown -> {
            Failure failure = Failure.of(thrown);
            String obstacle = "the keeper at " + keeper.address() + " cannot " + task + ": " + failure.getMessage();
            boolean mayHeal = failure instanceof KeeperPort.Unavailable;
            if (!mayHeal || !mayRetry || host.now() - began >= timeout.toNanos()) {
                terminal.notice("warning: " + obstacle);
                return Steps.done(false);
            }
            if (isFirst) {
                terminal.notice(obstacle + "; retrying for " + timeout.toSeconds() + " s");
            }
            CompletableFuture<Boolean> later = new CompletableFuture<>();
            // A chain of a day's retries would overflow the stack when it completes, so each result passes the mailbox.
            steps.supervise(steps.pause(RETRY)
                    .thenCompose(paused -> steps.watch(persist(task, timeout, attempt, began, false)))
                    .thenAccept(later::complete));
            return later;
        });
    }
}
