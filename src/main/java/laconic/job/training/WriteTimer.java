package laconic.job.training;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.function.Consumer;
import laconic.node.Report;
import laconic.process.Timeouts;

/** Tells another thread whether a write to a run directory hangs. A writer that uses the processor, as in a pass over a long table, does not hang. */
public final class WriteTimer {

    /** The slowest disk that counts as healthy. */
    private static final long BYTES_A_SECOND = 1 << 20;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /** Null between two writes. */
    private Thread writer;

    private Duration timeout;
    private long deadline;

    /** The writer's processor time at the last check of this write; -1 before that check. */
    private long workedNanos;

    public synchronized boolean isOverdue() {
        if (writer == null) {
            return false;
        }
        long worked = THREADS.getThreadCpuTime(writer.threadId());
        if (workedNanos >= 0 && worked > workedNanos) {
            deadline = System.nanoTime() + timeout.toNanos();
        }
        workedNanos = worked;
        return System.nanoTime() - deadline > 0;
    }

    Consumer<Report> around(Consumer<Report> recorder) {
        return report -> {
            long bytes =
                    report instanceof Report.ModelFile model ? model.content().length() : 0;
            begin(
                    report instanceof Report.Finished
                            ? Timeouts.current().checkpoint()
                            : Timeouts.current().disk().plusSeconds(bytes / BYTES_A_SECOND));
            try {
                recorder.accept(report);
            } finally {
                end();
            }
        };
    }

    synchronized void begin(Duration timeout) {
        this.timeout = timeout;
        writer = Thread.currentThread();
        deadline = System.nanoTime() + timeout.toNanos();
        workedNanos = -1;
    }

    synchronized void end() {
        writer = null;
    }
}
