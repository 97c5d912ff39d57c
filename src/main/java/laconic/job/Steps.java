package laconic.job;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A state machine's waits. Each future that these methods return completes as a step of that state machine, so whatever is chained to it needs
 * no lock. After {@link #cancel} none of them completes.
 */
final class Steps {

    /** A call has had no result in time. Its work may still go on. */
    static final class TimedOut extends Failure {
        TimedOut(String task, Duration timeout) {
            super(Ending.unfinished("this machine could not " + task + " within " + timeout.toSeconds() + " s"));
        }
    }

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

    private final Host<?> host;
    private boolean isCancelled;

    Steps(Host<?> host) {
        this.host = host;
    }

    static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    static <T> CompletableFuture<T> done(T value) {
        return CompletableFuture.completedFuture(value);
    }

    void cancel() {
        isCancelled = true;
    }

    /** Ends a chain. A failure that the chain has not handled ends the state machine. */
    void supervise(CompletableFuture<?> chain) {
        chain.exceptionally(failure -> {
            host.execute(() -> {
                throw new CompletionException(Failure.unwrapped(failure));
            });
            return null;
        });
    }

    /** Ends a chain in one of two ways. */
    <T> void then(CompletableFuture<T> chain, Consumer<T> onResult, Consumer<Failure> onFailure) {
        supervise(chain.handle((result, failure) -> {
            if (failure == null) {
                onResult.accept(result);
            } else {
                onFailure.accept(Failure.of(failure));
            }
            return null;
        }));
    }

    /** For what may never happen, such as a dismissal, and for another state machine's answer, which has its own time-outs. */
    <T> CompletableFuture<T> watch(CompletableFuture<T> event) {
        CompletableFuture<T> result = new CompletableFuture<>();
        event.whenComplete((value, failure) -> host.execute(unlessCancelled(() -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(Failure.unwrapped(failure));
            }
        })));
        return result;
    }

    /** Sends another state machine a request that carries the future of its answer. */
    <T, R> CompletableFuture<T> ask(Consumer<R> receiver, Function<CompletableFuture<T>, R> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        receiver.accept(request.apply(answer));
        return watch(answer);
    }

    /** @param task completes "this machine could not" */
    <T> CompletableFuture<T> call(String task, Duration timeout, CompletableFuture<T> work) {
        return transfer(task, timeout, () -> 0, work);
    }

    /** As {@link #call}, but the time-out begins anew if {@code progress} has changed. */
    <T> CompletableFuture<T> transfer(String task, Duration timeout, LongSupplier progress, CompletableFuture<T> work) {
        CompletableFuture<T> result = watch(work);
        expire(result, task, timeout, progress);
        return result;
    }

    /** As {@link #call}, for work that grows with the model. A large model gets more time, and work that moves on this machine gets any. */
    <T> CompletableFuture<T> longCall(String task, Duration timeout, CompletableFuture<T> work) {
        return transfer(task, timeout.plus(host.modelTime()), host::progress, work);
    }

    private void expire(CompletableFuture<?> result, String task, Duration timeout, LongSupplier progress) {
        long before = progress.getAsLong();
        Runnable cancel = host.after(timeout, unlessCancelled(() -> {
            if (progress.getAsLong() == before) {
                result.completeExceptionally(new TimedOut(task, timeout));
            } else {
                expire(result, task, timeout, progress);
            }
        }));
        result.whenComplete((value, failure) -> cancel.run());
    }

    CompletableFuture<Void> pause(Duration time) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        host.after(time, unlessCancelled(() -> result.complete(null)));
        return result;
    }

    /** Completes with true as soon as the condition holds, or with false after the time-out. */
    CompletableFuture<Boolean> until(BooleanSupplier condition, Duration timeout) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        check(condition, host.now() + timeout.toNanos(), result);
        return result;
    }

    /** As {@link #until}, with the time of so many {@link #longCall}s. */
    CompletableFuture<Boolean> untilAfterLongCalls(BooleanSupplier condition, int calls, Duration timeout) {
        long before = host.progress();
        return until(condition, timeout.plus(host.modelTime()).multipliedBy(calls))
                .thenCompose(holds -> holds || host.progress() == before
                        ? done(holds)
                        : untilAfterLongCalls(condition, calls, timeout));
    }

    private void check(BooleanSupplier condition, long deadline, CompletableFuture<Boolean> result) {
        boolean holds = condition.getAsBoolean();
        if (holds || host.now() - deadline >= 0) {
            result.complete(holds);
        } else {
            host.after(CHECK_INTERVAL, unlessCancelled(() -> check(condition, deadline, result)));
        }
    }

    void every(Duration interval, Runnable step) {
        host.after(interval, unlessCancelled(() -> {
            step.run();
            every(interval, step);
        }));
    }

    private Runnable unlessCancelled(Runnable step) {
        return () -> {
            if (!isCancelled) {
                step.run();
            }
        };
    }
}
