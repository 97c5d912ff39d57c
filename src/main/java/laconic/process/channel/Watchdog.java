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
 * Waits for a process, but not for ever: it is given up after some time without a sign of life, which is ten times the
 * median of what its last answers took, and never less than a given time. A process that uses its processor and still
 * says nothing gets {@link #WHILE_BUSY} times as long.
 *
 * <p>Looks are counted, not time: where everything was suspended for an hour, nobody is to blame.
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

    /** Learns how long the process took to say something. */
    void answered(long millis) {
        recentMillis[answers++ % recentMillis.length] = millis;
    }

    /** After how long without a sign of life a process is given up. */
    long limitMillis() {
        long[] sorted = Arrays.copyOf(recentMillis, Math.min(answers, recentMillis.length));
        Arrays.sort(sorted);
        return Math.max(leastMillis, sorted.length == 0 ? 0 : 10 * sorted[sorted.length / 2]);
    }

    /**
     * Returns when the channel is ready.
     *
     * @param operation of {@link java.nio.channels.SelectionKey}
     * @throws ProcessGoneException if the process has ended, or is given up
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

    /** Sets what {@link #ready} looks for. */
    void watch(SelectableChannel channel, int operation) throws IOException {
        channel.register(selector, operation);
    }

    /** Waits for some time, or until something is ready. */
    public boolean ready(long millis) throws IOException {
        selector.selectedKeys().clear();
        int ready = over || millis == 0 ? selector.selectNow() : selector.select(millis);
        if (over) {
            throw new CancellationException();
        }
        return ready > 0;
    }

    /** Has whoever waits look again at once. */
    public void look() {
        selector.wakeup();
    }

    /** Ends all waiting. */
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
