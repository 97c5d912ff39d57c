package laconic.script.process.child;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Tells the kernel's kills for lack of memory from other ends of one worker's script, and says when a restart is of no use. */
public final class MemoryKills {

    private static final int KILLS_MAX = 3;

    /** A script that leaks slowly still trains between its restarts. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofHours(1);

    private static volatile Consumer<String> onShortage;

    private final LongSupplier counter;
    private final long limit;
    private final Deque<Long> killedNanos = new ArrayDeque<>();
    private long countAtStart;
    private boolean isKilled;

    /** @param counter the kernel's count of its kills in this container or machine */
    MemoryKills(LongSupplier counter, long limit) {
        this.counter = counter;
        this.limit = limit;
    }

    /** The listener gets a sentence when a script of this JVM is killed too often. It must take the machine out of its run. */
    public static void onShortage(Consumer<String> listener) {
        onShortage = listener;
    }

    void onStart() {
        countAtStart = counter.getAsLong();
        isKilled = false;
    }

    /** After the script has failed: the cause, if that is the memory. A process counts once. */
    Optional<String> onFailure(String script, long nanos) {
        String cause = " for lack of memory (the limit of this machine or container is " + (limit >> 20) + " MiB)";
        if (!isKilled && counter.getAsLong() > countAtStart) {
            isKilled = true;
            killedNanos.removeIf(then -> nanos - then > FORGOTTEN_AFTER.toNanos());
            killedNanos.add(nanos);
            if (endsMachine()) {
                onShortage.accept("the kernel has killed " + script + " " + KILLS_MAX + " times" + cause
                        + "; give it more memory, or take a smaller model or batch");
            }
        }
        return isKilled ? Optional.of(script + " was killed" + cause) : Optional.empty();
    }

    boolean endsMachine() {
        return onShortage != null && killedNanos.size() >= KILLS_MAX;
    }
}
