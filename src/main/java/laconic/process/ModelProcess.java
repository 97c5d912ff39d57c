package laconic.process;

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
import java.util.function.Function;
import laconic.process.channel.AttachedProcess;
import laconic.process.channel.JsonChannel;
import laconic.process.channel.OutputTail;
import laconic.process.channel.ProcessException;
import laconic.process.channel.ProcessGoneException;
import laconic.process.channel.ProcessSource;
import laconic.process.channel.ScriptErrors;
import laconic.process.channel.ScriptExit;
import laconic.process.channel.Watchdog;
import laconic.process.vector.Parameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A model in a process of its own, which answers one question at a time.
 *
 * <p>Questions wait in the order of their asking; nobody waits for an answer. A process that ends or is stuck is
 * replaced by a new one (the log says so), which is asked the same. Where a model is served it answers the same, because an answer
 * depends on its question alone; a loop goes on from the newest model. Where that fails {@link #RESTARTS} times, the question fails with a {@link ProcessException}, and so it does at
 * once when the process says what is wrong. The next question is asked all the same.
 *
 * <p>Futures complete on this object's only thread: what depends on them must be brief.
 */
public final class ModelProcess implements AutoCloseable {

    /** How long a process may do nothing at all, unless its answers take longer. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int RESTARTS = 3;

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    private final ProcessSource origin;
    private final ScriptSetup setup;
    private final Watchdog timeout;
    private final ThreadPoolExecutor thread;
    private final CompletableFuture<ModelDescription> begun;
    private volatile Thread own;
    private final PublishedState board = new PublishedState();
    private final PeerRequests requests;
    private final ScriptErrors errors = new ScriptErrors();
    private final OutputTail output;
    private ChannelSession session;
    private int threads;
    private volatile boolean returning;
    private volatile boolean stopping;
    private volatile LoopSettings terms;

    private volatile CompletableFuture<Void> closed;

    /**
     * @param loop whether the process is started as a training loop
     * @param model that the process must have; null for any
     */
    private ModelProcess(
            ProcessSource origin, ScriptSetup setup, Duration timeout, boolean loop, ModelDescription model)
            throws IOException {
        this.origin = origin;
        this.setup = setup;
        this.timeout = new Watchdog(timeout);
        requests = new PeerRequests(board, this.timeout);
        output = loop ? new OutputTail(origin.outputFile()) : null;
        thread = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread made = new Thread(task, "laconic-process");
            made.setDaemon(true);
            own = made;
            return made;
        });
        begun = CompletableFuture.supplyAsync(() -> begin(model), thread);
    }

    /** Starts a script. */
    public static ModelProcess start(Script script, ScriptSetup setup, Duration timeout) throws IOException {
        return new ModelProcess(new ChildProcesses(script), setup, timeout, false, null);
    }

    /** Starts a script as a worker's training loop. */
    static ModelProcess startLoop(Script script, ScriptSetup setup, Duration timeout, ModelDescription model)
            throws IOException {
        return new ModelProcess(new ChildProcesses(script), setup, timeout, true, model);
    }

    /** Takes the process that waits at a named socket, and that somebody else starts and ends. */
    public static ModelProcess attach(Path socket, ScriptSetup setup, Duration timeout) throws IOException {
        return new ModelProcess(new AttachedProcess(socket), setup, timeout, false, null);
    }

    /** The model, when the process has begun. Where a script does not serve no other process is tried, unless it was killed. */
    public CompletableFuture<ModelDescription> begun() {
        return begun.copy();
    }

    /**
     * Asks about the model at x. None of the arrays may be touched until the answer is there.
     *
     * @param state what the worker's last answer left there, zeros at first; overwritten where there is an answer
     * @param into the answer, of length d; empty for questions that only measure, which leave the state as it is
     * @return what the process measured, by name: {@code loss}, {@code rows}, {@code accuracy}, …
     */
    public CompletableFuture<Map<String, Double>> ask(
            ScriptRequest question, Parameters x, float[] state, float[] into) {
        try {
            return CompletableFuture.supplyAsync(() -> answer(question, x, state, into), thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(closed());
        }
    }

    /** Questions that it has not answered yet. */
    int waiting() {
        return thread.getQueue().size() + thread.getActiveCount();
    }

    /** Has the process, and any that takes its place, compute with so many threads at most. */
    void share(int most) {
        thread.execute(() -> threads = most);
        withSession(open -> open.share(most));
    }

    /** Has a loop save what it needs from its past, beside a checkpoint of the run. */
    CompletableFuture<Void> keep() {
        return withSession(ChannelSession::keep);
    }

    /** Something that a process is asked only if it lives. */
    @FunctionalInterface
    private interface Task {
        void run(ChannelSession session) throws ProcessGoneException;
    }

    private CompletableFuture<Void> withSession(Task task) {
        Runnable guarded = () -> {
            try {
                if (session != null) {
                    task.run(session);
                }
            } catch (ProcessGoneException e) {
                LOG.warn(e.getMessage());
                errors.gone(origin, e.getMessage());
                hangUp(true); // The next question has a new one begin.
            } catch (ProcessException e) {
                failed(e);
            }
        };
        try {
            return CompletableFuture.runAsync(guarded, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** What a training loop answers to another worker's request for its state; null where it has none. */
    CompletableFuture<byte[]> state(byte[] request) {
        CompletableFuture<byte[]> state = requests.add(request);
        withSession(open -> requests.answer(open.lines())).whenComplete((done, e) -> state.complete(null));
        return state;
    }

    /** Sets who answers what a training loop asks of other workers. */
    void onRequest(Function<JsonChannel.Line, CompletableFuture<byte[]>> peers) {
        requests.to(peers);
    }

    /** A training loop takes part in a run. */
    void joins(LoopSettings of) {
        returning |= of.returning();
        terms = of;
    }

    /** A worker's trainer has stopped early. This loop hears of it with its next round. */
    void askToStop() {
        stopping = true;
    }

    PublishedState board() {
        return board;
    }

    /** What a training loop prints; null for another process. */
    OutputTail output() {
        return output;
    }

    /** Whether the output is written to the run directory. */
    boolean storesOutput() {
        return origin.storesOutput();
    }

    /** Gives the output a second name outside this JVM's temporary folder, under which it stays. */
    Path keepOutput() throws IOException {
        Path file = origin.outputFile();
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

    /** Why Laconic cannot train this script; null if it can. A worker that returns does not end the run by its refusal. */
    String refusal() {
        return returning ? null : errors.refusal();
    }

    /** The errors of a training loop so far. */
    ScriptExit ending() {
        return errors.ending();
    }

    /**
     * Tells a loop that the run is over, and waits for the script to end.
     *
     * @param x the run's model
     */
    CompletableFuture<Void> release(Parameters x, byte[] buffers) {
        return withSession(open -> {
            if (!errors.isFailing()) {
                open.release(x, buffers);
                errors.exited(origin);
            }
            hangUp(false);
        });
    }

    /** Ends the process until something is asked again: what it holds, such as an accelerator's memory, is for others. */
    public void rest() {
        if (origin.renews()) {
            thread.execute(() -> hangUp(false));
        }
    }

    private ModelDescription begin(ModelDescription expected) {
        try {
            ModelDescription model = open(expected == null);
            String difference = expected == null ? null : expected.difference(model);
            if (difference != null) {
                hangUp(false);
                throw new ProcessException(
                        origin + " builds another model in each worker: " + difference, List.of(), ScriptExit.REFUSED);
            }
            return model;
        } catch (ProcessException e) {
            if (closed == null) {
                errors.beforeTraining(e);
            }
            throw e;
        } finally {
            board.idles();
        }
    }

    private ModelDescription open(boolean first) {
        for (int attempt = 0; true; attempt++) {
            try {
                session = ChannelSession.open(origin, setup, timeout, requests, first);
                return session.model();
            } catch (UncheckedIOException e) {
                throw new ProcessException(e.getCause().getMessage(), List.of());
            } catch (IOException | ProcessGoneException e) {
                if (attempt == RESTARTS || !origin.killed()) {
                    throw new ProcessException(e.getMessage(), origin.output());
                }
                LOG.warn("{}, and is started again", e.getMessage());
            } catch (CancellationException e) {
                throw closed();
            }
        }
    }

    private Map<String, Double> answer(ScriptRequest question, Parameters x, float[] state, float[] into) {
        ModelDescription model = begun.join();
        int d = model.dimension();
        if (state.length != model.state() || into.length != d && into.length > 0) {
            throw new IllegalArgumentException("vectors of " + state.length + " and " + into.length
                    + " numbers for a model of " + d + " with a state of " + model.state());
        }
        ScriptRequest.Steps steps = model.loop() && question instanceof ScriptRequest.Steps ofLoop ? ofLoop : null;
        if (steps != null && errors.isFailing()) { // The process has stayed only to write the model.
            errors.checkRestart(RESTARTS);
            hangUp(false);
        }
        board.works();
        try {
            Map<String, Double> measured = retried(question, steps != null, model, x, state, into);
            if (steps != null) {
                errors.recovered();
                board.finishes(steps.round());
            }
            return measured;
        } finally {
            board.idles();
        }
    }

    private Map<String, Double> retried(
            ScriptRequest question, boolean trains, ModelDescription model, Parameters x, float[] state, float[] into) {
        String why = "";
        for (int attempt = 0; attempt <= RESTARTS; attempt++) {
            if (trains && errors.exitedEarly()) {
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
                }
                return session.ask(question, trains ? fieldsOfLoop() : Map.of(), x, state, into);
            } catch (IOException | ProcessGoneException e) {
                why = e.getMessage();
                LOG.warn("{} when asked for {}", why, question);
                errors.gone(origin, why);
                hangUp(true);
            } catch (ProcessException e) {
                failed(e);
                throw e;
            } catch (CancellationException e) {
                hangUp(!model.loop()); // A training loop has time for its finally blocks.
                throw closed();
            }
        }
        throw new ProcessException(
                why + ", " + (RESTARTS + 1) + " times in a row when asked for " + question, origin.output());
    }

    private Map<String, Object> fieldsOfLoop() {
        Map<String, Object> fields = new HashMap<>(Map.of("returning", returning));
        if (stopping) {
            fields.put("stop", true);
        }
        if (terms != null) {
            fields.putAll(Map.of("sampled", terms.sampled(), "first", terms.firstRound()));
            if (terms.folder() != null) {
                fields.put("folder", terms.folder().toString());
            }
        }
        return fields;
    }

    private void failed(ProcessException error) {
        errors.answered(error);
        if (session != null && !session.lines().isOpen()) {
            hangUp(true);
        }
    }

    private ChannelSession reopen(ModelDescription before) throws IOException, ProcessGoneException {
        ChannelSession again = ChannelSession.open(origin, setup, timeout, requests, false);
        if (threads > 0) {
            again.share(threads);
        }
        if (!again.model().isLike(before)) {
            again.close(false);
            throw new ProcessException(
                    origin + " came with another model or other data than before: seed what draws them",
                    origin.output());
        }
        return again;
    }

    private void hangUp(boolean atOnce) {
        if (session != null) {
            session.close(atOnce);
            session = null;
        }
    }

    private ProcessException closed() {
        return new ProcessException(origin + " is not asked any more", List.of());
    }

    private void discard() {
        timeout.close();
        origin.discard();
    }

    /** Ends the process, and fails what waits for an answer. When this returns the process has ended. */
    @Override
    public void close() {
        synchronized (thread) {
            if (closed == null) {
                closed = CompletableFuture.runAsync(() -> hangUp(false), thread).thenRun(this::discard);
                timeout.end();
                thread.shutdown();
            }
        }
        if (Thread.currentThread() != own) {
            closed.join();
        }
    }
}
