package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.node.Report;
import laconic.process.calibration.Calibration;
import laconic.process.channel.JsonChannel;
import laconic.process.channel.OutputTail;
import laconic.process.channel.ScriptExit;
import laconic.process.vector.Float32Bytes;
import laconic.process.vector.Parameters;
import laconic.process.vector.StoredVector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One worker's training loop: its process, and what that asks of the other workers. The first worker that can be reached gathers values
 * and averages buffers for all, and keeps the result, so that all get the same.
 */
public final class TrainingLoop {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    /** Of a worker's output on a cluster. A server stores all that it passes on. */
    private static final long FORWARDED_MAX = 16 << 20;

    /** The key of the one value that is gathered anew in each round. */
    private static final String WAITING = "waiting";

    /** For a worker that is between two rounds. */
    private static final long NEXT_ROUND_SECONDS = 30;

    /** The model of a round, which the worker may overwrite; and when it begins the next round. */
    private record Newest(long round, Parameters x, CompletableFuture<Void> replaced) {}

    private final int worker;
    private final int workers;
    private final ModelProcess process;
    private final PublishedState board;
    private final int dimension;
    private final int range;
    private final IntFunction<TrainingLoop> here;
    private final Map<String, CompletableFuture<byte[]>> gathered = new HashMap<>();
    private final TreeMap<Long, CompletableFuture<byte[]>> trainingMeans = new TreeMap<>();
    private final TreeMap<Long, CompletableFuture<byte[]>> evaluationMeans = new TreeMap<>();
    private final Calibration calibration;

    /** When the loop reported its last round. */
    private volatile long reported;

    private final AtomicReference<TimeSpent> unreported = new AtomicReference<>(TimeSpent.NONE);
    private volatile RemoteCalls calls;
    private volatile Newest newest;
    /** Null until this JVM has the run's. */
    private volatile StoredVector start;

    private volatile boolean returning;
    private int askedLast;
    private long forwarded;

    /**
     * @param here the loops of this JVM; null for a worker elsewhere
     * @param calibration null where the experiment says the settings
     */
    TrainingLoop(
            int worker,
            ScriptSetup setup,
            ModelProcess process,
            int dimension,
            IntFunction<TrainingLoop> here,
            Calibration calibration) {
        this.calibration = calibration;
        this.worker = worker;
        workers = setup.workers();
        range = setup.range();
        this.process = process;
        this.dimension = dimension;
        this.here = here;
        board = process.board();
        process.onRequest(this::request);
    }

    /** The loop has a node, through which it reaches other machines. Without one the run is of release 467f363. */
    public void joins(RemoteCalls of, LoopSettings terms) {
        calls = of;
        process.joins(terms);
        returning = terms.returning();
        if (calibration != null && terms.folder() != null) {
            calibration.keepIn(terms.folder().resolve("worker-" + worker + ".choice"));
        }
    }

    boolean hasNode() {
        return calls != null;
    }

    ModelProcess process() {
        return process;
    }

    /** As {@link ModelProcess#ask}. */
    CompletableFuture<Map<String, Double>> ask(ScriptRequest question, Parameters x, float[] state, float[] into) {
        if (question instanceof ScriptRequest.Steps steps) {
            Newest before = newest;
            newest = new Newest(steps.round(), x, new CompletableFuture<>());
            if (before != null) {
                before.replaced.complete(null);
            }
            measure();
            CompletableFuture<Map<String, Double>> answer = process.ask(question, x, state, into);
            answer.thenRun(() -> reported = System.nanoTime());
            return answer;
        }
        return process.ask(question, x, state, into);
    }

    /** The next model is there, which ends the exchange of the round that the loop reported last. */
    private void measure() {
        PublishedState.Times times = board.takeTimes();
        if (times == null || reported == 0) {
            return;
        }
        double exchange = (System.nanoTime() - reported) / 1e9;
        unreported.accumulateAndGet(
                new TimeSpent(1, times.trained(), times.waited(), exchange, times.status()), TimeSpent::plus);
        if (calibration == null || calibration.hasChosen()) {
            return;
        }
        if (returning) { // The others may have chosen, and worker 0 may be away.
            askedLast = (askedLast + 1) % workers;
            call(askedLast, "choice", JsonChannel.NO_BYTES).thenAccept(calibration::followIfChosen);
        }
        if (worker == 0) {
            String choice = calibration.measured(times.steps(), times.trained(), exchange);
            if (choice != null) {
                board.tell(Report.Script.Kind.CHOICE, choice);
            }
        } else if (here.apply(0) == null) {
            call(0, "choice", JsonChannel.NO_BYTES).thenAccept(calibration::follow);
        }
    }

