package laconic.process.channel;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CancellationException;

/**
 * Waits on a script process's socket, and times out if the process hangs. The time-out is ten times the median of recent reply times, but
 * at least a given minimum. A process that uses the CPU without replying gets {@link #WHILE_BUSY} times as long.
 *
 * <p>It counts polls, not elapsed time, so that suspending the machine causes no time-out.
 */
public final class Watchdog implements Closeable {

    private static final int LOOKS = 8;
    private static final int WHILE_BUSY = 15;

    private final long leastMillis;
    private final long[] recentMillis = new long[31];
    private final Selector selector;
    private int answers;
    private volatile boolean over;

    public Watchdog(Duration least) throws IOException {
        leastMillis = least.toMillis();
        selector = Selector.open();
    }

    /** Records how long the process took to send a line. */
    void answered(long millis) {
        recentMillis[answers++ % recentMillis.length] = millis;
    }

    long limitMillis() {
        long[] sorted = Arrays.copyOf(recentMillis, Math.min(answers, recentMillis.length));
        Arrays.sort(sorted);
        return Math.max(leastMillis, sorted.length == 0 ? 0 : 10 * sorted[sorted.length / 2]);
    }

    /**
     * Blocks until the channel is ready.
     *
     * @param operation of {@link java.nio.channels.SelectionKey}
     * @throws ProcessGoneException if the process has exited or timed out
     * @throws CancellationException after {@link #end}
     */
    public void await(SelectableChannel channel, int operation, ProcessSource origin)
            throws IOException, ProcessGoneException {
        watch(channel, operation);
        long limit = limitMillis();
        long signs = -1;
        int still = 0;
        for (int looks = 1; !ready(limit / LOOKS); looks++) {
            if (!origin.alive() && !ready(0)) {
                throw new ProcessGoneException(origin.ending());
            }
            long now = origin.signs();
            still = now == signs ? still + 1 : 0;
            signs = now;
            if (still == LOOKS) {
                throw new ProcessGoneException(origin + " did nothing for " + seconds(limit));
            }
            if (looks == LOOKS * WHILE_BUSY) {
                throw new ProcessGoneException(
                        origin + " was busy for " + seconds(limit * WHILE_BUSY) + " and said nothing");
            }
        }
    }

    /** Sets the event that {@link #ready} waits for. */
    void watch(SelectableChannel channel, int operation) throws IOException {
        channel.register(selector, operation);
    }

    /** Waits at most {@code millis}, and returns whether the channel is ready. */
    public boolean ready(long millis) throws IOException {
        selector.selectedKeys().clear();
        int ready = over || millis == 0 ? selector.selectNow() : selector.select(millis);
        if (over) {
            throw new CancellationException();
        }
        return ready > 0;
    }

    /** Wakes the waiting thread, so that it checks the process at once. */
    public void look() {
        selector.wakeup();
    }

    /** Cancels the current wait and all later ones. */
    public void end() {
        over = true;
        selector.wakeup();
    }

    private static String seconds(long millis) {
        return (millis + 999) / 1000 + " s";
    }

    @Override
    public void close() {
        try {
            selector.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
