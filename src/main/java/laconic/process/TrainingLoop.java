package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.node.Report;
import laconic.node.Tally;
import laconic.process.calibration.RoundSettings;
import laconic.process.channel.JsonChannel;
import laconic.process.channel.OutputTail;
import laconic.process.channel.ScriptExit;
import laconic.process.deal.DealChannel;
import laconic.process.vector.Parameters;
import laconic.process.vector.Precision;
import laconic.process.vector.StoredVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one worker's training script: forwards requests to its process, exchanges values and buffers with other workers, and ends it. The
 * first reachable worker gathers values and averages buffers for all. It caches the result, so that all workers get the same.
 */
public final class TrainingLoop implements RoundSettings.Worker {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    /** Limits the output that a worker forwards on a cluster, because the server stores all of it. */
    private static final long FORWARDED_MAX = 16 << 20;

    /** The only key whose values are gathered anew in each round. */
    private static final String WAITING = "waiting";

    /** Call to a worker: returns its {@link Device} once its script has started. */
    private static final String DEVICE = "device";

    /** Call to a worker: returns a piece of its optimizer's moments, even during a step. */
    private static final String MOMENTS = "moments";

    /** Call to a worker: writes a checkpoint in the given round, or in the next one that it takes part in. The result is empty. */
    private static final String CHECKPOINT = "checkpoint";

    /** If a round is quicker, a requested checkpoint comes one round later, so that all workers hear of it in time. */
    private static final long QUICK_ROUND_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long an export waits for a worker that is between two rounds. */
    private static final long NEXT_ROUND_SECONDS = 30;

    /** How long a departing script may take to report its steps. */
    private static final long LAST_TURN_SECONDS = 20;

    /** A round's model, which the worker may overwrite. {@code replaced} completes when the next round begins. */
    private record Newest(long round, Parameters x, CompletableFuture<Void> replaced) {}

    private final int worker;
    private final int workers;
    private final ModelProcess process;
    private final PublishedState published;
    private final int dimension;
    private final Precision precision;
    private final int range;
    private final IntFunction<TrainingLoop> localLoops;
    private final Supplier<CompletableFuture<?>> prepareVectors;
    private final KeyedValues<CompletableFuture<byte[]>> gathered = new KeyedValues<>();
    private final TreeMap<Long, CompletableFuture<byte[]>> trainingMeans = new TreeMap<>();
    private final TreeMap<Long, CompletableFuture<byte[]>> evaluationMeans = new TreeMap<>();
    private final TreeMap<Long, CompletableFuture<byte[]>> wholeMeans = new TreeMap<>();
    private final RoundSettings automatic;

    /** When the loop reported its last round, by {@code System.nanoTime}. */
    private volatile long reportedNanos;

    private final AtomicReference<TimeSpent> unreported = new AtomicReference<>(TimeSpent.NONE);
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private volatile boolean leaving;
    private volatile double effectiveWorkers = Double.NaN;
    private volatile int reachable;
    private volatile RemoteCalls calls;
    private volatile LoopSettings settings;
    private volatile Newest newest;

    /** When the last request for steps was sent, and how long the round before it took, by {@code System.nanoTime}. */
    private volatile long askedNanos;

    private volatile long roundNanos;
    /** The run's initial model x⁰; null until this JVM has it. */
    private volatile StoredVector start;

    private long forwarded;

