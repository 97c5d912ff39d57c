package laconic.process;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time between the signal that ends this machine and its kill, as {@code LACONIC_NOTICE} gives it. Each wait for other machines must
 * end within its part of that time, so that the checkpoint is still written.
 */
public final class Notice {

    private static final String VARIABLE = "LACONIC_NOTICE";

    /** What a machine waits for after the signal, with the percentage of the notice at which it gives up. */
    public enum Wait {
        /** At a stop: the round of which all workers write their checkpoint. */
        COMMON_CHECKPOINT(30),
        LAST_STEPS(40),
        /** Until the machine's slices have moved. A leader without a worker waits equally long for the model file. */
        HANDOVER(55),
        /** A leader waits for its worker's checkpoint or departure. It then gives up the lead, or records the stop. */
        OWN_WORKER(70),
        MODEL_FILE(85);

        private final int percent;

        Wait(int percent) {
            this.percent = percent;
        }
    }

    private static Notice current;

    /** Null if unknown. */
    private final Duration length;

    private final LongSupplier clock;
    private volatile Long signalNanos;

    /** @param text empty for an unknown notice */
    Notice(String text, LongSupplier clock) {
        length = text.isEmpty() ? null : parse(text);
        this.clock = clock;
    }

    /** @throws IllegalArgumentException with a sentence for the user, if the variable has a mistake */
    public static synchronized Notice current() {
        if (current == null) {
            current = new Notice(System.getenv().getOrDefault(VARIABLE, ""), System::nanoTime);
        }
        return current;
    }

    private static Duration parse(String text) {
        String refusal = VARIABLE + " is " + text + "; give a duration with its unit, such as 15s or 2m, from 1s to 1d";
        try {
            Duration length = ConfigFactory.parseMap(Map.of(VARIABLE, text)).getDuration(VARIABLE);
            if (length.compareTo(Timeouts.SHORTEST) < 0 || length.compareTo(Timeouts.LONGEST) > 0) {
                throw new IllegalArgumentException(refusal);
            }
            return length;
        } catch (ConfigException e) {
            throw new IllegalArgumentException(refusal, e);
        }
    }

    /** The signal has come. Only the first call counts. */
    public synchronized void begin() {
        if (length != null && signalNanos == null) {
            signalNanos = clock.getAsLong();
        }
    }

    /** Whether the time of the kill is known. */
    public boolean isRunning() {
        return signalNanos != null;
    }

    /** The nanoseconds that a wait may take from now on: the usual ones, or fewer while the notice runs. */
    public long limit(Wait wait, long usualNanos) {
        if (!isRunning()) {
            return usualNanos;
        }
        long left = length.toNanos() * wait.percent / 100 - (clock.getAsLong() - signalNanos);
        return Math.max(0, Math.min(usualNanos, left));
    }

    /** A task's result, as {@link Work#within} waits for it. Null after a failure, after the time-out, or if the notice ends the wait. */
    public <T> T await(Wait wait, Duration usual, CompletableFuture<T> task) {
        return await(wait, Work.within(usual, task.exceptionally(_ -> null), null), null);
    }

    /** The result of a task that has its own time-out, or {@code late} if the notice ends the wait. The task goes on. */
    public <T> T await(Wait wait, CompletableFuture<T> task, T late) {
        return task.copy()
                .completeOnTimeout(late, limit(wait, Long.MAX_VALUE), TimeUnit.NANOSECONDS)
                .join();
    }
}
