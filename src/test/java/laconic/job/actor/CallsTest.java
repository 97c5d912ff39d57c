package laconic.job.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import laconic.experiment.BadInputException;
import laconic.job.Ending;
import laconic.job.Failure;
import org.junit.jupiter.api.Test;

class CallsTest {

    private static Failure failureOf(Throwable thrown) {
        CompletableFuture<Void> call = new Calls(Runnable::run).run(() -> {
            if (thrown instanceof Error error) {
                throw error;
            }
            throw (Exception) thrown;
        });
        return (Failure) call.handle((result, failure) -> failure).join();
    }

    @Test
    void aFailureIsASentenceWithAnExitCode() {
        assertThat(failureOf(new BadInputException("no such file")).ending())
                .isEqualTo(Ending.badInput("no such file"));
        assertThat(failureOf(new UncheckedIOException(new IOException("the disk is full")))
                        .ending())
                .isEqualTo(Ending.unfinished("the run could not finish: the disk is full"));
        assertThat(failureOf(new OutOfMemoryError()))
                .hasMessageStartingWith("out of memory")
                .hasNoCause();
    }

    @Test
    void anErrorInLaconicKeepsItsCause() {
        Exception error = new IllegalStateException("broken");
        assertThat(failureOf(error))
                .hasMessageStartingWith("internal error")
                .cause()
                .isSameAs(error);
    }

    @Test
    void anInterruptWaitsForTheCallAndDoesNotReachWhatFollowsIt() {
        Calls calls = new Calls(task -> new Thread(task).start());
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        CompletableFuture<Boolean> isSuccessorInterrupted = new CompletableFuture<>();
        calls.run(() -> {
                    begun.complete(null);
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException e) {
                        mayReturn.join();
                        Thread.currentThread().interrupt();
                    }
                })
                .thenRun(() ->
                        isSuccessorInterrupted.complete(Thread.currentThread().isInterrupted()));
        begun.join();
        CompletableFuture<Void> returned = calls.interrupt();
        assertThat(returned).isNotDone();
        mayReturn.complete(null);
        returned.join();
        assertThat(isSuccessorInterrupted.join()).isFalse();
    }

    @Test
    void noCallBeginsAfterAnInterrupt() {
        List<Runnable> queue = new ArrayList<>();
        List<String> begun = new ArrayList<>();
        Calls calls = new Calls(queue::add);
        CompletableFuture<Void> queued = calls.run(() -> begun.add("queued"));
        CompletableFuture<Void> returned = calls.interrupt();
        CompletableFuture<Void> later = calls.run(() -> begun.add("later"));
        queue.forEach(Runnable::run);
        assertThat(begun).isEmpty();
        assertThat(List.of(queued, later)).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(returned).isCompleted();
    }
}