    /**
     * @param localLoops finds a worker's loop in this JVM; returns null for a remote worker
     * @param prepareVectors fetches the run's initial model if this JVM lacks it, and makes the shared vector
     * @param automatic null if the experiment fixes the settings
     */
    TrainingLoop(
            int worker,
            ScriptSetup setup,
            ModelProcess process,
            ModelDescription model,
            IntFunction<TrainingLoop> localLoops,
            Supplier<CompletableFuture<?>> prepareVectors,
            RoundSettings automatic) {
        this.prepareVectors = prepareVectors;
        this.automatic = automatic;
        this.worker = worker;
        workers = setup.workers();
        reachable = workers;
        range = setup.range();
        this.process = process;
        dimension = model.dimension();
        precision = model.precision();
        this.localLoops = localLoops;
        published = process.published();
        process.onRequest(this::request);
        process.onSilence(how -> published.addNotice(
                Report.Script.Kind.UNDERSTOOD, "Worker " + worker + " has taken no step " + how + "."));
        if (worker == 0 && model.hasFloat64() && precision != Precision.FLOAT64) {
            published.addNotice(
                    Report.Script.Kind.WARNING,
                    "The model's float64 parameters are rounded to float32 in every round. A new run of the script with"
                            + " --set precision.wire=float64 keeps their precision.");
        }
    }

    /** The type in which the loop exchanges its parameters. */
    public Precision precision() {
        return precision;
    }

    /** Connects the loop to its node, through which it reaches other machines. Not called in a run of release 467f363. */
    public void joinRun(RemoteCalls of, LoopSettings settings) {
        calls = of;
        this.settings = settings;
        process.joinRun(settings);
        if (automatic != null && settings.folder() != null) {
            automatic.readStored(settings.folder().resolve("worker-" + worker + ".choice"));
        }
        if (worker == 0) {
            callAll(DEVICE).thenAccept(this::announceDevices);
        }
    }

    /**
     * Does the slow part of a return while the others train: starts the script, fetches x⁰, reads the saved state, and copies another
     * worker's optimizer moments if its own are missing or old. A live trainer that has missed more than a turn is started anew. Call it
     * after {@link #joinRun}, and again after each longer absence. No other worker waits for this loop until its next request for steps.
     *
     * @param round the run's present round
     * @return never fails: the first round repeats what is left undone
     */
    CompletableFuture<Void> prepareReturn(long round) {
        return CompletableFuture.allOf(process.prepareReturn(worker, round), prepareVectors.get())
                .exceptionally(e -> null);
    }

    /**
     * Makes the script report all its steps, which takes a turn of rounds without steps. The node then hands over its slices. The script
     * answers further rounds without steps until it is closed.
     *
     * @return completes when the worker can go; with a {@code TimeoutException} if some steps are unsent. The caller must limit its wait
     */
    CompletableFuture<Void> depart() {
        CompletableFuture<Void> sent = process.depart().orTimeout(LAST_TURN_SECONDS, TimeUnit.SECONDS);
        sent.exceptionally(late -> null).thenRun(() -> {
            leaving = true;
            if (calls == null) {
                onLeft();
            } else {
                calls.wake();
            }
        });
        return left.thenCompose(gone -> sent);
    }

    /** This machine's folder of the run's states; null for none. */
    Path folder() {
        return settings == null ? null : settings.folder();
    }

    LoopCheckpoints checkpoints() {
        return published.checkpoints();
    }

    /** Removes and returns the round of a checkpoint that the hub does not know yet; null for none. */
    public Long takeCheckpoint() {
        LoopCheckpoints.Kept kept = checkpoints().takeUnreported();
        return kept == null ? null : kept.round();
    }

    /**
     * Makes all workers or peers write a checkpoint, before the run is stopped.
     *
     * @return a sentence on what the stop costs; null if the run has no such checkpoints, or this loop has not trained
     */
    String checkpoint(Duration limit) {
        Newest last = newest;
        if (last == null || folder() == null || !settings.hasCheckpoints()) {
            return null;
        }
        long round = last.round + (roundNanos < QUICK_ROUND_NANOS ? 2 : 1);
        callAll(CHECKPOINT + " " + round)
                .completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        LoopCheckpoints.Kept kept = checkpoints().newest();
        if (kept != null && kept.round() >= round) {
            return "the checkpoint of step " + kept.step() + " is written";
        }
        long step = published.step();
        return "there was no time for a checkpoint, so "
                + (kept == null
                        ? "the steps since the run's last one are lost; this command has trained up to step " + step
                        : Math.max(0, step - kept.step()) + " steps are lost: the last one is of step " + kept.step());
    }

