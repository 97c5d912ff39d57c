package laconic.job.status;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Hears the machines that still receive their files or install their packages. The run's waits for machines begin anew at each word of theirs. */
public final class Announcements {

    private static final long INTERVAL = Duration.ofMinutes(1).toNanos();
    private static final int MACHINES_MAX = 1000;

    private final Consumer<String> notices;

    /** By machine: when the user has last read of it. */
    private final Map<String, Long> told = new HashMap<>();

    private volatile long count;

    public Announcements(Consumer<String> notices) {
        this.notices = notices;
    }

    public synchronized void add(String machine, String work) {
        count++;
        long now = System.nanoTime();
        told.values().removeIf(time -> now - time > INTERVAL);
        if (told.size() < MACHINES_MAX && told.putIfAbsent(machine, now) == null) {
            notices.accept(machine + " is " + work);
        }
    }

    public long count() {
        return count;
    }
}
