package laconic.script.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import laconic.script.process.child.ProcessRank;
import laconic.script.vector.Parameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool of interchangeable script processes that compute gradients for the same model. It starts with one process. It grows when requests
 * queue up, but only after some seconds, so that a short run does not pay for more starts.
 */
final class ServingProcesses implements ModelProcesses.Backend {

    private static final long GROW_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    private final ProcessLauncher launcher;
    private final ModelDescription model;
    private final List<ModelProcess> serving = new ArrayList<>();
    private final long began = System.nanoTime();
    private int maxProcesses;
    private ModelProcess starting;

    ServingProcesses(ProcessLauncher launcher, ModelProcess first, int maxProcesses) {
        this.launcher = launcher;
        this.maxProcesses = maxProcesses;
        model = first.begun().join();
        serving.add(first);
        if (maxProcesses > 1) { // Before the first request, because sums depend on the number of threads.
            first.limitThreads(new ProcessRank(0, maxProcesses).threads());
        }
    }

    @Override
    public synchronized CompletableFuture<Map<String, Double>> ask(
            int worker, ScriptRequest request, Parameters x, float[] state, float[] into) throws IOException {
        return leastBusy().ask(request, x, state, into);
    }

    private ModelProcess leastBusy() throws IOException {
        if (starting != null && starting.begun().isDone()) {
            admitStarted();
        }
        ModelProcess least = serving.stream()
                .min(Comparator.comparingInt(ModelProcess::pendingRequests))
                .orElseThrow();
        boolean more = least.pendingRequests() > 0 && serving.size() < maxProcesses && starting == null;
        if (more && System.nanoTime() - began > GROW_AFTER_NANOS) {
            starting = launcher.serving(new ProcessRank(serving.size(), maxProcesses));
        }
        return least;
    }

    private void admitStarted() {
        try {
            if (starting.begun().join().isCompatibleWith(model)) {
                serving.add(starting);
            } else {
                giveUp("it has another model or other data than the first; seed what draws them");
            }
        } catch (CompletionException e) {
            giveUp(e.getCause().getMessage());
        }
        starting = null;
    }

    private void giveUp(String why) {
        LOG.warn("{} serves alone, because no other process can: {}", serving.size(), why);
        maxProcesses = serving.size();
        starting.close();
    }

    void suspend() {
        serving.forEach(ModelProcess::suspend);
    }

    @Override
    public synchronized void close() {
        if (starting != null) {
            starting.close();
        }
        serving.forEach(ModelProcess::close);
    }
}
