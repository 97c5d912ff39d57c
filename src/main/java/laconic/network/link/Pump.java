package laconic.network.link;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import laconic.network.socket.Threads;

/**
 * Work that has a thread only while there is something to do, such as emptying a queue. An endpoint has hundreds of such queues, and few of
 * them are busy at one time. The work never runs twice at once. It belongs to its {@link Threads}, as if they had started it.
 */
public final class Pump {

    private static final long SPARE_THREAD_SECONDS = 5;

    private static final Executor POOL = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, SPARE_THREAD_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), Pump::daemon);

    /** Not the timer of {@code CompletableFuture}, where other code could delay a heartbeat. */
    private static final ScheduledExecutorService TIMER = new ScheduledThreadPoolExecutor(1, Pump::daemon);

    private final Threads threads;
    private final Threads.Work work;

    /** The calls of {@link #wake} that no finished run has followed. The one at the beginning holds the work back until {@link #start}. */
    private final AtomicInteger wakes = new AtomicInteger(1);

    private volatile long idleSinceNanos;
    private Thread borrowed;

    public Pump(Threads threads, Threads.Work work) {
        this.threads = threads;
        this.work = work;
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "link-pump");
        thread.setDaemon(true);
        return thread;
    }

    /** Runs the work for the first time. Call it once. */
    public void start() {
        threads.onEnd(this::interrupt);
        submit();
    }

    /** Makes the work run again, from its beginning. Never waits. */
    public void wake() {
        if (wakes.getAndIncrement() == 0) {
            submit();
        }
    }

    /** Runs the action whenever the work has rested so long. The action must not wait. */
    void whenIdle(long millis, Runnable action) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        long left = wakes.get() > 0 ? nanos : idleSinceNanos + nanos - System.nanoTime();
        if (left <= 0) {
            action.run();
        }
        if (!threads.ended().isDone()) {
            TIMER.schedule(
                    () -> threads.run(() -> whenIdle(millis, action)), left > 0 ? left : nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void submit() {
        threads.run(() -> POOL.execute(() -> threads.run(this::runWhileWoken)));
    }

    private void runWhileWoken() throws IOException, InterruptedException {
        for (int seen = wakes.get(); seen > 0; seen = wakes.addAndGet(-seen)) {
            setBorrowed(Thread.currentThread());
            try {
                if (threads.ended().isDone()) {
                    return;
                }
                work.run();
            } finally {
                setBorrowed(null);
            }
            idleSinceNanos = System.nanoTime();
        }
    }

    private synchronized void setBorrowed(Thread thread) {
        borrowed = thread;
    }

    /** The lock keeps the interrupt from a thread that works for another link by now. The pool clears it before the next task. */
    private synchronized void interrupt() {
        if (borrowed != null) {
            borrowed.interrupt();
        }
    }
}
