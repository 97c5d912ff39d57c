package laconic.process.loop;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.node.Report;

/**
 * Keeps loops with {@code delay = auto} at the slowest worker's pace. The hub collects the steps that the loops post, and tells each loop
 * of the slowest other one. A loop that is ahead then waits, as {@code _loop/level.py} decides. A worker that sets the pace is announced
 * once.
 */
final class Pace {

    /** A worker whose last post is this many rounds old is lost, or misses rounds. */
    private static final int AGE_ROUNDS = 6;

    /** A worker sets the pace if others wait for it for {@link #SHARE} of two such windows in a row. One window may be a late start. */
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final double SHARE = 0.1;

    /** A worker is named only if its steps take this many times as long as the fastest worker's. The others also wait for a lost one. */
    private static final double SLOWER = 1.2;

    private static final class Worker {
        private final int number;
        private String host = "";
        private long round;
        /** The worker's last posted step; negative if nobody waits for this worker. */
        private long step = -1;

        private long taken;
        /** The slowest other worker of the last reply that named one. */
        private Worker awaited;

        private double held;
        private double unmeteredHeld;
        private boolean isInWindow;
        private long windowSteps;
        private double windowTrained;
        /** The seconds of this window for which the others have waited for this worker. */
        private double cost;

        /** {@link #cost} as a share of the last window. The larger of two shares is announced: a restart may stall a window. */
        private double lastShare;

        private boolean isAnnounced;

        Worker(int number) {
            this.number = number;
        }

        /** NaN without a step in this window. */
        double stepSeconds() {
            return windowSteps > 0 && windowTrained > 0 ? windowTrained / windowSteps : Double.NaN;
        }
    }

    private final List<Worker> workers;
    private final Consumer<String> announce;
    private Long windowNanos;

    /** @param announce takes a text that begins with {@link Report.Script#PACE} */
    Pace(int workers, Consumer<String> announce) {
        this.workers = IntStream.range(0, workers).mapToObj(Worker::new).toList();
        this.announce = announce;
    }

    /** The slowest other worker's round, step and steps taken; null if there is none. */
    long[] answer(Note post, long nanos) {
        Worker asker = workers.get(post.worker());
        record(asker, post);
        closeWindowIfDue(nanos);
        Worker slowest = workers.stream()
                .filter(each -> each != asker && each.step >= 0 && Math.abs(asker.round - each.round) < AGE_ROUNDS)
                .min(Comparator.comparingLong(each -> each.step + each.taken * (asker.round - each.round)))
                .orElse(null);
        if (slowest == null) {
            return null;
        }
        asker.awaited = slowest;
        return new long[] {slowest.round, slowest.step, slowest.taken};
    }

    private static void record(Worker worker, Note post) {
        double held = post.held();
        double added = Math.max(0, held - worker.held); // A new process counts from 0 again.
        worker.held = held;
        worker.unmeteredHeld += added;
        if (worker.awaited != null) {
            worker.awaited.cost += added;
        }
        worker.host = post.host() != null && post.host().matches("[\\w.-]{1,253}") ? post.host() : "";
        worker.round = post.round();
        worker.step = post.step() == null ? -1 : post.step();
        worker.taken = post.taken();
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
                announce.accept(String.format(
                        Locale.ROOT,
                        "%sworker %d%s: the others wait for it for %.0f %% of their time."
                                + " With pace=\"own\" in laconic.sync or laconic.prepare, nobody waits.",
                        Report.Script.PACE,
                        worker.number,
                        worker.host.isEmpty() ? "" : " on " + worker.host,
                        100 * Math.max(share, worker.lastShare)));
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
