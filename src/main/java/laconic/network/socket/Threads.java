package laconic.network.socket;

import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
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
    private final Executor starter;
    private final Set<Runnable> closers = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<String> ended = new CompletableFuture<>();

    public Threads(String name) {
        this(name, work -> daemon(name, work));
    }

    /** @param starter runs each task on a new thread */
    public Threads(String name, Executor starter) {
        this.name = name;
        this.starter = starter;
    }

    /**
     * Runs the work on a new thread. If the work throws, all threads end.
     *
     * @throws OutOfMemoryError if the system allows no further thread
     */
    public void start(Work work) {
        starter.execute(() -> {
            Runnable interrupt = Thread.currentThread()::interrupt;
            try {
                onEnd(interrupt);
                run(work);
            } finally {
                closers.remove(interrupt);
            }
        });
    }

    /** As {@link #start}, but all threads also end if this one cannot start. */
    public void startOrEnd(Work work) {
        run(() -> start(work));
    }

    /** Runs the work on the calling thread. If the work throws, all threads end. */
    public void run(Work work) {
        try {
            work.run();
        } catch (IOException | InterruptedException e) {
            end(e.getMessage() == null ? "the connection was closed" : e.getMessage());
        } catch (RuntimeException | Error e) {
            boolean isCause = !ended.isDone();
            end(e.toString());
            if (isCause) {
                warn("a thread of \"" + name + "\" has failed", e);
            }
        }
    }

    /** Logs a failure that the network has not caused: a bug, or a lack of threads or memory. */
    public static void warn(String what, Throwable cause) {
        LOG.warn("{}: {}", what, cause.toString());
        LOG.debug(what, cause);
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
