package laconic.script.process;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import laconic.node.event.RunEvent;
import laconic.script.channel.DealChannel;
import laconic.script.channel.JsonChannel;
import laconic.script.channel.ProcessException;
import laconic.script.channel.ProcessGoneException;
import laconic.script.channel.ScriptErrors;
import laconic.script.vector.Parameters;
import laconic.script.worker.Restart;

/** The requests that only a training loop's {@link ModelProcess} gets: steps, states, a return, a departure and the end. */
final class LoopProcess {

    /** A caller waits this long for a piece of a worker's optimizer moments, and then asks another worker. */
    private static final long PIECE_SECONDS = 60;

    private static final float[] NONE = {};

    /** The only metric of a round that has gone without the script. No column can have this name. */
    static final String EXCUSED = "(excused)";

    /** Answers such a round. A worker that is alone for a moment would otherwise close rounds for ever, and read no board. */
    private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

    final Restart restart = new Restart();

    private final int worker;
    private final ModelProcess process;
    private final PublishedState published;
    private final ScriptErrors errors;
    private final CompletableFuture<Void> departed = new CompletableFuture<>();
    private final CompletableFuture<Void> closing = new CompletableFuture<>();
    private volatile boolean departing;

    /** What each request for steps tells the script of the run. */
    final Map<String, Object> fields = new ConcurrentHashMap<>();

    /** As {@link StopCheckpoint#place}. */
    volatile Supplier<Map<String, Object>> place = Map::of;

    /** Whether the process has been asked for steps, and has not left the run. */
    private volatile boolean training;

    /** Otherwise the open round waits for a script that starts again. */
    private volatile boolean restartsAside;

    private volatile long openRound;

    /** The starts beside the rounds since the last report, and why the last of them has failed. */
    private int starts;

    private String startFailure;

    LoopProcess(ModelProcess process, int worker) {
        this.process = process;
        this.worker = worker;
        published = process.published;
        errors = process.errors;
        published.onDeparted = this::onLastReport;
        process.onDisconnect = () -> {
            training = false;
            published.setEvaluates(false);
            if (process.source.endsMachine()) {
                departing = true;
            }
            onLastReport();
        };
        process.timeout.onSilence(how -> {
            if (training) {
                String what = published.evaluates() ? " has been evaluating " : " has taken no step ";
                published.notices.add(new RunEvent.Remark("Worker " + worker + what + how + "."));
            }
        });
    }

    private void onLastReport() {
        if (departing) {
            departed.complete(null);
        }
    }

    /** From now on a lost script starts again beside the rounds. */
    void allowRestartsAside() {
        restartsAside = process.source.canRestart();
    }

    /** As {@link ModelProcess#ask}. */
    CompletableFuture<Map<String, Double>> ask(ScriptRequest request, Parameters x) {
        if (request instanceof ScriptRequest.Steps steps) {
            openRound = steps.round();
            published.away = restart.isLoading();
            return restartsAside ? report(steps, x) : queue(steps, x);
        }
        return queue(request, x);
    }

    /** The script's report of a round, unless the round goes without the script. */
    private CompletableFuture<Map<String, Double>> report(ScriptRequest.Steps steps, Parameters x) {
        return restart.isExcused().thenCompose(isExcused -> {
            if (isExcused) {
                published.rounds = steps.round() + 1;
                return CompletableFuture.supplyAsync(() -> Map.of(EXCUSED, 1.0), SOON);
            }
            published.away = false;
            return queue(steps, x)
                    .thenCompose(it -> it == null ? report(steps, x) : CompletableFuture.completedFuture(it));
        });
    }

    /** As {@link laconic.script.message.Note.Status#lacksScript}. A script may die between two requests. */
    boolean lacksScript() {
        ChannelSession open = process.session;
        boolean isGone = open == null || open.deals != null && !open.deals.isOpen() || errors.isFailing();
        return restartsAside && !departing && (restart.isLoading() || isGone);
    }

    private CompletableFuture<Map<String, Double>> queue(ScriptRequest request, Parameters x) {
        return process.queue(() -> {
            process.begun().join();
            published.markBusy();
            try {
                return request instanceof ScriptRequest.Steps steps
                        ? trainOrRestart(steps, x)
                        : process.withRetries(request, () -> restarted().ask(request, Map.of(), x, NONE, NONE));
            } finally {
                published.markIdle();
            }
        });
    }

