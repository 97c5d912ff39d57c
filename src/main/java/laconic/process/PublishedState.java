package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import laconic.node.Report;
import laconic.node.Tally;
import laconic.process.channel.JsonChannel;

/** Thread-safe store of the values, buffers, timings and user notices that a training loop has published. It outlives the process. */
final class PublishedState {

    /** A message for the user. */
    record Notice(Report.Script.Kind kind, String text) {}

    /** A round's steps, and the seconds that the loop trained, waited, and of these copied. For the status see {@link TimeSpent}. */
    record Times(int steps, double trained, double waited, double copied, Map<String, Double> status) {}

    /** A loop that stays idle this long after a lookup began is not sampled in this round, and will publish nothing. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Lower than every round. */
    private static final long NO_ROUND = -2;

    private static final long POLL_MILLIS = 10;
    private static final long BUSY = Long.MIN_VALUE;

    private final KeyedValues<byte[]> values = new KeyedValues<>();
    /** Keyed by completed rounds. A worker is at most one round ahead of those that wait for it. */
    private final ConcurrentNavigableMap<Long, byte[]> buffers = new ConcurrentSkipListMap<>();

    private final Queue<Notice> notices = new ConcurrentLinkedQueue<>();
    /** The loop's next round. A method with a dense start begins with round -1. */
    private volatile long rounds = -1;

    private volatile long idleSince = BUSY;
    /** Whether the others train without this loop, and so must not wait for it. */
    private volatile boolean away;

    private final AtomicReference<Times> times = new AtomicReference<>();

    private final AtomicReference<byte[]> post = new AtomicReference<>();

    private volatile TimeSpent position = TimeSpent.NONE;

    private volatile long step;
    private volatile String earlyEnd;
    private volatile Tally tally;
    private final LoopCheckpoints checkpoints = new LoopCheckpoints();

    LoopCheckpoints checkpoints() {
        return checkpoints;
    }

    /** The loop's last reported position, such as step and epoch. */
    TimeSpent position() {
        return position;
    }

    /** The loop's steps at its last report. */
    long step() {
        return step;
    }

    /** Records a progress line of the loop. */
    void onProgress(JsonChannel.Line line) {
        JsonNode fields = line.fields();
        position = fields.has("step") ? TimeSpent.at(fields) : position;
        step = fields.path("step").asLong(step);
        if (fields.has("level")) {
            post.set(fields.get("level").toString().getBytes(StandardCharsets.UTF_8));
        }
        if (fields.has("publish") && fields.has("round")) {
            long round = fields.get("round").longValue();
            buffers.put(round, line.bytes());
            buffers.tailMap(round, false).clear(); // The run has returned to a checkpoint.
            while (buffers.size() > 2) {
                buffers.pollFirstEntry();
            }
        } else if (fields.has("publish")) {
            values.put(fields.get("publish").textValue(), line.bytes());
        } else if (fields.has("trained")) {
            times.set(new Times(
                    fields.get("steps").intValue(),
                    fields.get("trained").doubleValue(),
                    fields.get("waited").doubleValue(),
                    fields.path("copied").doubleValue(),
                    TimeSpent.statusOf(fields)));
        } else if (fields.has("kept")) {
            checkpoints.onKept(new LoopCheckpoints.Kept(
                    fields.get("kept").longValue(), fields.get("kept_step").longValue()));
        } else if (fields.has("tally")) {
            JsonNode of = fields.get("tally");
            tally = new Tally(
                    of.get("asked").longValue(),
                    of.get("reached").longValue(),
                    of.get("lost").doubleValue(),
                    of.get("numbersInStep").doubleValue(),
                    of.get("isRetired").booleanValue());
        } else if (fields.has("early")) {
            earlyEnd = fields.get("early").textValue();
        } else if (fields.has("understood")) {
            addNotice(Report.Script.Kind.UNDERSTOOD, fields.get("understood").textValue());
        } else if (fields.has("warning") || fields.has("note")) { // Release 467f363 sends "note".
            addNotice(
                    Report.Script.Kind.WARNING,
                    fields.path(fields.has("note") ? "note" : "warning").textValue());
        }
    }

    /** Removes and returns the last round's times; null if already taken. */
    Times takeTimes() {
        return times.getAndSet(null);
    }

    String earlyEnd() {
        return earlyEnd;
    }

    Tally tally() {
        return tally;
    }

    byte[] takePost() {
        return post.getAndSet(null);
    }

    void addNotice(Report.Script.Kind kind, String text) {
        notices.add(new Notice(kind, text));
    }

    boolean hasNotice() {
        return !notices.isEmpty();
    }

    /** Removes and returns the oldest notice; null for none. */
    Notice nextNotice() {
        return notices.poll();
    }

    void setAway(boolean now) {
        away = now;
    }

    boolean isAway() {
        return away;
    }

    void markBusy() {
        idleSince = BUSY;
    }

    void markIdle() {
        idleSince = System.nanoTime();
    }

    void finishRound(long round) {
        rounds = round + 1;
    }

    /** The run's completed rounds when the loop finished its last round. */
    long rounds() {
        return Math.max(0, rounds);
    }

    /** A published value; null for none. Waits while the loop may still publish it in {@code round}; never for {@link #NO_ROUND}. */
    CompletableFuture<byte[]> value(String key, long round) {
        return awaited(() -> values.get(key), round);
    }

    /**
     * The buffers after {@code round} rounds, or the nearest ones, in {@link BufferMean}'s format; null if there are none.
     *
     * @param waits whether to wait for a loop that has just started and may still publish them
     */
    CompletableFuture<byte[]> buffers(long round, boolean waits) {
        return awaited(
                () -> {
                    Map.Entry<Long, byte[]> nearest = buffers.floorEntry(round);
                    nearest = nearest == null ? buffers.firstEntry() : nearest;
                    return nearest == null
                            ? null
                            : BufferMean.withRound(Math.min(round, nearest.getKey()), nearest.getValue());
                },
                waits ? round : NO_ROUND);
    }

    private CompletableFuture<byte[]> awaited(Supplier<byte[]> value, long round) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        poll(value, round, System.nanoTime(), result);
        return result;
    }

    private void poll(Supplier<byte[]> value, long round, long startNanos, CompletableFuture<byte[]> result) {
        long since = idleSince;
        long now = System.nanoTime();
        boolean expired =
                away || rounds > round || since != BUSY && Math.min(now - since, now - startNanos) > IDLE_NANOS;
        byte[] found = value.get();
        if (found != null || expired) {
            result.complete(found);
        } else {
            CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> poll(value, round, startNanos, result));
        }
    }
}