    /** The server is gone for good. Calls to other machines fail at once, so that the script can still write its model. */
    void onServerLost() {
        if (calls != null) {
            calls.cutOff();
        }
    }

    /** Why the script cannot take part in a run that has begun without this machine; null if it can. */
    String refusalOfReturn() {
        return settings != null && settings.returning() ? process.refusalOfScript() : null;
    }

    /** Whether the node is to leave, and has not finished that. */
    public boolean isLeaving() {
        return leaving && !left.isDone();
    }

    public void onLeft() {
        left.complete(null);
    }

    private void announceDevices(List<byte[]> replies) {
        String devices = Device.describe(replies.stream().map(Device::of).toList());
        if (!devices.isEmpty()) {
            published.addNotice(Report.Script.Kind.UNDERSTOOD, Report.Script.DEVICES + devices);
        }
    }

    boolean hasNode() {
        return calls != null;
    }

    ModelProcess process() {
        return process;
    }

    /** As {@link ModelProcess#ask}. */
    CompletableFuture<Map<String, Double>> ask(ScriptRequest scriptRequest, Parameters x, float[] state, float[] into) {
        if (scriptRequest instanceof ScriptRequest.Steps steps) {
            published.setAway(false);
            long now = System.nanoTime();
            roundNanos = now - askedNanos;
            askedNanos = now;
            Newest before = newest;
            newest = new Newest(steps.round(), x, new CompletableFuture<>());
            if (before != null) {
                before.replaced.complete(null);
                measure(before.round);
            }
            CompletableFuture<Map<String, Double>> answer = process.ask(scriptRequest, x, state, into);
            answer.thenRun(() -> reportedNanos = System.nanoTime());
            return answer;
        }
        return process.ask(scriptRequest, x, state, into);
    }

    /** Records a round's times. The arrival of the next model ends that round's exchange. */
    private void measure(long round) {
        PublishedState.Times times = published.takeTimes();
        if (times == null || reportedNanos == 0) {
            return;
        }
        double exchange = (System.nanoTime() - reportedNanos) / 1e9;
        unreported.accumulateAndGet(
                new TimeSpent(1, times.trained(), times.waited(), exchange, times.status()), TimeSpent::plus);
        if (automatic != null) {
            automatic.onRound(
                    this, new RoundSettings.Times(round, times.steps(), times.trained(), times.copied(), exchange));
        }
    }

    @Override
    public int number() {
        return worker;
    }

    @Override
    public CompletableFuture<byte[]> call(int other, byte[] argument) {
        return call(other, RoundSettings.TOPIC, argument);
    }

    @Override
    public boolean hasOwnPace() {
        return deals() != null;
    }

    @Override
    public void announce(String choice) {
        published.addNotice(Report.Script.Kind.CHOICE, choice);
    }

    @Override
    public void tell(String sentence) {
        published.addNotice(Report.Script.Kind.UNDERSTOOD, sentence);
    }

    /** Removes and returns the step count that the loop has posted for the hub with its last report; null for none. */
    public byte[] takePost() {
        return published.takePost();
    }

    /** Where and why the script has ended before its last step; else null. */
    public String earlyEnd() {
        return published.earlyEnd();
    }

    /** Null until the script has ended. */
    public Tally tally() {
        return published.tally();
    }

    /** Makes the loop save its state beside the checkpoint of the final model. */
    public void saveLastState(long round) {
        process.saveState(Map.of("last", round));
    }

    /** Null unless a script with {@code pace="own"} is running. */
    public DealChannel deals() {
        return process.deals();
    }

    /** The loop learns of the slowest worker with its next requests for steps. Without effective workers the last count stays. */
    public void onBoard(long[] slowest, double effective) {
        process.setSlowest(slowest == null ? null : Arrays.toString(slowest));
        effectiveWorkers = effective > 0 ? effective : effectiveWorkers;
    }

    /** As {@link laconic.node.Gradients#effectiveWorkers}. */
    double effectiveWorkers() {
        return effectiveWorkers;
    }

