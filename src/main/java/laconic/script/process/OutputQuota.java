package laconic.script.process;

import java.util.ArrayDeque;
import java.util.Deque;
import laconic.store.BoundedLog;

/**
 * Limits what a worker's output takes of its link: 16 MB at once, and then 1 MB a minute. Of a script that prints more, the newest lines
 * wait for their turn, and older ones are left out. Sizes count characters.
 */
public final class OutputQuota {

    private static final long AT_ONCE = 16 << 20;
    private static final double EACH_NANOSECOND = (1 << 20) / 60e9;
    private static final int WAITING_MAX = 1 << 16;

    private final Deque<String> waiting = new ArrayDeque<>();
    private long waitingSize;
    private long leftOut;
    private boolean hasLeftOut;
    private final long atOnce;
    private double allowed;
    private long nanos;

    OutputQuota(long nanos) {
        this(AT_ONCE, nanos);
    }

    private OutputQuota(long atOnce, long nanos) {
        this.atOnce = atOnce;
        this.nanos = nanos;
        allowed = atOnce;
    }

    /** A quota that passes nothing but the last lines. */
    public static OutputQuota forLastLines() {
        return new OutputQuota(0, 0);
    }

    /**
     * The text that may travel now; empty for none.
     *
     * @param lines whole lines that the script has printed since the last call
     * @param isLast whether the script has ended. Its last lines always travel
     */
    public String pass(String lines, long now, boolean isLast) {
        allowed = Math.min(atOnce, allowed + (now - nanos) * EACH_NANOSECOND);
        nanos = now;
        lines.lines().forEach(line -> {
            waiting.add(line);
            waitingSize += line.length() + 1;
        });
        while (waitingSize > allowed && waitingSize > WAITING_MAX && waiting.size() > 1) {
            String oldest = waiting.remove();
            waitingSize -= oldest.length() + 1;
            leftOut += BoundedLog.linesInGap(oldest).orElse(1);
            hasLeftOut = true;
        }
        if (waiting.isEmpty() || waitingSize > allowed && !isLast) {
            return "";
        }
        String text = (leftOut > 0 ? BoundedLog.gap(leftOut) : "") + String.join("\n", waiting) + "\n";
        allowed -= text.length();
        waiting.clear();
        waitingSize = 0;
        leftOut = 0;
        return text;
    }

    boolean hasLeftOut() {
        return hasLeftOut;
    }
}
