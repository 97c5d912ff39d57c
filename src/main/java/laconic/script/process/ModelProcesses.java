package laconic.script.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import laconic.process.Script;
import laconic.script.channel.ProcessException;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.RoundSettings;
import laconic.script.process.child.ProcessRank;
import laconic.script.vector.Parameters;
import laconic.script.vector.StoredVector;
import laconic.store.CheckpointFolders;
import laconic.store.TemporaryFolder;

/**
 * Manages the script processes of this JVM's workers, and routes each worker's requests to a process. Training loops use
 * {@link LoopProcesses}, and served models use {@link ServingProcesses}.
 */
public final class ModelProcesses implements AutoCloseable {

    /** The operations common to training loops and served models. */
    interface Backend {

        /** As {@link ModelProcess#ask}, on the worker's process. */
        CompletableFuture<Map<String, Double>> ask(
                int worker, ScriptRequest request, Parameters x, float[] state, float[] into) throws IOException;

        void close();
    }

    private final ProcessLauncher launcher;
    private final int maxProcesses;
    private final ModelProcess first;
    private final StoredStart startOnDisk;
    private final TreeSet<Integer> workers = new TreeSet<>();
    private final Map<Integer, LoopVector> vectors = new HashMap<>();
    private final Map<Integer, CompletableFuture<Void>> firstSteps = new ConcurrentHashMap<>();
    private volatile RoundSettings automatic;
    private volatile MemoryUse memoryUse = MemoryUse.ALL;
    private volatile String machineName;
    private volatile Optional<ResultCopy> resultCopy = Optional.empty();
    private volatile IntFunction<Optional<CheckpointFolders>> checkpointFolders = worker -> Optional.empty();
    private volatile boolean isContinued;
    private volatile boolean leavesIfRefused;
    private volatile boolean leavesIfUnfit;
    private volatile Backend kind;
    /** The run's digest, if another worker must send the initial model; else null. */
    private volatile String requiredDigest;

    private volatile StoredVector runStart;

    private CompletableFuture<Void> start;
    private CompletableFuture<Void> storedStart;
    private boolean failedStart;
    private boolean closed;

    /**
     * Starts a script, or connects to a process on a named socket. A served model's process limit of 0 means: fit the machine.
     *
     * @param localWorkers the workers of this machine; empty for all, or if not known yet
     */
    public ModelProcesses(
            Script script, ScriptSetup setup, int maxProcesses, Duration timeout, List<Integer> localWorkers)
            throws IOException {
        this(script, setup, maxProcesses, timeout, localWorkers, ModelProcess.inTemporary(setup));
    }

    public ModelProcesses(
            Script script,
            ScriptSetup setup,
            int maxProcesses,
            Duration timeout,
            List<Integer> localWorkers,
            StoredStart startOnDisk)
            throws IOException {
        this.startOnDisk = startOnDisk;
        Path states = script.output() == null
                ? TemporaryFolder.onDisk().resolve("states-" + UUID.randomUUID())
                : script.output().resolveSibling(Script.STATES);
        launcher = new ProcessLauncher(script, setup, timeout, localWorkers, states);
        this.maxProcesses = maxProcesses;
        first = launcher.first(startOnDisk);
    }

    /** Completes with the model's description after the first process's handshake. */
    public CompletableFuture<ModelDescription> begun() {
        return first.begun();
    }

    /** Completes when a worker's script has loaded, and is asked for its first step. */
    public CompletableFuture<Void> firstStep(int worker) {
        return firstSteps.computeIfAbsent(worker, absent -> new CompletableFuture<>());
    }

    synchronized void addWorker(int worker) {
        workers.add(worker);
    }

    /** Gives the run its automatic settings; null for none. Call it before any request. */
    public void setAutomatic(RoundSettings settings) {
        automatic = settings;
    }

    /** Call it before any node is made. */
    public void setMemoryUse(MemoryUse planned) {
        memoryUse = planned;
    }

    public MemoryUse memoryUse() {
        return memoryUse;
    }

    /** Names this machine in the run's messages. Call it before any request. */
    public void setMachineName(String name) {
        machineName = name;
    }

    /** Null if all workers run in this process. */
    String machineName() {
        return machineName;
    }

    /** Makes the training loops write the result on this machine, too. Call it before any request. */
    public void setResultCopy(ResultCopy copy) {
        resultCopy = Optional.of(copy);
    }

    /** @param ofWorker the same objects that the workers' nodes write to. Call it before any request */
    public void setCheckpointFolders(IntFunction<Optional<CheckpointFolders>> ofWorker) {
        checkpointFolders = ofWorker;
    }

    Optional<CheckpointFolders> checkpointFolders(int worker) {
        return checkpointFolders.apply(worker);
    }

    Optional<ResultCopy> resultCopy() {
        return resultCopy;
    }

    /** The command has {@code --continue}, so the run's sites may have changed. Call it before any request. */
    public void markContinued() {
        isContinued = true;
    }

    boolean isContinued() {
        return isContinued;
    }

    /** This machine ends its command if the script of a late or returning worker is refused. Call it before any request. */
    public void markLeavingIfRefused() {
        leavesIfRefused = true;
    }

    /** This machine also ends its command if a script cannot take its first step here. Call it before any request. */
    public void markLeavingIfUnfit() {
        leavesIfUnfit = true;
    }

    boolean leavesIfUnfit() {
        return leavesIfUnfit;
    }

    /** Whether this machine is about to leave the run, because it cannot take part with this worker's script. */
    boolean isLeavingFor(int worker) {
        return leavesIfRefused && loop(worker).refusalOfScript() != null;
    }