    /** For a request that the run does not need. It starts no process, and the script survives a full disk. The result is empty. */
    CompletableFuture<Map<String, Double>> askOptional(ScriptRequest request, Parameters x) {
        return process.withSession(open -> {
                    published.markBusy();
                    try {
                        open.ask(request, Map.of("optional", true), x, NONE, NONE);
                    } finally {
                        published.markIdle();
                    }
                })
                .thenApply(done -> Map.of());
    }

    /** A server's worker declines the round of an error. A peer cannot, so its script starts again within that round. */
    private Map<String, Double> trainOrRestart(ScriptRequest.Steps steps, Parameters x) {
        for (int restarts = 0; true; restarts++) {
            try {
                return train(steps, x);
            } catch (ProcessException e) {
                boolean isOfSetUp = !published.hasStepped || errors.ofMissingFile() != null;
                boolean mayRestart = process.source.canRestart()
                        && restarts < ModelProcess.RESTARTS
                        && errors.mayRestart(ModelProcess.RESTARTS);
                if (!steps.gossips() || departing || isOfSetUp || !mayRestart) {
                    throw e;
                }
                published.notices.add(new RunEvent.Warning("The script of worker " + worker + " has failed in round "
                        + steps.round() + ": " + e.getMessage()));
            }
        }
    }

    /** Null if the script has begun to start again beside the rounds. */
    private Map<String, Double> train(ScriptRequest.Steps steps, Parameters x) {
        if (departing && (!training || errors.isFailing())) {
            throw awaitClose();
        }
        try {
            if (errors.isFailing()) { // The process has stayed only to write the model.
                errors.checkRestart(ModelProcess.RESTARTS);
                process.disconnect(false);
            }
            Map<String, Double> measured = process.withRetries(steps, () -> {
                if (errors.hasExitedEarly()) {
                    return Map.of(ChannelSession.LEFT, 1.0);
                }
                errors.checkRestart(ModelProcess.RESTARTS);
                if (process.session == null && !departing && process.source.canRestart()) {
                    checkStarts();
                    String news = "Worker %s starts its script again in round %s.";
                    published.notices.add(new RunEvent.Remark(news.formatted(steps.worker(), steps.round())));
                    if (restartsAside) {
                        startAside();
                        return null;
                    }
                }
                ChannelSession session = connected();
                training = true;
                return session.ask(steps, fieldsOfLoop(), x, NONE, NONE);
            });
            if (measured == null) {
                return null;
            }
            starts = 0;
            training = !measured.containsKey(ChannelSession.LEFT);
            process.timeout.onTraining(training);
            if (departing && !training) {
                throw awaitClose();
            }
            errors.onRecovery();
            return measured;
        } catch (ProcessException e) {
            throw departing ? awaitClose() : e;
        } finally {
            published.rounds = steps.round() + 1;
        }
    }

    private void checkStarts() {
        if (starts >= ModelProcess.RESTARTS) {
            String why = startFailure == null ? process.source + " has ended before its first round" : startFailure;
            throw new ProcessException(why + ", " + starts + " times in a row", process.source.output());
        }
    }

    private void startAside() {
        starts++;
        startFailure = null;
        beginRestart();
        process.onThread(false, open -> restartNow()).whenComplete((done, e) -> restart.end());
    }

    private void beginRestart() {
        restart.begin();
        published.away = true;
    }

    /** Starts the script, and has it do the slow part of its return. */
    private void restartNow() throws IOException, ProcessGoneException {
        try {
            connected();
            errors.onRecovery();
            prepare(openRound);
        } catch (IOException | ProcessGoneException | ProcessException e) {
            startFailure = e.getMessage();
            throw e;
        }
    }

    /** The session for an evaluation or an export. If the script must start for that, the hub asks another worker meanwhile. */
    private ChannelSession restarted() throws IOException, ProcessGoneException {
        if (process.session == null && restartsAside && !departing) {
            beginRestart();
            try {
                restartNow();
            } finally {
                restart.end();
            }
        }
        return connected();
    }

    private ChannelSession connected() throws IOException, ProcessGoneException {
        if (process.session == null && (departing || process.source.endsMachine())) {
            departing = true; // Also if the last process was killed before it had connected.
            throw process.closed();
        }
        return process.connected();
    }

