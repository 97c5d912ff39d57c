package laconic.job.machine;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import laconic.job.training.Training;
import laconic.process.Notice;

/** Turns SIGTERM and Ctrl-C into an event. The JVM then stays until {@link #close}. */
public final class Signals implements AutoCloseable {
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private Optional<Thread> hook = Optional.empty();

    private volatile boolean hasCome;

    public boolean hasCome() {
        return hasCome;
    }

    void onSignal(Runnable tell) {
        hook = Optional.of(new Thread(
                () -> {
                    hasCome = true;
                    Notice.current().begin(); // The time until the kill begins to count.
                    tell.run();
                    closed.join();
                },
                "laconic-signal"));
        Runtime.getRuntime().addShutdownHook(hook.get());
    }

    @Override
    public void close() {
        hook.ifPresent(Training::removed);
        closed.complete(null);
    }
}