    /** Since the last time. */
    public TimeSpent takeTimeSpent() {
        return unreported.getAndSet(TimeSpent.NONE).plus(board.place());
    }

    /** What the script asks for in the midst of a round. */
    private CompletableFuture<byte[]> request(JsonChannel.Line line) {
        JsonNode fields = line.fields();
        return switch (fields.get("ask").textValue()) {
            case "gather" ->
                first("gather " + fields.get("round") + " " + fields.get("key").textValue(), 0);
            case "stop" -> all("stop").thenApply(told -> JsonChannel.NO_BYTES);
            case "mean" -> mean(fields.get("round").longValue(), true);
            default -> call(fields.get("worker").intValue(), "state", line.bytes());
        };
    }

    /**
     * The mean of the workers' buffers after so many rounds.
     *
     * @param waits for loops that are still loading their saved state
     */
    CompletableFuture<byte[]> mean(long round, boolean waits) {
        return first("mean " + round + " " + waits, 0);
    }

    /** The start of the first worker that has the run's; null if none has. */
    CompletableFuture<StoredVector> start() {
        return fetch(which -> first("start " + which, 0));
    }

    /**
     * Fetches a vector of the model's length, range by range.
     *
     * @param call gets a range's first coordinate and its length, as two words
     * @return null if a range does not arrive
     */
    public CompletableFuture<StoredVector> fetch(Function<String, CompletableFuture<byte[]>> call) {
        CompletableFuture<StoredVector> fetched = CompletableFuture.completedFuture(new StoredVector(dimension, range));
        for (long from = 0; from < dimension; from += range) {
            int count = (int) Math.min(range, dimension - from);
            String which = from + " " + count;
            fetched = fetched.thenCompose(vector -> vector == null
                    ? CompletableFuture.completedFuture(null)
                    : call.apply(which)
                            .thenApply(bytes -> bytes == null || bytes.length != Float.BYTES * count
                                    ? null
                                    : vector.append(Float32Bytes.of(bytes), count)));
        }
        return fetched;
    }

    private byte[] startRange(int from, int count) {
        StoredVector known = start;
        if (known == null) {
            return null;
        }
        float[] numbers = new float[count];
        known.read(from, count, numbers, 0);
        return Float32Bytes.bytes(numbers, count);
    }

    /** The model of this JVM has the run's start. */
    void hasStart(StoredVector known) {
        start = known;
    }

    private CompletableFuture<byte[]> first(String topic, int from) {
        return from == workers
                ? CompletableFuture.completedFuture(null)
                : call(from, topic, JsonChannel.NO_BYTES)
                        .thenCompose(result ->
                                result == null ? first(topic, from + 1) : CompletableFuture.completedFuture(result));
    }

    private CompletableFuture<byte[]> call(int other, String topic, byte[] argument) {
        TrainingLoop loop = here.apply(other);
        RemoteCalls remote = calls;
        return loop != null
                ? loop.answer(topic, argument)
                : remote == null ? CompletableFuture.completedFuture(null) : remote.call(other, topic, argument);
    }

    /** The result of another worker's call; null for none. */
    public CompletableFuture<byte[]> answer(String topic, byte[] argument) {
        String[] words = topic.split(" ", 3);
        return switch (words[0]) {
            case "gather" -> gather(words[2], words[1]);
            case "value" -> board.value(words[2], Long.parseLong(words[1]));
            case "mean" -> average(Long.parseLong(words[1]), Boolean.parseBoolean(words[2]));
            case "buffers" -> board.buffers(Long.parseLong(words[1]), Boolean.parseBoolean(words[2]));
            case "state" -> process.state(argument);
            case "stop" ->
                CompletableFuture.completedFuture(JsonChannel.NO_BYTES).whenComplete((none, e) -> process.askToStop());
            case "choice" -> CompletableFuture.completedFuture(calibration.bytes());
            case "start" ->
                CompletableFuture.completedFuture(startRange(Integer.parseInt(words[1]), Integer.parseInt(words[2])));
            default -> CompletableFuture.completedFuture(null);
        };
    }

