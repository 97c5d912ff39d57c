package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import laconic.node.Report;
import laconic.process.channel.JsonChannel;

/** What a training loop has published for other workers and for the run's reader. It outlives the loop's process. Any thread may use it. */
final class PublishedState {

    /** A sentence for the run's reader. */
    record Notice(Report.Script.Kind kind, String text) {}

    /**
     * The steps of a round, and the seconds in which the loop trained and stood still.
     *
     * @param status as {@link TimeSpent#status}
     */
    record Times(int steps, double trained, double waited, Map<String, Double> status) {}

    /** A loop that gets no question for so long after a request is not sampled in this round, and will publish nothing. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Before every round. */
    private static final long NO_ROUND = -2;

    private static final long POLL_MILLIS = 10;
    private static final long BUSY = Long.MIN_VALUE;

    private final Map<String, byte[]> values = new ConcurrentHashMap<>();
    /** By the number of rounds done. A worker is at most one round ahead of those that wait for it. */
    private final ConcurrentNavigableMap<Long, byte[]> buffers = new ConcurrentSkipListMap<>();

    private final Queue<Notice> notices = new ConcurrentLinkedQueue<>();
    /** The loop's next round. A method with a dense start begins with round -1. */
    private volatile long rounds = -1;

    private volatile long idleSince = BUSY;
    private final AtomicReference<Times> times = new AtomicReference<>();

    private volatile TimeSpent place = TimeSpent.NONE;

    /** Where the loop has last said that it is. */
    TimeSpent place() {
        return place;
    }

    /** Takes a line that the loop has said before an answer. */
    void take(JsonChannel.Line line) {
        JsonNode fields = line.fields();
        place = fields.has("step") ? TimeSpent.at(fields) : place;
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
                    TimeSpent.statusOf(fields)));
        } else if (fields.has("understood")) {
            tell(Report.Script.Kind.UNDERSTOOD, fields.get("understood").textValue());
        } else if (fields.has("warning") || fields.has("note")) { // The package of 467f363 says notes.
            tell(
                    Report.Script.Kind.WARNING,
                    fields.path(fields.has("note") ? "note" : "warning").textValue());
        }
    }

    /** Those of the last round; null if they have been taken. */
    Times takeTimes() {
        return times.getAndSet(null);
    }

    void tell(Report.Script.Kind kind, String text) {
        notices.add(new Notice(kind, text));
    }

    boolean hasNotice() {
        return !notices.isEmpty();
    }

    /** The oldest notice that nobody has taken; null for none. */
    Notice nextNotice() {
        return notices.poll();
    }

    /** The loop has a question. */
    void works() {
        idleSince = BUSY;
    }

    /** The loop has no question. */
    void idles() {
        idleSince = System.nanoTime();
    }

    /** The loop has taken the steps of a round. */
    void finishes(long round) {
        rounds = round + 1;
    }

    /** How many rounds the run had done when the loop finished its last one. */
    long rounds() {
        return Math.max(0, rounds);
    }

    /**
     * A published value; null if there is none.
     *
     * @param round in which the loop may still publish it; {@link #NO_ROUND} not to wait
     */
    CompletableFuture<byte[]> value(String key, long round) {
        return awaited(() -> values.get(key), round);
    }

    /**
     * The buffers after so many rounds, or the nearest ones, as {@link BufferMean} takes them; null if there are none.
     *
     * @param waits whether a loop that has only just begun may still publish them
     */
    CompletableFuture<byte[]> buffers(long round, boolean waits) {
        return awaited(
                () -> {
                    Map.Entry<Long, byte[]> nearest = buffers.floorEntry(round);
                    nearest = nearest == null ? buffers.firstEntry() : nearest;
                    return nearest == null
                            ? null
                            : BufferMean.dated(Math.min(round, nearest.getKey()), nearest.getValue());
                },
                waits ? round : NO_ROUND);
    }

    private CompletableFuture<byte[]> awaited(Supplier<byte[]> value, long round) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        poll(value, round, System.nanoTime(), result);
        return result;
    }

    private void poll(Supplier<byte[]> value, long round, long asked, CompletableFuture<byte[]> result) {
        long since = idleSince;
        long now = System.nanoTime();
        boolean over = rounds > round || since != BUSY && Math.min(now - since, now - asked) > IDLE_NANOS;
        byte[] found = value.get();
        if (found != null || over) {
            result.complete(found);
        } else {
            CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> poll(value, round, asked, result));
        }
    }
}
