package laconic.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import laconic.node.Report;
import laconic.process.calibration.Calibration;
import laconic.process.channel.JsonChannel;
import laconic.process.channel.ProcessException;
import laconic.process.vector.Parameters;
import laconic.process.vector.StoredVector;

/**
 * The processes that answer for the workers of this JVM: one for each where the script has a loop of its own, see {@link LoopProcesses},
 * and as many as are of use where it serves a model, see {@link ServingProcesses}.
 */
public final class ModelProcesses implements AutoCloseable {

    /** Either kind. */
    interface Kind {

        /** As {@link ModelProcess#ask}, of the process that answers for a worker. */
        CompletableFuture<Map<String, Double>> ask(
                int worker, ScriptRequest question, Parameters x, float[] state, float[] into) throws IOException;

        /** The workers' {@link BufferMean} after so many rounds. A served model has none. */
        default CompletableFuture<byte[]> buffers(int worker, long round) {
            return CompletableFuture.completedFuture(JsonChannel.NO_BYTES);
        }

        /** Saves what a worker's process knows besides the model. */
        default CompletableFuture<Void> keep(int worker) {
            return CompletableFuture.completedFuture(null);
        }

        /** Ends those that can be started again at no loss, until something is asked again. */
        void rest();

        /** @param last the run's model; null where this JVM has not seen it */
        void close(Parameters last);
    }

    private final ProcessLauncher launcher;
    private final int most;
    private final ModelProcess first;
    private final TreeSet<Integer> workers = new TreeSet<>();
    private final Map<Integer, MergeVector> mergeVectors = new HashMap<>();
    private volatile Calibration calibration;
    private volatile Kind kind;
    private volatile Parameters last;
    /** Whether a vector is the run's start; null while the first process's is. */
    private Predicate<StoredVector> isStart;

    private volatile StoredVector runStart;

    private CompletableFuture<Void> start;
    private boolean failedStart;
    private boolean closed;

    /**
     * Starts a script, or takes the process that waits at a named socket and that somebody else starts and ends.
     *
     * @param most processes that may answer for a model that is served; 0 for as many as suit the machine
     */
    public ModelProcesses(Script script, ScriptSetup setup, int most, Duration timeout) throws IOException {
        this(script, setup, most, timeout, List.of());
    }

    /** @param here the workers of this machine; empty for all, or where that is not known yet */
    public ModelProcesses(Script script, ScriptSetup setup, int most, Duration timeout, List<Integer> here)
            throws IOException {
        launcher = new ProcessLauncher(script, setup, timeout, here);
        this.most = most;
        first = launcher.first();
    }

    /** The model, when the first process has begun. */
    public CompletableFuture<ModelDescription> begun() {
        return first.begun();
    }

    /** A worker of this JVM, which will ask. */
    synchronized void serves(int worker) {
        workers.add(worker);
    }

    /** The run is to choose its settings. Call it before any question. */
    public void calibrates() {
        calibration = new Calibration();
    }

    /** Null where the experiment says the settings. */
    public Calibration calibration() {
        return calibration;
    }

    /** That of a worker's training loop. It outlives the worker's node, as the loop does. */
    synchronized MergeVector mergeVector(int worker, boolean residualInModel) {
        return mergeVectors.computeIfAbsent(
                worker, absent -> new MergeVector(begun().join().dimension(), residualInModel));
    }

    /** As {@link ModelProcess#ask}, of the process that answers for a worker. */
    synchronized CompletableFuture<Map<String, Double>> ask(
            int worker, ScriptRequest question, Parameters x, float[] state, float[] into) {
        try {
            return kind().ask(worker, question, x, state, into);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(
                    new ProcessException("worker " + worker + " has no process: " + e.getMessage(), List.of()));
        }
    }

    /** Has a worker's loop save what it needs from its past, which belongs to a checkpoint of this moment. */
    void keep(int worker) {
        CompletableFuture<Void> kept;
        synchronized (this) {
            kept = kind == null ? CompletableFuture.completedFuture(null) : kind.keep(worker);
        }
        kept.handle((done, e) -> done).join();
    }