    /** All workers' values as a list in JSON. */
    private synchronized CompletableFuture<byte[]> gather(String key, String round) {
        String which = key.equals(WAITING) ? key + round : key;
        gathered.remove(WAITING + (Long.parseLong(round) - 2));
        return gathered.computeIfAbsent(
                which, absent -> all("value " + round + " " + key).thenApply(values -> values.stream()
                        .map(each -> each == null ? "null" : new String(each, StandardCharsets.UTF_8))
                        .collect(Collectors.joining(",", "[", "]"))
                        .getBytes(StandardCharsets.UTF_8)));
    }

    /** A mean that has not waited may lack loops, so it is kept apart from one that has. */
    private synchronized CompletableFuture<byte[]> average(long round, boolean waits) {
        TreeMap<Long, CompletableFuture<byte[]>> known = waits ? trainingMeans : evaluationMeans;
        known.headMap(round - 1).clear();
        return known.computeIfAbsent(
                round, absent -> all("buffers " + round + " " + waits).thenApplyAsync(BufferMean::of));
    }

    private CompletableFuture<List<byte[]>> all(String topic) {
        List<CompletableFuture<byte[]>> results = IntStream.range(0, workers)
                .mapToObj(other -> call(other, topic, JsonChannel.NO_BYTES))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    /** A file of the model with which this worker began its last round; null unless that is later than this round. */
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

    /** A file of the model after so many rounds; null if the script cannot write it. */
    public CompletableFuture<Report.ModelFile> export(long round, Parameters x) {
        return mean(round, false)
                .thenCompose(buffers -> ScriptEvaluator.exported(
                        range,
                        export -> process.ask(
                                new ScriptRequest.WithBuffers(export, buffers), x, new float[0], new float[0])))
                .handle((file, e) -> file == null ? null : new Report.ModelFile(round, file));
    }

    /**
     * Gives the script the run's model, and waits until it has exited.
     *
     * @param keeps whether the loop saves its state first
     */
    public CompletableFuture<ScriptExit> end(Parameters x, long round, boolean keeps) {
        if (keeps) {
            process.keep();
        }
        return mean(round, false)
                .thenCompose(buffers -> process.release(x, buffers))
                .handleAsync((done, e) -> ended(e == null ? "" : cause(e)), LoopProcesses.THREADS);
    }

    /**
     * Ends the script of a run whose hub ends none.
     *
     * @param x the run's model; null for the one of the last round
     */
    CompletableFuture<Void> release(Parameters x) {
        Newest last = newest;
        return x == null && last == null
                ? CompletableFuture.completedFuture(null)
                : process.release(x == null ? last.x : x, JsonChannel.NO_BYTES);
    }

    private static String cause(Throwable e) {
        return (e instanceof CompletionException ? e.getCause() : e).getMessage();
    }

    /** Hangs up, which the script gets as an exception. */
    public CompletableFuture<ScriptExit> abort(String error) {
        return CompletableFuture.supplyAsync(() -> ended(error), LoopProcesses.THREADS);
    }

    private ScriptExit ended(String error) {
        process.close();
        forwardOutput(true);
        ScriptExit ending = process.ending();
        return ending.error().isEmpty() ? new ScriptExit(ending.code(), error) : ending;
    }

    /** Why Laconic cannot train this script; null if it can. */
    public String refusal() {
        return process.refusal();
    }

    /** The next report for the hub; null for none. */
    public Report.Script nextReport() {
        PublishedState.Notice notice = board.nextNotice();
        return notice == null ? null : new Report.Script(notice.kind(), worker, board.rounds(), 0, notice.text());
    }

    /** Passes on what the script has printed and said: to the hub, or without a node its warnings to the log. */
    void forward() {
        forwardOutput(false);
        RemoteCalls node = calls;
        if (node != null && board.hasNotice()) {
            node.wake();
        }
        while (node == null && hasTrained() && board.hasNotice()) {
            PublishedState.Notice notice = board.nextNotice();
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
        board.tell(Report.Script.Kind.OUTPUT, lines);
        forwarded += stored ? 0 : lines.length();
        if (forwarded > FORWARDED_MAX) {
            board.tell(
                    Report.Script.Kind.WARNING,
                    "Worker " + worker + " has printed more than 16 MB. The rest is only in " + process.keepOutput()
                            + " on its machine.");
        }
    }
}
