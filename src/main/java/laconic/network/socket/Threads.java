package laconic.network.socket;

import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Threads and connections that end together: when one thread fails, or on request. */
public final class Threads {

    @FunctionalInterface
    public interface Work {
        void run() throws IOException, InterruptedException;
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    private final String name;
    private final Set<Runnable> closers = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    public Threads(String name) {
        this.name = name;
    }

    /** Runs the work on a new thread. If the work throws, all threads end. */
    public void start(Work work) {
        daemon(name, () -> {
            Runnable interrupt = Thread.currentThread()::interrupt;
            try {
                onEnd(interrupt);
                run(work);
            } finally {
                closers.remove(interrupt);
            }
        });
    }

    /** Runs the work on the calling thread. If the work throws, all threads end. */
    public void run(Work work) {
        try {
            work.run();
        } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError e) {
            end(e.getMessage() == null ? "the connection was closed" : e.getMessage());
        }
    }

    /** Runs {@code close} when the threads end, or now if they have ended. It may run twice. */
    public void onEnd(Runnable close) {
        closers.add(close);
        if (ended.isDone()) {
            close.run();
        }
    }

    public void end(String reason) {
        if (ended.complete(reason)) {
            closers.forEach(Runnable::run);
        }
    }

    /** Completes with the reason why the threads have ended. */
    public CompletableFuture<String> ended() {
        return ended;
    }

    public static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Closes a socket, which ends the threads that wait on it. */
    public static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a socket did not close", e);
        }
    }
}