    public void onReachable(int count) {
        reachable = count;
    }

    /** The effective workers for {@code scale_lr}. Workers that take equally many steps all count fully. */
    double workersForRate() {
        double dealt = effectiveWorkers;
        return Double.isNaN(dealt) ? reachable : dealt;
    }

    /** The time spent since the last call. */
    public TimeSpent takeTimeSpent() {
        return unreported.getAndSet(TimeSpent.NONE).plus(published.position());
    }

    /** Handles a request that the script makes during a round. */
    private CompletableFuture<byte[]> request(JsonChannel.Line line) {
        JsonNode fields = line.fields();
        return switch (fields.get("ask").textValue()) {
            case "gather" ->
                callFirstReachable(
                        "gather " + fields.get("round") + " "
                                + fields.get("key").textValue(),
                        0);
            case "values" ->
                values(fields.get("key").textValue(), fields.get("round").toString());
            case "stop" -> callAll("stop").thenApply(replies -> JsonChannel.NO_BYTES);
            case "mean" -> mean(fields.get("round").longValue(), true);
            case MOMENTS -> call(fields.get("worker").intValue(), MOMENTS, line.bytes());
            default -> call(fields.get("worker").intValue(), "state", line.bytes());
        };
    }

    /** The workers' mean buffers after {@code round} rounds. With {@code waits}, includes loops that are still loading their state. */
    CompletableFuture<byte[]> mean(long round, boolean waits) {
        return callFirstReachable("mean " + round + " " + waits, 0);
    }

    /**
     * The mean for a request, {@code look} or {@code export}. Loops do not publish large buffers in every round. If the request needs
     * these, they are fetched from the scripts, which answer at the end of their rounds.
     *
     * @param mean the mean of the buffers that the loops have published
     */
    CompletableFuture<byte[]> completed(byte[] mean, long round, String request) {
        return BufferMean.lacksTensorsFor(request, mean)
                ? callFirstReachable("whole-mean " + round, 0)
                        .thenApply(whole -> whole == null || whole.length == 0 ? mean : whole)
                : CompletableFuture.completedFuture(mean);
    }

    private CompletableFuture<byte[]> meanForFile(long round) {
        return mean(round, false).thenCompose(mean -> completed(mean, round, "export"));
    }

    /** Fetches the run's initial model from the first worker that has it; null if none has. */
    CompletableFuture<StoredVector> start() {
        return fetch(which -> callFirstReachable("start " + which, 0));
    }

    /** Fetches a vector of the model's length by ranges; null if one does not arrive. {@code call} takes "from count" for each range. */
    public CompletableFuture<StoredVector> fetch(Function<String, CompletableFuture<byte[]>> call) {
        CompletableFuture<StoredVector> fetched =
                CompletableFuture.completedFuture(new StoredVector(dimension, range, precision));
        for (long from = 0; from < dimension; from += range) {
            int count = (int) Math.min(range, dimension - from);
            String which = from + " " + count;
            fetched = fetched.thenCompose(vector -> vector == null
                    ? CompletableFuture.completedFuture(null)
                    : call.apply(which)
                            .thenApply(bytes -> bytes == null || bytes.length != precision.bytes() * count
                                    ? null
                                    : vector.append(bytes)));
        }
        return fetched;
    }

    private byte[] startRange(int from, int count) {
        StoredVector known = start;
        return known == null ? null : precision.encode(known.values(), from, count);
    }

    void setStart(StoredVector known) {
        start = known;
    }

    private CompletableFuture<byte[]> callFirstReachable(String topic, int from) {
        return from == workers
                ? CompletableFuture.completedFuture(null)
                : call(from, topic, JsonChannel.NO_BYTES)
                        .thenCompose(result -> result == null
                                ? callFirstReachable(topic, from + 1)
                                : CompletableFuture.completedFuture(result));
    }

