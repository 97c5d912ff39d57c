package laconic.script.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import laconic.process.Script;
import laconic.script.channel.AttachedProcess;
import laconic.script.channel.OutputTail;
import laconic.script.channel.ProcessException;
import laconic.script.channel.ProcessGoneException;
import laconic.script.channel.ProcessSource;
import laconic.script.channel.ScriptErrors;
import laconic.script.channel.Watchdog;
import laconic.script.message.ScriptExit;
import laconic.script.process.child.ChildProcesses;
import laconic.script.vector.Parameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests, such as for a gradient, to one process of a user's script, and restarts the process if it dies or hangs.
 *
 * <p>Requests are asynchronous, and run one at a time in order. After a restart, which is logged, the request is retried. A served model
 * gives the same reply, which depends only on the request; a training loop continues from the newest model. A request fails with a
 * {@link ProcessException} after {@link #RESTARTS} restarts, or at once if the process reports an error. Later requests are still sent.
 *
 * <p>Futures complete on this object's only thread, so their callbacks must be brief.
 */
public final class ModelProcess implements AutoCloseable {

    /** The minimum time-out for an inactive process. Slow replies raise it. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    static final int RESTARTS = 3;

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    // A LoopProcess shares these.
    final ProcessSource source;
    final Watchdog timeout;
    final PublishedState published = new PublishedState();
    final PeerRequests requests;
    final ScriptErrors errors = new ScriptErrors();
    volatile ChannelSession session; // null while no process runs
    volatile boolean isRestarted; // also if the run has begun without this JVM
    volatile Runnable onDisconnect = () -> {};

    /** A training loop's output; null for other processes. */
    final OutputTail output;

    private final ScriptSetup setup;
    private final ThreadPoolExecutor thread;
    private final CompletableFuture<ModelDescription> begun;
    private volatile Thread requestThread;
    private volatile CompletableFuture<Void> closed;
    private int threads;

    /**
     * @param model the process fails to start with another one; null for any
     * @param start takes the initial model; null if that is not needed
     */
    ModelProcess(
            ProcessSource source,
            ScriptSetup setup,
            Duration timeout,
            boolean loop,
            ModelDescription model,
            StoredStart start)
            throws IOException {
        this.source = source;
        this.setup = setup;
        this.timeout = new Watchdog(timeout);
        requests = new PeerRequests(published, this.timeout);
        output = loop ? new OutputTail(source.outputFile()) : null;
        thread = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread made = new Thread(task, "laconic-process");
            made.setDaemon(true);
            requestThread = made;
            return made;
        });
        begun = CompletableFuture.supplyAsync(() -> begin(model, start), thread);
    }

    public static ModelProcess start(Script script, ScriptSetup setup, Duration timeout) throws IOException {
        return new ModelProcess(new ChildProcesses(script), setup, timeout, false, null, inTemporary(setup));
    }

    /** Connects to a process that listens on a named socket. The user starts and stops it. */
    public static ModelProcess attach(Path socket, ScriptSetup setup, Duration timeout) throws IOException {
        return new ModelProcess(new AttachedProcess(socket), setup, timeout, false, null, inTemporary(setup));
    }

    static StoredStart inTemporary(ScriptSetup setup) {
        return new StoredStart(null, setup.range(), null);
    }

    /** Completes with the model's description after the handshake. A failed start is retried only if the process was killed. */
    public CompletableFuture<ModelDescription> begun() {
        return begun.copy();
    }

    /**
     * Queues a request about the model at x. The caller must not touch the arrays until the future completes.
     *
     * @param state the state after the worker's last reply, zeros at first; overwritten on success
     * @param into receives the result, of length d; empty for requests that only measure, which leave the state unchanged
     * @return the metrics by name: {@code loss}, {@code rows}, {@code accuracy}, …
     */
    public CompletableFuture<Map<String, Double>> ask(
            ScriptRequest scriptRequest, Parameters x, float[] state, float[] into) {
        return queue(() -> {
            ModelDescription model = begun.join();
            long d = model.dimension();
            if (state.length != model.state() || into.length != d && into.length > 0) {
                throw new IllegalArgumentException("vectors of " + state.length + " and " + into.length
                        + " numbers for a model of " + d + " with a state of " + model.state());
            }
            return withRetries(scriptRequest, () -> connected().ask(scriptRequest, Map.of(), x, state, into));
        });
    }

    <T> CompletableFuture<T> queue(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(closed());
        }
    }

    /** The number of queued and running requests. */
    int pendingRequests() {
        return thread.getQueue().size() + thread.getActiveCount();
    }

    /** Limits the compute threads of the process and of its replacements. */
    void limitThreads(int most) {
        thread.execute(() -> threads = most);
        withSession(open -> open.limitThreads(most));
    }

    interface Task {
        void run(ChannelSession session) throws IOException, ProcessGoneException;
    }

    interface Attempt {
        Map<String, Double> run() throws IOException, ProcessGoneException;
    }

    /** Queues a task that is skipped if no process is running. */
    CompletableFuture<Void> withSession(Task task) {
        return onThread(true, task);
    }

    CompletableFuture<Void> onThread(boolean needsSession, Task task) {
        Runnable guarded = () -> {
            try {
                if (session != null || !needsSession) {
                    task.run(session);
                }
            } catch (IOException | ProcessGoneException e) {
                LOG.warn(e.getMessage());
                errors.onProcessLost(source, e.getMessage());
                disconnect(true); // The next request starts a new process.
            } catch (ProcessException e) {
                onError(e);
            }
        };
        try {
            return CompletableFuture.runAsync(guarded, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null);
        }
    }

    void closeOutput() {
        try {
            if (output != null) {
                output.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the process until the next request, to free resources such as GPU memory. */
    public void suspend() {
        if (source.canRestart()) {
            thread.execute(() -> disconnect(false));
        }
    }

    private ModelDescription begin(ModelDescription expected, StoredStart start) {
        try {
            ModelDescription model = open(start);
            String difference = expected == null ? null : expected.difference(model);
            if (difference != null) {
                disconnect(false);
                throw new ProcessException(
                        source + " builds another model in each worker: " + difference, List.of(), ScriptExit.REFUSED);
            }
            return model;
        } catch (ProcessException e) {
            if (closed == null) {
                errors.onStartFailure(e);
            }
            throw e;
        } finally {
            published.markIdle();
        }
    }

    private ModelDescription open(StoredStart first) {
        for (int attempt = 0; true; attempt++) {
            try {
                session = ChannelSession.open(source, setup, timeout, requests, first);
                return session.model();
            } catch (UncheckedIOException e) {
                throw new ProcessException(e.getCause().getMessage(), List.of());
            } catch (IOException | ProcessGoneException e) {
                if (attempt == RESTARTS || !source.wasKilled()) {
                    throw new ProcessException(e.getMessage(), source.output());
                }
                LOG.warn("{}, and is started again", e.getMessage());
            } catch (CancellationException e) {
                throw closed();
            }
        }
    }

    Map<String, Double> withRetries(ScriptRequest scriptRequest, Attempt attempt) {
        String why = "";
        for (int restarts = 0; restarts <= RESTARTS; restarts++) {
            try {
                timeout.ready(0);
                return attempt.run();
            } catch (IOException | ProcessGoneException e) {
                why = e.getMessage();
                LOG.warn("{} {}", why, scriptRequest.occasion());
                errors.onProcessLost(source, why);
                disconnect(true);
            } catch (ProcessException e) {
                onError(e);
                throw e;
            } catch (CancellationException e) {
                disconnect(!begun.join().loop()); // A training loop has time for its finally blocks.
                throw closed();
            }
        }
        throw new ProcessException(
                why + ", " + (RESTARTS + 1) + " times in a row " + scriptRequest.occasion(), source.output());
    }

    private void onError(ProcessException error) {
        errors.onErrorReply(error);
        if (session != null && !session.lines.isOpen()) {
            disconnect(true);
        }
    }

    /** The session, of a new process if none runs. */
    ChannelSession connected() throws IOException, ProcessGoneException {
        if (session != null) {
            return session;
        }
        isRestarted = true;
        if (!errors.hasExitedEarly()) {
            published.onRestart();
        }
        ChannelSession again = ChannelSession.open(source, setup, timeout, requests, null);
        if (threads > 0) {
            again.limitThreads(threads);
        }
        if (!again.model().isCompatibleWith(begun.join())) {
            again.close(false);
            throw new ProcessException(
                    source + " came with another model or other data than before: seed what draws them",
                    source.output());
        }
        session = again;
        return again;
    }

    void disconnect(boolean atOnce) {
        if (session != null) {
            session.close(atOnce);
            session = null;
            onDisconnect.run();
        }
    }

    ProcessException closed() {
        return new ProcessException(source + " was ended before it had answered", List.of());
    }

    /** Stops the process and fails pending requests. Returns after the process has exited. */
    @Override
    public void close() {
        synchronized (thread) {
            if (closed == null) {
                closed = CompletableFuture.runAsync(() -> disconnect(false), thread)
                        .thenRun(timeout::close)
                        .thenRun(source::discard);
                timeout.cancel();
                thread.shutdown();
            }
        }
        if (Thread.currentThread() != requestThread) {
            closed.join();
        }
    }
}
