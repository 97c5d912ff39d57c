package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.node.Report;
import laconic.node.Validation;
import laconic.process.channel.AttachedProcess;
import laconic.process.channel.JsonChannel;
import laconic.process.channel.OutputTail;
import laconic.process.channel.ProcessException;
import laconic.process.channel.ProcessGoneException;
import laconic.process.channel.ProcessSource;
import laconic.process.channel.ScriptErrors;
import laconic.process.channel.ScriptExit;
import laconic.process.channel.Watchdog;
import laconic.process.deal.DealChannel;
import laconic.process.vector.Parameters;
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

    private static final int RESTARTS = 3;

    /** A caller waits this long for a piece of a worker's optimizer moments, and then asks another worker. */
    private static final long PIECE_SECONDS = 60;

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    private final ProcessSource source;
    private final ScriptSetup setup;
    private final Watchdog timeout;
    private final ThreadPoolExecutor thread;
    private final CompletableFuture<ModelDescription> begun;
    private volatile Thread requestThread;
    private final PublishedState published = new PublishedState();
    private final PeerRequests requests;
    private final ScriptErrors errors = new ScriptErrors();
    private final OutputTail output;
    private final CompletableFuture<Void> departed = new CompletableFuture<>();
    private volatile ChannelSession session;
    private int threads;
    private volatile boolean returning;
    private volatile boolean stopping;
    private volatile boolean departing;
    /** Whether the process has been asked for steps, and has not left the run. */
    private volatile boolean training;

    private volatile LoopSettings settings;
    private volatile String slowest;

    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private volatile CompletableFuture<Void> closed;

    /** Fails to start if the process's model differs from {@code model}, unless that is null. */
    private ModelProcess(
            ProcessSource source, ScriptSetup setup, Duration timeout, boolean loop, ModelDescription model)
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
        begun = CompletableFuture.supplyAsync(() -> begin(model), thread);
    }

    public static ModelProcess start(Script script, ScriptSetup setup, Duration timeout) throws IOException {
        return new ModelProcess(new ChildProcesses(script), setup, timeout, false, null);
    }

    static ModelProcess startLoop(Script script, ScriptSetup setup, Duration timeout, ModelDescription model)
            throws IOException {
        return new ModelProcess(new ChildProcesses(script), setup, timeout, true, model);
    }

    /** Connects to a process that listens on a named socket. The user starts and stops it. */
    public static ModelProcess attach(Path socket, ScriptSetup setup, Duration timeout) throws IOException {
        return new ModelProcess(new AttachedProcess(socket), setup, timeout, false, null);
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
        try {
            return CompletableFuture.supplyAsync(() -> answer(scriptRequest, x, state, into), thread);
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

    /** Makes a training loop save its state beside the run's checkpoint. */
    CompletableFuture<Void> saveState(Map<String, Object> fields) {
        // Avoids a deadlock: the node waits for the save, and a script that prepares its return waits for the node.
        return published.isAway()
                ? CompletableFuture.completedFuture(null)
                : withSession(open -> open.saveState(fields));
    }

    /** A request that is skipped if no process is running. */
    @FunctionalInterface
    private interface Task {
        void run(ChannelSession session) throws ProcessGoneException;
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException, ProcessGoneException;
    }

    private CompletableFuture<Void> withSession(Task task) {
        return onThread(() -> {
            if (session != null) {
                task.run(session);
            }
        });
    }

    private CompletableFuture<Void> onThread(Work work) {
        Runnable guarded = () -> {
            try {
                work.run();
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

    /** The training loop's reply to another worker's request for its state; null if it has none. */
    CompletableFuture<byte[]> state(byte[] request) {
        if (published.isAway()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<byte[]> state = requests.add(request);
        withSession(open -> requests.answer(open.lines())).whenComplete((done, e) -> state.complete(null));
        return state;
    }

    /** A piece of the training loop's optimizer moments; null if it gives none. It does not wait for other requests. */
    CompletableFuture<byte[]> moments(byte[] request) {
        ChannelSession open = session;
        return open == null || published.isAway()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.supplyAsync(() -> open.askSide(request), LoopProcesses.THREADS)
                        .completeOnTimeout(null, PIECE_SECONDS, TimeUnit.SECONDS);
    }

    /** The script's part of {@link TrainingLoop#prepareReturn}. After a failure the first request for steps starts a new process. */
    CompletableFuture<Void> prepareReturn(int worker, long round) {
        published.setAway(true);
        return onThread(() -> {
            if (prepare(worker, round)) {
                disconnect(true);
                prepare(worker, round);
            }
        });
    }

    /** Returns whether the script can catch up only as a new process. */
    private boolean prepare(int worker, long round) throws IOException, ProcessGoneException {
        if (departing || errors.isFailing() || errors.hasExitedEarly() || begun.isCompletedExceptionally()) {
            return false;
        }
        if (session != null && source.canRestart() && !source.isAlive()) {
            errors.onProcessLost(source, source.describeExit());
            return true;
        }
        if (session == null) {
            returning = true;
            session = reopen(begun.join());
        }
        Map<String, Object> request = fieldsOfLoop();
        request.putAll(Map.of("do", "prepare", "worker", worker, "round", round));
        return session.ask(request, JsonChannel.NO_BYTES).path("restart").asBoolean();
    }

    /** As {@link TrainingLoop#depart}. */
    CompletableFuture<Void> depart() {
        departing = true;
        if (!training || published.isAway() || source.canRestart() && !source.isAlive()) {
            departed.complete(null);
        }
        return departed.copy();
    }

    /** Leaves the request of a departing worker without a reply until the script's end. An error or "left" could end the whole run. */
    private ProcessException awaitClose() {
        published.setAway(true);
        departed.complete(null);
        closing.join();
        return closed();
    }

    /** Sets the handler for the training loop's requests to other workers. */
    void onRequest(Function<JsonChannel.Line, CompletableFuture<byte[]>> peers) {
        requests.setHandler(peers);
    }

    /** As {@link Watchdog#onSilence}, while the loop trains. */
    void onSilence(Consumer<String> listener) {
        timeout.onSilence(how -> {
            if (training) {
                listener.accept(how);
            }
        });
    }

    void joinRun(LoopSettings of) {
        returning |= of.returning();
        settings = of;
    }

    /** Notes that a worker's trainer has stopped early. The next request for steps notifies this loop. */
    void askToStop() {
        stopping = true;
    }

    /** Sets the field {@code slowest} of the next requests for steps; null for none. */
    void setSlowest(String json) {
        slowest = json;
    }

    DealChannel deals() {
        ChannelSession open = session;
        return open == null ? null : open.deals();
    }

    PublishedState published() {
        return published;
    }

    /** A training loop's output; null for other processes. */
    OutputTail output() {
        return output;
    }

    boolean storesOutput() {
        return source.storesOutput();
    }

    /** Hard-links the output file outside this JVM's temporary folder, so that it outlives the JVM. */
    Path preserveOutput() throws IOException {
        Path file = source.outputFile();
        return Files.createLink(file.getParent().resolveSibling("laconic-" + file.getFileName()), file);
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

    /** Why Laconic cannot train this script; null if it can. Also null for a returning worker, whose refusal must not end the run. */
    String refusal() {
        return returning ? null : errors.refusal();
    }

    /** As {@link #refusal}, also for a returning worker. */
    String refusalOfScript() {
        return errors.refusal();
    }

    /** The training loop's errors so far. */
    ScriptExit exitStatus() {
        return errors.toExit();
    }

    /** Sends a training loop the final model x, and waits for the script to exit. */
    CompletableFuture<Void> release(Parameters x, byte[] buffers) {
        closing.complete(null);
        return withSession(open -> {
            if (!errors.isFailing()) {
                open.release(x, buffers);
                errors.onExit(source);
            }
            disconnect(false);
        });
    }

    /** Stops the process until the next request, to free resources such as GPU memory. */
    public void suspend() {
        if (source.canRestart()) {
            thread.execute(() -> disconnect(false));
        }
    }

    private ModelDescription begin(ModelDescription expected) {
        try {
            ModelDescription model = open(expected == null);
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

    private ModelDescription open(boolean first) {
        for (int attempt = 0; true; attempt++) {
            try {
                session = ChannelSession.open(source, setup, timeout, this::onProgress, first);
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

    private byte[] onProgress(JsonChannel.Line line, JsonChannel lines) throws IOException, ProcessGoneException {
        JsonNode fields = line.fields();
        if (fields.has("departed") && departing) {
            departed.complete(null);
        }
        if (!fields.has("validated")) {
            return requests.onProgress(line, lines);
        }
        Validation validation = new Validation(
                fields.get("validated").longValue(),
                fields.get("loss").doubleValue(),
                fields.path("accuracy").asDouble(Double.NaN));
        published.addNotice(Report.Script.Kind.PROGRESS, validation.text());
        return null;
    }

    private Map<String, Double> answer(ScriptRequest scriptRequest, Parameters x, float[] state, float[] into) {
        ModelDescription model = begun.join();
        int d = model.dimension();
        if (state.length != model.state() || into.length != d && into.length > 0) {
            throw new IllegalArgumentException("vectors of " + state.length + " and " + into.length
                    + " numbers for a model of " + d + " with a state of " + model.state());
        }
        ScriptRequest.Steps steps = model.loop() && scriptRequest instanceof ScriptRequest.Steps ofLoop ? ofLoop : null;
        if (steps != null && departing && (!training || errors.isFailing())) {
            throw awaitClose();
        }
        if (steps != null && errors.isFailing()) { // The process has stayed only to write the model.
            errors.checkRestart(RESTARTS);
            disconnect(false);
        }
        published.markBusy();
        training |= steps != null;
        try {
            Map<String, Double> measured = askWithRetries(scriptRequest, steps != null, model, x, state, into);
            if (steps != null) {
                training = !measured.containsKey(ChannelSession.LEFT);
                if (departing && !training) {
                    throw awaitClose();
                }
                errors.onRecovery();
                published.finishRound(steps.round());
            }
            return measured;
        } catch (ProcessException e) {
            throw steps != null && departing ? awaitClose() : e;
        } finally {
            published.markIdle();
        }
    }

    private Map<String, Double> askWithRetries(
            ScriptRequest scriptRequest,
            boolean trains,
            ModelDescription model,
            Parameters x,
            float[] state,
            float[] into) {
        String why = "";
        for (int attempt = 0; attempt <= RESTARTS; attempt++) {
            if (departing && session == null) {
                throw closed();
            }
            if (trains && errors.hasExitedEarly()) {
                return Map.of(ChannelSession.LEFT, 1.0);
            }
            if (trains) {
                errors.checkRestart(RESTARTS);
            }
            try {
                timeout.ready(0);
                if (session == null) {
                    returning = true;
                    session = reopen(model);
                    training = trains;
                }
                return session.ask(scriptRequest, trains ? fieldsOfLoop() : Map.of(), x, state, into);
            } catch (IOException | ProcessGoneException e) {
                why = e.getMessage();
                LOG.warn("{} when asked for {}", why, scriptRequest);
                errors.onProcessLost(source, why);
                disconnect(true);
            } catch (ProcessException e) {
                onError(e);
                throw e;
            } catch (CancellationException e) {
                disconnect(!model.loop()); // A training loop has time for its finally blocks.
                throw closed();
            }
        }
        throw new ProcessException(
                why + ", " + (RESTARTS + 1) + " times in a row when asked for " + scriptRequest, source.output());
    }

    private Map<String, Object> fieldsOfLoop() {
        Map<String, Object> fields = new HashMap<>(Map.of("returning", returning));
        String known = slowest;
        if (known != null) {
            fields.put("slowest", known);
        }
        if (stopping) {
            fields.put("stop", true);
        }
        if (departing) {
            fields.put("depart", true);
        }
        if (settings != null) {
            fields.putAll(Map.of("sampled", settings.sampled(), "first", settings.firstRound()));
            if (settings.folder() != null) {
                fields.put("folder", settings.folder().toString());
            }
        }
        return fields;
    }

    private void onError(ProcessException error) {
        errors.onErrorReply(error);
        if (session != null && !session.lines().isOpen()) {
            disconnect(true);
        }
    }

    private ChannelSession reopen(ModelDescription before) throws IOException, ProcessGoneException {
        ChannelSession again = ChannelSession.open(source, setup, timeout, this::onProgress, false);
        if (threads > 0) {
            again.limitThreads(threads);
        }
        if (!again.model().isCompatibleWith(before)) {
            again.close(false);
            throw new ProcessException(
                    source + " came with another model or other data than before: seed what draws them",
                    source.output());
        }
        return again;
    }

    private void disconnect(boolean atOnce) {
        if (session != null) {
            session.close(atOnce);
            session = null;
            training = false;
            if (departing) {
                departed.complete(null);
            }
        }
    }

    private ProcessException closed() {
        return new ProcessException(source + " is not asked any more", List.of());
    }

    private void discard() {
        timeout.close();
        source.discard();
    }

    /** Stops the process and fails pending requests. Returns after the process has exited. */
    @Override
    public void close() {
        synchronized (thread) {
            if (closed == null) {
                closed = CompletableFuture.runAsync(() -> disconnect(false), thread)
                        .thenRun(this::discard);
                timeout.cancel();
                closing.complete(null);
                departed.complete(null);
                thread.shutdown();
            }
        }
        if (Thread.currentThread() != requestThread) {
            closed.join();
        }
    }
}