    private CompletableFuture<byte[]> call(int other, String topic, byte[] argument) {
        TrainingLoop loop = localLoops.apply(other);
        RemoteCalls remote = calls;
        return loop != null
                ? loop.answer(topic, argument)
                : remote == null ? CompletableFuture.completedFuture(null) : remote.call(other, topic, argument);
    }

    /** Handles another worker's call. The result is null if there is none. */
    public CompletableFuture<byte[]> answer(String topic, byte[] argument) {
        String[] words = topic.split(" ", 3);
        return switch (words[0]) {
            case "gather" -> gather(words[2], words[1]);
            case "value" -> published.value(words[2], Long.parseLong(words[1]));
            case "mean" ->
                average(
                        Boolean.parseBoolean(words[2]) ? trainingMeans : evaluationMeans,
                        Long.parseLong(words[1]),
                        "buffers " + words[1] + " " + words[2]);
            case "whole-mean" -> average(wholeMeans, Long.parseLong(words[1]), "tensors " + words[1]);
            case "tensors" ->
                process.state(("{\"tensors\":" + Long.parseLong(words[1]) + "}").getBytes(StandardCharsets.UTF_8));
            case "buffers" -> published.buffers(Long.parseLong(words[1]), Boolean.parseBoolean(words[2]));
            case DEVICE ->
                process.begun()
                        .handle((model, e) ->
                                model == null ? null : model.device().bytes());
            case MOMENTS -> process.moments(argument);
            case CHECKPOINT ->
                published.isAway()
                        ? CompletableFuture.completedFuture(null)
                        : checkpoints().request(Long.parseLong(words[1])).thenApply(kept -> JsonChannel.NO_BYTES);
            case "state" -> process.state(argument);
            case "stop" ->
                CompletableFuture.completedFuture(JsonChannel.NO_BYTES).whenComplete((none, e) -> process.askToStop());
            case RoundSettings.TOPIC -> CompletableFuture.completedFuture(automatic.answer(worker, argument));
            case "start" ->
                CompletableFuture.completedFuture(startRange(Integer.parseInt(words[1]), Integer.parseInt(words[2])));
            default -> CompletableFuture.completedFuture(null);
        };
    }

    /** All workers' values for a key, as a JSON list. */
    private CompletableFuture<byte[]> values(String key, String round) {
        return callAll("value " + round + " " + key).thenApply(values -> values.stream()
                .map(each -> each == null ? "null" : new String(each, StandardCharsets.UTF_8))
                .collect(Collectors.joining(",", "[", "]"))
                .getBytes(StandardCharsets.UTF_8));
    }

    /** As {@link #values}, with the same result for all callers. */
    private synchronized CompletableFuture<byte[]> gather(String key, String round) {
        String which = key.equals(WAITING) ? key + " " + round : key;
        CompletableFuture<byte[]> result = gathered.get(which);
        if (result == null) {
            result = values(key, round);
            gathered.put(which, result);
        }
        return result;
    }

    /** Each kind of mean has its own cache, {@code known}: one computed without waiting may lack some loops. */
    private synchronized CompletableFuture<byte[]> average(
            TreeMap<Long, CompletableFuture<byte[]>> known, long round, String topic) {
        known.headMap(round - 1).clear();
        return known.computeIfAbsent(round, absent -> callAll(topic).thenApplyAsync(BufferMean::of));
    }

