package laconic.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import laconic.process.vector.Parameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool of interchangeable script processes that compute gradients for the same model. It starts with one process. It grows when requests
 * queue up, but only after some seconds, so that a short run does not pay for more starts.
 */
final class ServingProcesses implements ModelProcesses.Kind {

    private static final long AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");

    private final ProcessLauncher launcher;
    private final ModelDescription model;
    private final List<ModelProcess> serving = new ArrayList<>();
    private final long began = System.nanoTime();
    private int room;
    private ModelProcess coming;

    ServingProcesses(ProcessLauncher launcher, ModelProcess first, int room) {
        this.launcher = launcher;
        this.room = room;
        model = first.begun().join();
        serving.add(first);
        if (room > 1) { // From the first answer on, because sums depend on the number of threads.
            first.share(new ProcessRank(0, room).threads());
        }
    }

    @Override
    public synchronized CompletableFuture<Map<String, Double>> ask(
            int worker, ScriptRequest question, Parameters x, float[] state, float[] into) throws IOException {
        return leastBusy().ask(question, x, state, into);
    }

    private ModelProcess leastBusy() throws IOException {
        if (coming != null && coming.begun().isDone()) {
            arrived();
        }
        ModelProcess least = serving.stream()
                .min(Comparator.comparingInt(ModelProcess::waiting))
                .orElseThrow();
        boolean more = least.waiting() > 0 && serving.size() < room && coming == null;
        if (more && System.nanoTime() - began > AFTER_NANOS) {
            coming = launcher.serving(new ProcessRank(serving.size(), room));
        }
        return least;
    }

    private void arrived() {
        try {
            if (coming.begun().join().isLike(model)) {
                serving.add(coming);
            } else {
                giveUp("it has another model or other data than the first; seed what draws them");
            }
        } catch (CompletionException e) {
            giveUp(e.getCause().getMessage());
        }
        coming = null;
    }

    private void giveUp(String why) {
        LOG.warn("{} serves alone, because no other process can: {}", serving.size(), why);
        room = serving.size();
        coming.close();
    }

    @Override
    public void rest() {
        serving.forEach(ModelProcess::rest);
    }

    @Override
    public synchronized void close(Parameters last) {
        if (coming != null) {
            coming.close();
        }
        serving.forEach(ModelProcess::close);
    }
}
