package laconic.process;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Work of this process that grows with the model, such as the write of a checkpoint. It tells its name and its progress. The terminal shows
 * these if the work lasts, and time-outs wait for work that moves. Any thread may call any method.
 */
public final class Work implements AutoCloseable {

    public enum Kind {
        /** It counts bytes, and the run waits for it. */
        BYTES,
        /** It counts something else, such as rounds, and the run waits for it. */
        PARTS,
        /** It counts bytes beside the training. It matters only while other work is open, which may be waiting for it. */
        ASIDE,
        /** It counts bytes that another machine sends or takes. That machine may be lost, so the work ends after a long silence. */
        TRANSFER
    }

    /**
     * A work at one moment.
     *
     * @param total 0 if it is unknown
     */
    public record Reading(String name, Kind kind, long done, long total, Duration age) {}

    /** Shorter work is no news to a user. */
    public static final Duration LONG = Duration.ofSeconds(5);

    private static final Duration SILENCE = Duration.ofMinutes(1);

    /** The oldest first. */
    private static final List<Work> OPEN = new CopyOnWriteArrayList<>();

    private static volatile Runnable onLongEnd = () -> {};
    private static volatile Duration modelTime = Duration.ZERO;

    private final String name;
    private final Kind kind;
    private final long began = System.nanoTime();
    private final AtomicLong done = new AtomicLong();
    private volatile long total;
    private volatile long moved = began;

    private Work(String name, Kind kind, long total) {
        this.name = name;
        this.kind = kind;
        this.total = total;
    }

    /** For work of an unknown size. Its name is a phrase such as "starting train.py". */
    public static Work begin(String name) {
        return begin(name, 0);
    }

    public static Work begin(String name, long bytes) {
        return begin(name, Kind.BYTES, bytes);
    }

    public static Work begin(String name, Kind kind, long total) {
        Work work = new Work(name, kind, total);
        OPEN.add(work);
        return work;
    }

    /** Work of an unknown size that ends with a task. Returns that task. */
    public static <T> CompletableFuture<T> during(String name, CompletableFuture<T> task) {
        Work work = begin(name);
        task.whenComplete((_, _) -> work.close());
        return task;
    }

    public void add(long count) {
        done.addAndGet(count);
        moved = System.nanoTime();
    }

    public void reach(long count, long newTotal) {
        total = newTotal;
        done.set(count);
        moved = System.nanoTime();
    }

    public boolean isOpen() {
        return OPEN.contains(this);
    }

    @Override
    public void close() {
        if (OPEN.remove(this) && System.nanoTime() - began >= LONG.toNanos()) {
            onLongEnd.run();
        }
    }

    /** The work that the run waits for, the oldest first. */
    public static List<Reading> awaited() {
        long now = System.nanoTime();
        OPEN.removeIf(each -> each.kind == Kind.TRANSFER && now - each.moved > SILENCE.toNanos());
        List<Reading> all = OPEN.stream().map(each -> each.read(now)).toList();
        return all.stream().allMatch(each -> each.kind == Kind.ASIDE) ? List.of() : all;
    }

    private Reading read(long now) {
        return new Reading(name, kind, done.get(), total, Duration.ofNanos(now - began));
    }

    /** Changes while awaited work moves. It is 0 while the run waits for none. */
    public static long progress() {
        return awaited().stream().mapToLong(Reading::done).sum();
    }

    /** The listener runs before {@link #close} returns, so that it can remove the work's line before the next one is printed. */
    public static void onLongEnd(Runnable listener) {
        onLongEnd = listener;
    }

    /** Sets the {@link #modelTime} of the run that this process has assembled. */
    public static void expect(Duration time) {
        modelTime = time;
    }

    /** The time that a slow machine needs to store the model with its optimizer's state. A machine cannot see another one's progress. */
    public static Duration modelTime() {
        return modelTime;
    }

    /** A task's result, or {@code late} after a time-out. That time begins anew if {@link #progress} has changed. The task goes on. */
    public static <T> CompletableFuture<T> within(Duration timeout, CompletableFuture<T> task, T late) {
        CompletableFuture<T> result = task.copy();
        expire(result, timeout, late, Work::progress);
        return result;
    }

    static <T> void expire(CompletableFuture<T> result, Duration timeout, T late, LongSupplier progress) {
        long before = progress.getAsLong();
        CompletableFuture<Void> timer = new CompletableFuture<>();
        timer.thenRun(() -> {
            if (progress.getAsLong() == before) {
                result.complete(late);
            } else {
                expire(result, timeout, late, progress);
            }
        });
        result.whenComplete((_, _) -> timer.cancel(false));
        timer.completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
