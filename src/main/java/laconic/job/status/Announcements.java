package laconic.job.status;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Hears the machines that still receive their files or install their packages. The run's waits for machines begin anew at each word of theirs. */
public final class Announcements {

    private static final long INTERVAL = Duration.ofMinutes(1).toNanos();

    /** Such a machine speaks every five seconds. */
    private static final long RECENT = Duration.ofSeconds(15).toNanos();

    private static final int MACHINES_MAX = 1000;

    /** @param told when the user has last read of the machine */
    private record Word(String work, long heard, long told) {}

    private final Consumer<String> notices;
    private final Map<String, Word> newest = new HashMap<>();

    private volatile long count;

    public Announcements(Consumer<String> notices) {
        this.notices = notices;
    }

    public synchronized void add(String machine, String work) {
        count++;
        long now = System.nanoTime();
        newest.values().removeIf(word -> now - word.told > INTERVAL && now - word.heard > RECENT);
        Word before = newest.get(machine);
        if (before == null && newest.size() >= MACHINES_MAX) {
            return;
        }
        boolean isDue = before == null || now - before.told > INTERVAL;
        newest.put(machine, new Word(work, now, isDue ? now : before.told));
        if (isDue) {
            notices.accept(machine + " is " + work);
        }
    }

    /** By machine, its work. */
    public synchronized Map<String, String> recent() {
        Map<String, String> works = new TreeMap<>();
        long now = System.nanoTime();
        newest.forEach((machine, word) ->
                works.compute(machine, (same, none) -> now - word.heard > RECENT ? null : word.work));
        return works;
    }

    public long count() {
        return count;
    }
}
