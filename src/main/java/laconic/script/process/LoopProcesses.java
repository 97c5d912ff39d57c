package laconic.script.process;

import java.io.IOException;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import laconic.script.process.child.ProcessRank;
import laconic.script.vector.Parameters;

/** Runs one training-loop process for each worker of this JVM. Workers cannot share one: it holds optimizer state and a data position. */
final class LoopProcesses implements ModelProcesses.Backend {

    /** Runs tasks that block until a process has exited. */
    static final Executor THREADS = task -> daemon(task).start();

    private static final long FORWARD_MILLIS = 200;

    final Map<Integer, TrainingLoop> loops = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService forwarder =
            Executors.newSingleThreadScheduledExecutor(LoopProcesses::daemon);

    /**
     * Starts the processes of all workers at once.
     *
     * @param first reused if it belongs to one of these workers, else closed
     * @param workers the workers of this JVM
     */
    LoopProcesses(ProcessLauncher launcher, ModelProcess first, SortedSet<Integer> workers, ModelProcesses machine)
            throws IOException {
        if (!launcher.canStart() && workers.size() > 1) {
            throw new IOException("the process at " + launcher.script().file()
                    + " has a loop of its own, which is one worker's, and this machine has " + workers.size()
                    + " workers: name the script in its place");
        }
        ModelDescription model = first.begun().join();
        int firstWorker = !launcher.canStart() ? workers.first() : launcher.firstLoop();
        if (!workers.contains(firstWorker)) {
            first.close();
            first.closeOutput();
        }
        for (int worker : workers) {
            ProcessRank rank = new ProcessRank(workers.headSet(worker).size(), workers.size());
            ModelProcess process = worker == firstWorker ? first : launcher.loop(worker, rank, model);
            loops.put(worker, new TrainingLoop(worker, process, machine, loops::get));
        }
        Runnable forward = () -> loops.values().forEach(TrainingLoop::forward);
        forwarder.scheduleWithFixedDelay(forward, FORWARD_MILLIS, FORWARD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "laconic-loops");
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public CompletableFuture<Map<String, Double>> ask(
            int worker, ScriptRequest request, Parameters x, float[] state, float[] into) {
        return loops.get(worker).ask(request, x);
    }

    /** Aborts scripts that the hub has not ended. The hub of a run that release 467f363 began ends none, so there each script gets the last model. */
    @Override
    public void close() {
        forwarder.shutdown();
        CompletableFuture<?>[] closed = loops.values().stream()
                .map(loop -> loop.models
                        .releaseWithoutHub()
                        .handleAsync((done, e) -> loop.abort("").join(), THREADS))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(closed).join();
        loops.values().forEach(loop -> loop.script.closeOutput());
    }
}
