package laconic.process;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Report.TimeShares.Share;
import laconic.node.Row;
import laconic.node.Timer;

/**
 * The hub's meter of the share of time that each training loop trains, waits for the link, and waits for other workers.
 *
 * <p>The slowest worker has the shortest exchange, because it waits for nobody. So a worker waits for others as far as its mean exchange is
 * longer than that. The rest of its wait is the link, and Laconic's own work.
 */
final class TimeMeter {

    /** A call to a worker. The result is its {@link TimeSpent} since the last such call. */
    static final String SPENT = "spent";

    static final Timer POLL = new Timer(Timer.Cause.CALL, 2);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final IntFunction<CompletableFuture<byte[]>> call;
    private final TimeSpent[] total;
    private final TimeSpent[] newest;
    /** Workers whose last call has ended. None in virtual time. */
    private final BitSet idle = new BitSet();

    private boolean started;

    /** @param call asks a worker for {@link #SPENT}; completes on the hub's thread */
    TimeMeter(int workers, IntFunction<CompletableFuture<byte[]>> call) {
        this.call = call;
        total = new TimeSpent[workers];
        Arrays.fill(total, TimeSpent.NONE);
        newest = total.clone();
    }

    /** An alarm has no effect in virtual time, so a simulation measures nothing and sends nothing. */
    void onStart(Outbox out) {
        out.alarm(POLL).run();
    }

    /** Reports the newest shares, and asks for the next. */
    void onTimer(Outbox out) {
        if (started) {
            poll();
        } else {
            started = true;
            idle.set(0, total.length);
        }
        Map<Integer, Share> shares = shares(newest);
        if (!shares.isEmpty()) {
            out.report(new Report.TimeShares(shares));
        }
        out.wakeAfter(POLL_NANOS, POLL);
    }

    /** Asks all workers that have answered the last call. */
    void poll() {
        for (int worker : idle.stream().toArray()) {
            idle.clear(worker);
            call.apply(worker).thenAccept(bytes -> add(worker, bytes));
        }
    }

    /** @param bytes null from a worker that is lost, or of an earlier release */
    private void add(int worker, byte[] bytes) {
        idle.set(worker);
        TimeSpent spent = bytes == null ? TimeSpent.NONE : TimeSpent.of(bytes);
        if (bytes == null || !spent.isEmpty()) {
            newest[worker] = spent;
            total[worker] = total[worker].plus(spent);
        }
    }

    /** Sets the columns for all rounds so far, if a worker has measured one. */
    void fill(Row row) {
        Collection<Share> shares = shares(total).values();
        if (!shares.isEmpty()) {
            row.set("train_share", statistics(shares, Share::train).getAverage())
                    .set("train_share_min", statistics(shares, Share::train).getMin())
                    .set("link_wait_share", statistics(shares, Share::linkWait).getAverage())
                    .set("peer_wait_share", statistics(shares, Share::peerWait).getAverage());
        }
    }

    private static DoubleSummaryStatistics statistics(Collection<Share> shares, ToDoubleFunction<Share> part) {
        return shares.stream().mapToDouble(part).summaryStatistics();
    }

    private static Map<Integer, Share> shares(TimeSpent[] workers) {
        double shortest = Arrays.stream(workers)
                .filter(spent -> !spent.isEmpty())
                .mapToDouble(spent -> spent.exchange() / spent.rounds())
                .min()
                .orElse(0);
        Map<Integer, Share> shares = new HashMap<>();
        for (int worker = 0; worker < workers.length; worker++) {
            TimeSpent spent = workers[worker];
            if (!spent.isEmpty()) {
                double all = spent.train() + spent.waiting();
                double peers =
                        Math.min(spent.waiting(), (spent.exchange() / spent.rounds() - shortest) * spent.rounds());
                shares.put(worker, new Share(spent.train() / all, (spent.waiting() - peers) / all, peers / all));
            }
        }
        return shares;
    }
}
