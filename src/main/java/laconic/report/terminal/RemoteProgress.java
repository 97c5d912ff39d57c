package laconic.report.terminal;

import java.io.PrintWriter;
import java.util.function.LongSupplier;

/** Prints the leader's progress line on another machine, as often as a {@link ProgressLine} would. */
public final class RemoteProgress {
    private final PrintWriter out;
    private final boolean terminal;
    private final LongSupplier clock;
    private boolean hasLine;
    private long started;
    private long shown;

    /** @param clock in nanoseconds */
    public RemoteProgress(PrintWriter out, boolean terminal, LongSupplier clock) {
        this.out = out;
        this.terminal = terminal;
        this.clock = clock;
    }

    /** Another machine's text must not steer this terminal. */
    public static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}&&[^\\t]]", " ");
    }

    public synchronized void show(String line) {
        if (WorkLine.isOnScreen()) {
            return;
        }
        long now = clock.getAsLong();
        started = hasLine ? started : now;
        if (terminal) {
            out.print(ProgressLine.CLEAR + printable(line));
        } else if (!hasLine || now - shown >= ProgressLine.plainInterval(now - started)) {
            shown = now;
            out.println(printable(line));
        }
        hasLine = true;
        out.flush();
    }

    /** Removes the line from a terminal. */
    public synchronized void clear() {
        if (terminal && hasLine) {
            out.print(ProgressLine.CLEAR);
            out.flush();
        }
    }
}
