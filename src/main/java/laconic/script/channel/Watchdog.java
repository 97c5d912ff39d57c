package laconic.script.channel;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/**
 * Waits on a script process's socket, and times out if the process hangs. The time-out is ten times the median of recent reply times, but
 * at least a given minimum. A process that uses the CPU without replying gets up to {@link #BUSY_FACTOR} times as long, unless it
 * is a training loop in its steps: a script that waits for a hung GPU uses the CPU, too.
 *
 * <p>It counts polls, not elapsed time, so that suspending the machine causes no time-out.
 */
public final class Watchdog implements Closeable {

    /** The environment variable that sets the minimum. */
    public static final String VARIABLE = "LACONIC_SCRIPT_TIMEOUT";

    private static final int POLLS = 8;
    private static final long POLL_MILLIS_MAX = 5_000;

    /** A silence is first told after this time, and then whenever it is four times as long. */
    private static final long TOLD_MILLIS = 30_000;

    /** A longer minimum has room for a busy process already. */
    private static final long BUSY_MILLIS_MAX = 30 * 60_000;

    private static final int BUSY_FACTOR = 15;

    private final long minimumMillis;
    private final long[] recentMillis = new long[31];
    private final Selector selector;
    private int replies;
    private volatile boolean cancelled;
    private volatile boolean isTraining;
    private volatile Consumer<String> silence = how -> {};

    public Watchdog(Duration least) throws IOException {
        minimumMillis = least.toMillis();
        selector = Selector.open();
    }

    /** Records how long the process took to send a line. */
    void recordReplyTime(long millis) {
        recentMillis[replies++ % recentMillis.length] = millis;
    }

    /** The listener gets a phrase that says how long the process has been silent, and what will follow. */
    public void onSilence(Consumer<String> listener) {
        silence = listener;
    }

    /** Sets whether the process is past its start, and takes steps. */
    public void onTraining(boolean trains) {
        isTraining = trains;
    }

    long limitMillis() {
        return Math.max(minimumMillis, unusualMillis());
    }

    private long unusualMillis() {
        long[] sorted = Arrays.copyOf(recentMillis, Math.min(replies, recentMillis.length));
        Arrays.sort(sorted);
        return sorted.length == 0 ? 0 : 10 * sorted[sorted.length / 2];
    }

    /**
     * Blocks until the channel is ready.
     *
     * @param operation of {@link java.nio.channels.SelectionKey}
     * @throws ProcessGoneException if the process has exited or timed out
     * @throws CancellationException after {@link #cancel}
     */
    public void await(SelectableChannel channel, int operation, ProcessSource source)
            throws IOException, ProcessGoneException {
        watch(channel, operation);
        long limit = limitMillis();
        long busyLimit = isTraining && minimumMillis < BUSY_MILLIS_MAX
                ? limit
                : Math.max(
                        Math.max(limit, BUSY_FACTOR * unusualMillis()), Math.min(BUSY_FACTOR * limit, BUSY_MILLIS_MAX));
        long poll = Math.min(POLL_MILLIS_MAX, (limit + POLLS - 1) / POLLS);
        long told = Math.max(TOLD_MILLIS, unusualMillis());
        long activity = -1;
        int idlePolls = 0;
        for (int polls = 1; !ready(poll); polls++) {
            if (!source.isAlive() && !ready(0)) {
                throw new ProcessGoneException(source.describeExit());
            }
            long now = source.activityCounter();
            idlePolls = now == activity ? idlePolls + 1 : 0;
            activity = now;
            if (idlePolls * poll >= limit) {
                throw new ProcessGoneException(source + " did nothing for " + seconds(limit));
            }
            if (polls * poll >= told) {
                told *= 4;
                silence.accept("for " + seconds(polls * poll)
                        + ": its script is busy or hangs. Laconic restarts the script after " + seconds(limit) + " ("
                        + VARIABLE + ")");
            }
            if (polls * poll >= busyLimit) {
                throw new ProcessGoneException(source + " was busy for " + seconds(busyLimit) + " and said nothing");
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
        int ready = cancelled || millis == 0 ? selector.selectNow() : selector.select(millis);
        if (cancelled) {
            throw new CancellationException();
        }
        return ready > 0;
    }

    /** Wakes the waiting thread, so that it checks the process at once. */
    public void wakeUp() {
        selector.wakeup();
    }

    /** Cancels the current wait and all later ones. */
    public void cancel() {
        cancelled = true;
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
