package laconic.script.process;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import laconic.node.event.RunEvent;
import laconic.script.channel.DealChannel;
import laconic.script.channel.JsonChannel;
import laconic.script.channel.ProcessException;
import laconic.script.channel.ProcessGoneException;
import laconic.script.channel.ScriptErrors;
import laconic.script.vector.Parameters;

/** The requests that only a training loop's {@link ModelProcess} gets: steps, states, a return, a departure and the end. */
final class LoopProcess {

    /** A caller waits this long for a piece of a worker's optimizer moments, and then asks another worker. */
    private static final long PIECE_SECONDS = 60;

    private static final float[] NONE = {};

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

    LoopProcess(ModelProcess process, int worker) {
        this.process = process;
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

    /** As {@link ModelProcess#ask}. */
    CompletableFuture<Map<String, Double>> ask(ScriptRequest request, Parameters x) {
        return process.queue(() -> {
            process.begun().join();
            published.markBusy();
            try {
                return request instanceof ScriptRequest.Steps steps
                        ? train(steps, x)
                        : process.withRetries(request, () -> connected().ask(request, Map.of(), x, NONE, NONE));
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
                    String news = "Worker %s starts its script again in round %s.";
                    published.notices.add(new RunEvent.Remark(news.formatted(steps.worker(), steps.round())));
                }
                ChannelSession session = connected();
                training = true;
                return session.ask(steps, fieldsOfLoop(), x, NONE, NONE);
            });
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
    CompletableFuture<Void> prepareReturn(int worker, long round) {
        published.away = true;
        return process.onThread(false, open -> {
            if (prepare(worker, round)) {
                process.disconnect(true);
                prepare(worker, round);
            }
        });
    }

    /** Returns whether the script can catch up only as a new process. */
    private boolean prepare(int worker, long round) throws IOException, ProcessGoneException {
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
        return all;
    }

    /** Returns after the process has exited. */
    void close() {
        closing.complete(null);
        departed.complete(null);
        process.close();
    }
}
