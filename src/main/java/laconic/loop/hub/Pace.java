package laconic.loop.hub;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.loop.message.Note;
import laconic.node.RunEvent;

/**
 * Keeps loops with {@code delay = auto} at the slowest worker's pace. The hub collects the steps that the loops post, and tells each loop
 * of the slowest other one. A loop that is ahead then waits, as {@code _loop/level.py} decides. A worker that sets the pace is announced
 * once.
 */
final class Pace {

    /** A worker whose last post is this many rounds old is lost, or misses rounds. */
    private static final int AGE_ROUNDS = 6;

    /** A worker sets the pace if others wait for it for {@link #SHARE} of two such windows in a row. One window may be a late start. */
    private static final long WINDOW_NANOS = 4_000_000_000L;

    private static final double SHARE = 0.1;

    /** A worker is named only if its steps take this many times as long as the fastest worker's. The others also wait for a lost one. */
    private static final double SLOWER = 1.2;

    private static final class Worker {
        private Note.Level last = new Note.Level("", 0, 0, null, 0, 0);

        /** The slowest other worker of the last reply that named one. */
        private Worker awaited;

        private double unmeteredHeld;
        private boolean isInWindow;
        private long windowSteps;
        private double windowTrained;
        /** The seconds of this window for which the others have waited for this worker. */
        private double cost;

        /** {@link #cost} as a share of the last window. The larger of two shares is announced: a restart may stall a window. */
        private double lastShare;

        private boolean isAnnounced;

        /** NaN without a step in this window. */
        double stepSeconds() {
            return windowSteps > 0 && windowTrained > 0 ? windowTrained / windowSteps : Double.NaN;
        }
    }

    private final List<Worker> workers;
    private final Consumer<RunEvent> announce;
    private Long windowNanos;

    Pace(int workers, Consumer<RunEvent> announce) {
        this.workers =
                IntStream.range(0, workers).mapToObj(each -> new Worker()).toList();
        this.announce = announce;
    }

    /** The slowest other worker's last post; null if there is none. */
    Note.Level answer(int worker, Note.Level post, long nanos) {
        Worker asker = workers.get(worker);
        record(asker, post);
        closeWindowIfDue(nanos);
        Worker slowest = workers.stream()
                .filter(each -> each != asker
                        && each.last.step() != null
                        && Math.abs(post.round() - each.last.round()) < AGE_ROUNDS)
                .min(Comparator.comparingLong(
                        each -> each.last.step() + each.last.taken() * (post.round() - each.last.round())))
                .orElse(null);
        if (slowest == null) {
            return null;
        }
        asker.awaited = slowest;
        return slowest.last;
    }

    private static void record(Worker worker, Note.Level post) {
        double added = Math.max(0, post.held() - worker.last.held()); // A new process counts from 0 again.
        worker.last = post;
        worker.unmeteredHeld += added;
        if (worker.awaited != null) {
            worker.awaited.cost += added;
        }
        worker.windowSteps += post.taken();
        worker.windowTrained += post.trained();
        worker.isInWindow = true;
    }

    private void closeWindowIfDue(long nanos) {
        windowNanos = windowNanos == null ? nanos : windowNanos;
        if (nanos - windowNanos < WINDOW_NANOS) {
            return;
        }
        long others = workers.stream().filter(each -> each.isInWindow).count() - 1;
        double seconds = Math.max(1, others) * (nanos - windowNanos) / 1e9;
        windowNanos = nanos;
        double fastest = workers.stream()
                .mapToDouble(Worker::stepSeconds)
                .filter(Double::isFinite)
                .min()
                .orElse(Double.NaN);
        for (Worker worker : workers) {
            double slower = worker.stepSeconds() / fastest;
            double share = slower >= SLOWER ? Math.min(1 - 1 / slower, worker.cost / seconds) : 0;
            if (Math.min(share, worker.lastShare) >= SHARE && !worker.isAnnounced) {
                worker.isAnnounced = true;
                String host = worker.last.host().matches("[\\w.-]{1,253}") ? worker.last.host() : "";
                announce.accept(
                        new RunEvent.PaceSetter(workers.indexOf(worker), host, Math.max(share, worker.lastShare)));
            }
            worker.lastShare = share;
            worker.cost = 0;
            worker.isInWindow = false;
            worker.windowSteps = 0;
            worker.windowTrained = 0;
        }
    }

    /** The seconds for which a worker has waited for slower ones since the last call. */
    double takeHeld(int number) {
        Worker worker = workers.get(number);
        double seconds = worker.unmeteredHeld;
        worker.unmeteredHeld = 0;
        return seconds;
    }
}
