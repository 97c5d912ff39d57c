package laconic.job.code;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.RemoteProgress;

/** Shows the progress of long work on files. One thread works, and any thread may read. */
public final class Meter {

    private static final long INTERVAL = Duration.ofSeconds(1).toNanos();

    private final RemoteProgress line;
    private final AtomicLong activity = new AtomicLong();
    private volatile String text = "";
    private String work = "";
    private long total;
    private long done;
    private long doneAtFirst;
    private long began;
    private long shown;

    public Meter(PrintWriter err) {
        line = new RemoteProgress(err, ProgressLine.onTerminal(), System::nanoTime);
    }

    /** @param work such as "receiving the shared files" */
    void begin(String work, long done, long total) {
        this.work = work;
        this.done = doneAtFirst = done;
        this.total = total;
        began = shown = System.nanoTime();
        text = work;
    }

    void add(long bytes) {
        activity.incrementAndGet();
        done += bytes;
        long now = System.nanoTime();
        if (now - shown >= INTERVAL) {
            shown = now;
            long rate = Math.max(1, (long) ((done - doneAtFirst) * 1e9 / (now - began)));
            long left = Math.max(0, total - done) / rate;
            text = work + ": " + Listing.size(done) + " of " + Listing.size(total) + ", " + Listing.size(rate) + "/s, "
                    + (left < 120 ? left + " s" : left / 60 + " min") + " left";
            line.show(text);
        }
    }

    void end() {
        line.clear();
    }

    /** Changes with each step of the work. */
    public long activity() {
        return activity.get();
    }

    /** The newest line. */
    public String text() {
        return text;
    }
}
