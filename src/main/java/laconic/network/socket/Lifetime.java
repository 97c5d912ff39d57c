package laconic.network.socket;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Connections, timers and work that end together: when some of that work fails, or on request. */
public final class Lifetime {

    @FunctionalInterface
    public interface Work {
        void run() throws IOException;
    }

    private final String name;
    private final EventLoop loop;
    private final Queue<Runnable> closers = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    /** @param name for the log, such as "the link to X" */
    public Lifetime(String name) {
        this(name, EventLoops.next());
    }

    public Lifetime(String name, EventLoop loop) {
        this.name = name;
        this.loop = loop;
    }

    /** The event loop of {@link #execute} and {@link #after}. */
    public EventLoop loop() {
        return loop;
    }

    /** Runs the work on the calling thread, unless the lifetime has ended. If the work throws, the lifetime ends. */
    public void run(Work work) {
        try {
            if (!hasEnded()) {
                work.run();
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
        }
    }

    /** As {@link #run}, but later, and on the event loop. */
    public void execute(Work work) {
        loop.execute(() -> run(work));
    }

    public void after(long millis, Work work) {
        loop.schedule(() -> run(work), millis, TimeUnit.MILLISECONDS);
    }

    /** Runs {@code close} once: when the lifetime ends, or now if it has ended. */
    public void onEnd(Runnable close) {
        closers.add(close);
        if (hasEnded()) {
            close();
        }
    }

    public void fail(Throwable failure) {
        if (!hasEnded()) {
            Failures.log(name + " has failed", failure);
            end(Failures.reason(failure));
        }
    }

    public void end(String reason) {
        if (ended.complete(reason)) {
            close();
        }
    }

    private void close() {
        for (Runnable next = closers.poll(); next != null; next = closers.poll()) {
            next.run();
        }
    }

    public boolean hasEnded() {
        return ended.isDone();
    }

    /** Completes with the reason of the end. */
    public CompletableFuture<String> ended() {
        return ended;
    }
}