    private CompletableFuture<List<byte[]>> callAll(String topic) {
        List<CompletableFuture<byte[]>> results = IntStream.range(0, workers)
                .mapToObj(other -> call(other, topic, JsonChannel.NO_BYTES))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    /** Exports the model with which this worker began its last round; null unless that round is later than {@code after}. */
    public CompletableFuture<Report.ModelFile> newestModel(long after) {
        Newest last = newest;
        if (last == null || last.round <= after) {
            return CompletableFuture.completedFuture(null);
        }
        Parameters x = last.x.copy(dimension);
        if (x == null) {
            return last.replaced
                    .copy()
                    .orTimeout(NEXT_ROUND_SECONDS, TimeUnit.SECONDS)
                    .thenComposeAsync(next -> newestModel(after))
                    .exceptionally(e -> null);
        }
        return export(last.round, x);
    }

    /** Exports x as the model after {@code round} rounds; null if the script cannot write the file. */
    public CompletableFuture<Report.ModelFile> export(long round, Parameters x) {
        return meanForFile(round)
                .thenCompose(buffers -> ScriptEvaluator.exportModel(
                        range,
                        export -> process.ask(
                                new ScriptRequest.WithBuffers(export, buffers), x, new float[0], new float[0])))
                .handle((file, e) -> file == null ? null : new Report.ModelFile(round, file));
    }

    /** Sends the script the final model, and completes when it has exited. The flag makes the loop save its state first. */
    public CompletableFuture<ScriptExit> end(Parameters x, long round, boolean savesState) {
        if (savesState) {
            process.saveState(Map.of());
        }
        return meanForFile(round)
                .thenCompose(buffers -> process.release(x, buffers))
                .handleAsync((done, e) -> closeProcess(e == null ? "" : cause(e)), LoopProcesses.THREADS);
    }

    /** Ends the script if the hub does not. x is the final model; null for the last round's model. */
    CompletableFuture<Void> release(Parameters x) {
        Newest last = newest;
        return x == null && last == null
                ? CompletableFuture.completedFuture(null)
                : process.release(x == null ? last.x : x, JsonChannel.NO_BYTES);
    }

    private static String cause(Throwable e) {
        return (e instanceof CompletionException ? e.getCause() : e).getMessage();
    }

    /** Closes the channel, which raises an exception in the script. */
    public CompletableFuture<ScriptExit> abort(String error) {
        return CompletableFuture.supplyAsync(() -> closeProcess(error), LoopProcesses.THREADS);
    }

    private ScriptExit closeProcess(String error) {
        process.close();
        forwardOutput(true);
        ScriptExit exit = process.exitStatus();
        return exit.error().isEmpty() ? new ScriptExit(exit.code(), error) : exit;
    }

    /** Why Laconic cannot train this script; null if it can. */
    public String refusal() {
        return process.refusal();
    }

    /** The next report for the hub; null for none. */
    public Report.Script nextReport() {
        PublishedState.Notice notice = published.nextNotice();
        return notice == null ? null : new Report.Script(notice.kind(), worker, published.rounds(), 0, notice.text());
    }

    /** Forwards the script's output, notices and hands to the hub. Without a node, only logs the warnings. */
    void forward() {
        forwardOutput(false);
        RemoteCalls node = calls;
        DealChannel deals = deals();
        if (node != null && (published.hasNotice() || deals != null && deals.isDue())) {
            node.wake();
        }
        while (node == null && hasTrained() && published.hasNotice()) {
            PublishedState.Notice notice = published.nextNotice();
            if (notice.kind() == Report.Script.Kind.WARNING) {
                LOG.warn(notice.text());
            }
        }
    }

    public boolean hasTrained() {
        return newest != null;
    }

    private void forwardOutput(boolean last) {
        OutputTail tail = process.output();
        if (tail == null) {
            return;
        }
        synchronized (tail) {
            try {
                for (String lines = tail.next(last); lines != null; lines = tail.next(last)) {
                    forwardOutput(lines);
                }
            } catch (IOException e) {
                LOG.warn("the output of worker {} cannot be read: {}", worker, e.toString());
            }
        }
    }

    private void forwardOutput(String lines) throws IOException {
        boolean stored = process.storesOutput();
        if (lines.isEmpty() || stored && worker > 0 || forwarded > FORWARDED_MAX) {
            return;
        }
        published.addNotice(Report.Script.Kind.OUTPUT, lines);
        forwarded += stored ? 0 : lines.getBytes(StandardCharsets.UTF_8).length;
        if (forwarded > FORWARDED_MAX) {
            published.addNotice(
                    Report.Script.Kind.WARNING,
                    "Worker " + worker + " has printed more than 16 MB. The rest is only in " + process.preserveOutput()
                            + " on its machine.");
        }
    }
}