    private synchronized Kind kind() throws IOException {
        if (kind == null && closed) {
            throw new IOException("the run is over");
        }
        if (kind == null) {
            ModelDescription model = first.begun().join();
            kind = model.loop()
                    ? new LoopProcesses(launcher, first, workers, calibration)
                    : new ServingProcesses(launcher, first, launcher.room(model, workers.size(), most));
            if (isStart == null) {
                hasStart(model.start());
            }
        }
        return kind;
    }

    /** A worker's training loop. All workers of this JVM are known by now. */
    public TrainingLoop loop(int worker) {
        try {
            return ((LoopProcesses) kind()).loop(worker);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As {@link Kind#buffers}. */
    CompletableFuture<byte[]> buffers(int worker, long round) {
        try {
            return kind().buffers(worker, round);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The training loop of this machine has drawn another start than the run's, which is to be copied from another worker. */
    public synchronized void lacksStart(Predicate<StoredVector> isRunsStart) {
        isStart = isRunsStart;
    }

    /** Completes when the model's start is the run's. */
    public synchronized CompletableFuture<Void> start(int worker) {
        if (start == null || start.isCompletedExceptionally() && failedStart) {
            start = isStart == null
                    ? CompletableFuture.completedFuture(null)
                    : loop(worker).start().thenAccept(this::takeStart);
        }
        failedStart =
                start.isCompletedExceptionally(); // Once the failure has been seen, the next question tries again.
        return start;
    }

    private void takeStart(StoredVector copy) {
        if (copy == null || !isStart.test(copy)) {
            throw new ProcessException(
                    "the script builds another model than the run began with, and no worker has that one: seed what draws it",
                    List.of());
        }
        hasStart(copy);
    }

    /** The run's x⁰, once {@link #start} has completed. */
    public StoredVector runStart() {
        return runStart == null ? first.begun().join().start() : runStart;
    }

    /** Coordinates that are copied, stored or sent at a time. */
    int range() {
        return launcher.setup().range();
    }

    private void hasStart(StoredVector known) {
        runStart = known;
        if (kind instanceof LoopProcesses all) {
            all.loops().forEach(loop -> loop.hasStart(known));
        }
    }

    /** A file of the newest model of a training loop here; null where there is none of a round after this one. */
    public synchronized CompletableFuture<Report.ModelFile> newestModel(long after) {
        return kind instanceof LoopProcesses all
                ? all.loop(workers.first()).newestModel(after)
                : CompletableFuture.completedFuture(null);
    }

    /** How many workers the run has, here and elsewhere. */
    int workers() {
        return launcher.setup().workers();
    }

    /** The run's model is this one now. */
    void sees(Parameters x) {
        last = x;
    }

    /** How many processes answer for so many workers of this JVM, at most. */
    public int count(int here) {
        ModelDescription model = first.begun().join();
        return model.loop() ? here * launcher.script().groupSize() : launcher.room(model, here, most);
    }

    /** What they take of the machine where all workers are in this JVM, as a sentence for people. */
    public String about() {
        ModelDescription model = first.begun().join();
        int count = count(launcher.setup().workers());
        int group = launcher.script().groupSize();
        return count + (count == 1 ? " process" : " processes")
                + (model.memory() == 0 ? "" : " of " + (model.memory() >> 20) + " MB")
                + (model.loop()
                        ? ", " + (group == 1 ? "one" : group) + " for each worker"
                        : count == 1 ? "" : " at most")
                + ", with " + new ProcessRank(0, count).threads() + " of "
                + Runtime.getRuntime().availableProcessors()
                + " processors each";
    }

    /** Ends those that can be started again at no loss, until something is asked again: what they hold is for others. */
    public synchronized void rest() {
        if (kind != null) {
            kind.rest();
        }
    }

    /** Ends them all. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        if (kind == null) {
            first.close();
            first.closeOutput();
        } else {
            kind.close(last);
        }
        synchronized (this) {
            mergeVectors.values().forEach(MergeVector::discard);
        }
        launcher.discard();
    }
}
