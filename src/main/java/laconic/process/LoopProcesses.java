package laconic.process;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import laconic.process.calibration.RoundSettings;
import laconic.process.vector.Parameters;

/** Runs one training-loop process for each worker of this JVM. Workers cannot share one: it holds optimizer state and a data position. */
final class LoopProcesses implements ModelProcesses.Backend {

    /** Runs tasks that block until a process has exited. */
    static final Executor THREADS = task -> daemon(task).start();

    private static final long FORWARD_MILLIS = 200;

    private final ProcessLauncher launcher;
    private final Map<Integer, TrainingLoop> loops = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService forwarder =
            Executors.newSingleThreadScheduledExecutor(LoopProcesses::daemon);

    /**
     * Starts the processes of all workers at once.
     *
     * @param first reused if it belongs to one of these workers, else closed
     * @param workers the workers of this JVM
     * @param prepareVectors by worker; see {@link TrainingLoop}
     * @param automatic null if the experiment fixes the settings
     */
    LoopProcesses(
            ProcessLauncher launcher,
            ModelProcess first,
            SortedSet<Integer> workers,
            IntFunction<CompletableFuture<?>> prepareVectors,
            RoundSettings automatic)
            throws IOException {
        this.launcher = launcher;
        if (!launcher.canStart() && workers.size() > 1) {
            throw new IOException("the process at " + launcher.script().file()
                    + " has a loop of its own, which is one worker's, and this machine has " + workers.size()
                    + " workers: name the script in its place");
        }
        ModelDescription model = first.begun().join();
        int firstWorker = !launcher.canStart() ? workers.first() : launcher.firstLoop();
        if (!workers.contains(firstWorker)) {
            first.close();
        }
        for (int worker : workers) {
            ProcessRank rank = new ProcessRank(workers.headSet(worker).size(), workers.size());
            ModelProcess process = worker == firstWorker ? first : launcher.loop(worker, rank, model);
            loops.put(
                    worker,
                    new TrainingLoop(
                            worker,
                            launcher.setup(),
                            process,
                            model,
                            loops::get,
                            () -> prepareVectors.apply(worker),
                            automatic));
        }
        forwarder.scheduleWithFixedDelay(
                () -> loops.values().forEach(TrainingLoop::forward),
                FORWARD_MILLIS,
                FORWARD_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "laconic-loops");
        thread.setDaemon(true);
        return thread;
    }

    TrainingLoop loop(int worker) {
        return loops.get(worker);
    }

    Collection<TrainingLoop> loops() {
        return loops.values();
    }

    @Override
    public CompletableFuture<Map<String, Double>> ask(
            int worker, ScriptRequest request, Parameters x, float[] state, float[] into) {
        return loop(worker).ask(request, x, state, into);
    }

    /** Aborts scripts that the hub has not ended. A hub of release 467f363 ends none, so there each script gets the last model. */
    @Override
    public void close(Parameters last) {
        forwarder.shutdown();
        CompletableFuture<?>[] closed = loops.values().stream()
                .map(loop -> (loop.hasNode() ? CompletableFuture.<Void>completedFuture(null) : loop.release(last))
                        .handleAsync((done, e) -> loop.abort("").join(), THREADS))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(closed).join();
        loops.values().forEach(loop -> loop.process().closeOutput());
    }
}