    /** Null if the experiment fixes the settings. */
    public RoundSettings automatic() {
        return automatic;
    }

    /** The vector of a worker's training loop. Like the loop, it outlives the worker's node. */
    synchronized LoopVector vector(int worker, LocalStepPlan plan) {
        ModelDescription model = begun().join();
        long dimension = model.dimension();
        Path folder = launcher.canStart()
                ? null
                : launcher.script().file().toAbsolutePath().getParent();
        return vectors.computeIfAbsent(
                worker,
                absent -> new LoopVector(
                                dimension, model.precision(), plan, plan.fragments(dimension, automatic), folder)
                        .sendingBits(model.isOnCuda())
                        .inMemory(memoryUse.hasWindows()));
    }

    /** As {@link ModelProcess#ask}, on the worker's process. */
    synchronized CompletableFuture<Map<String, Double>> ask(
            int worker, ScriptRequest request, Parameters x, float[] state, float[] into) {
        try {
            return kind().ask(worker, request, x, state, into);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(
                    new ProcessException("worker " + worker + " has no process: " + e.getMessage(), List.of()));
        }
    }

    /** Makes a worker's loop save its state for the current checkpoint, and waits for that. */
    void saveState(int worker) {
        if (kind instanceof LoopProcesses && launcher.canStart()) {
            loop(worker).process.saveState(null).exceptionally(e -> null).join();
        }
        if (launcher.script().output() != null && Files.isDirectory(launcher.states())) {
            storeStart(launcher.states()).join();
        }
    }

    /** Writes the run's x⁰ into a folder, once. Call it when {@link #start} has completed. */
    synchronized CompletableFuture<Void> storeStart(Path folder) {
        if (storedStart == null) {
            storedStart =
                    CompletableFuture.runAsync(() -> startOnDisk.write(runStart(), folder), LoopProcesses.THREADS);
        }
        return storedStart;
    }

    private synchronized Backend kind() throws IOException {
        if (kind == null && closed) {
            throw new IOException("the run is over");
        }
        if (kind == null) {
            ModelDescription model = begun().join();
            kind = model.loop()
                    ? new LoopProcesses(launcher, first, workers, this)
                    : new ServingProcesses(launcher, first, launcher.maxProcesses(model, workers.size(), maxProcesses));
        }
        return kind;
    }

    /** A worker's training loop. All workers of this JVM must be registered by now. */
    public TrainingLoop loop(int worker) {
        try {
            return ((LoopProcesses) kind()).loops.get(worker);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Notes that the local script's initial model differs from the run's, which must be copied from another worker. */
    public synchronized void requireStart(String runsDigest) {
        requiredDigest = runsDigest;
        startOnDisk.dropCreated();
    }

    /** Completes when this JVM has the run's initial model. */
    public synchronized CompletableFuture<Void> start(int worker) {
        if (start == null || start.isCompletedExceptionally() && failedStart) {
            start = isOwnStart()
                    ? CompletableFuture.completedFuture(null)
                    : loop(worker).models.fetchStart(startOnDisk).thenAccept(this::takeStart);
        }
        failedStart = start.isCompletedExceptionally(); // Once a caller has seen the failure, the next call retries it.
        return start;
    }

    /** False if the first process has sent another initial model than the run's. */
    boolean isOwnStart() {
        return requiredDigest == null;
    }

    boolean hasStart() {
        return isOwnStart() || runStart != null;
    }

    private void takeStart(StoredVector copy) {
        if (copy == null || !begun().join().digestWith(copy).equals(requiredDigest)) {
            throw new ProcessException(
                    "the script builds another model than the run began with, and no worker has that one: seed what draws it",
                    List.of());
        }
        runStart = copy;
    }

    /** The run's x⁰, once {@link #start} has completed. */
    public StoredVector runStart() {
        return runStart == null ? begun().join().start() : runStart;
    }

    int range() {
        return launcher.setup().range();
    }

    /** This machine's training loops, once they have begun. */
    public Stream<TrainingLoop> loops() {
        return kind instanceof LoopProcesses all ? all.loops.values().stream() : Stream.empty();
    }

    /** The number of workers in the whole run. */
    int workers() {
        return launcher.setup().workers();
    }

    /** The most processes that {@code localWorkers} workers use in this JVM. */
    public int count(int localWorkers) {
        ModelDescription model = begun().join();
        return model.loop()
                ? localWorkers * launcher.script().groupSize()
                : launcher.maxProcesses(model, localWorkers, maxProcesses);
    }

    /** Describes for the user the processes, memory and processors in use if all workers are in this JVM. */
    public String describeResources() {
        ModelDescription model = begun().join();
        int count = count(launcher.setup().workers());
        int group = launcher.script().groupSize();
        return count + (count == 1 ? " process" : " processes")
                + (model.memory() == 0 ? "" : " of " + (model.memory() >> 20) + " MB")
                + (model.loop()
                        ? ", " + (group == 1 ? "one" : group) + " for each worker"
                        : count == 1 ? "" : " at most")
                + ", with " + new ProcessRank(0, count).threads() + " of "
                + Runtime.getRuntime().availableProcessors()
                + " processors each"
                + (model.loop() || model.device().name().isEmpty()
                        ? ""
                        : ", on " + model.device().name());
    }

    /** Stops stateless processes until the next request, to free their resources. A training loop would lose its state. */
    public synchronized void suspend() {
        if (kind instanceof ServingProcesses pool) {
            pool.suspend();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        if (kind == null) {
            first.close();
            first.closeOutput();
        } else {
            kind.close();
        }
        synchronized (this) {
            vectors.values().forEach(LoopVector::discard);
        }
        startOnDisk.discard();
        launcher.discard();
    }
}