    /** Makes a training loop save its state beside the run's checkpoint. Only the final one has its round. */
    CompletableFuture<Void> saveState(Long lastRound) {
        return save(lastRound == null ? Map.of("do", "keep") : Map.of("do", "keep", "last", lastRound));
    }

    /** As {@link #saveState}, for a checkpoint that was written while the rounds stood still. */
    CompletableFuture<Void> saveStateAtStop(long round) {
        return save(Map.of("do", "stop", "round", round));
    }

    /** Fetches the news of a save that the script completes in a thread. The JVM reads the script's lines only during a request. */
    void flushSaves() {
        save(Map.of("do", "flush"));
    }

    private CompletableFuture<Void> save(Map<String, Object> request) {
        Map<String, Object> placed = new HashMap<>(request);
        placed.putAll(place.get());
        // Avoids a deadlock: the node waits for the save, and a script that prepares its return waits for the node.
        return published.away
                ? CompletableFuture.completedFuture(null)
                : process.withSession(open -> open.ask(placed, JsonChannel.NO_BYTES));
    }

    /** The training loop's reply to another worker's request for its state; null if it has none. */
    CompletableFuture<byte[]> state(byte[] request) {
        if (published.away) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<byte[]> state = process.requests.add(request);
        process.withSession(open -> process.requests.answer(open.lines))
                .whenComplete((done, e) -> state.complete(null));
        return state;
    }

    /** A piece of the training loop's optimizer moments; null if it gives none. It does not wait for other requests. */
    CompletableFuture<byte[]> moments(byte[] request) {
        ChannelSession open = process.session;
        return open == null || published.away
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.supplyAsync(() -> open.askSide(request), LoopProcesses.THREADS)
                        .completeOnTimeout(null, PIECE_SECONDS, TimeUnit.SECONDS);
    }

    /** The script's part of {@link TrainingLoop#prepareReturn}. After a failure the first request for steps starts a new process. */
    CompletableFuture<Void> prepareReturn(long round) {
        published.away = true;
        return process.onThread(false, open -> {
            if (prepare(round)) {
                process.disconnect(true);
                prepare(round);
            }
        });
    }

    /** Returns whether the script can catch up only as a new process. */
    private boolean prepare(long round) throws IOException, ProcessGoneException {
        if (departing
                || errors.isFailing()
                || errors.hasExitedEarly()
                || process.begun().isCompletedExceptionally()) {
            return false;
        }
        if (process.session != null && process.source.canRestart() && !process.source.isAlive()) {
            errors.onProcessLost(process.source, process.source.describeExit());
            return true;
        }
        ChannelSession session = connected();
        Map<String, Object> request = fieldsOfLoop();
        request.putAll(Map.of("do", "prepare", "worker", worker, "round", round));
        return session.ask(request, JsonChannel.NO_BYTES).path("restart").asBoolean();
    }

    /** As {@link TrainingLoop#depart}. */
    CompletableFuture<Void> depart() {
        departing = true;
        if (!training || published.away || process.source.canRestart() && !process.source.isAlive()) {
            departed.complete(null);
        }
        return departed.copy();
    }

    /** Leaves the request of a departing worker without a reply until the script's end. An error or "left" could end the whole run. */
    private ProcessException awaitClose() {
        published.away = true;
        departed.complete(null);
        closing.join();
        return process.closed();
    }

    DealChannel deals() {
        ChannelSession open = process.session;
        return open == null ? null : open.deals;
    }

    /** Sends a training loop the final model x, and waits for the script to exit. */
    CompletableFuture<Void> release(Parameters x, byte[] buffers, Supplier<Map<String, Object>> fields) {
        closing.complete(null);
        return process.withSession(open -> {
            if (!errors.isFailing()) {
                open.release(x, buffers, fields.get());
                errors.onExit(process.source);
            }
            process.disconnect(false);
        });
    }

    private Map<String, Object> fieldsOfLoop() {
        Map<String, Object> all = new HashMap<>(Map.of("returning", process.isRestarted, "depart", departing));
        all.putAll(fields);
        all.putAll(published.fieldsOfRestart());
        return all;
    }

    /** Returns after the process has exited. */
    void close() {
        closing.complete(null);
        departed.complete(null);
        process.close();
    }
}
