package laconic.network.socket;

import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Sums the time during which an event loop of this process was late: busy with TLS, paused by the collector, or waiting for a core. Bytes that
 * wait meanwhile say nothing against their link. A timer on each loop finds that time. All times are those of {@link #now}.
 */
public final class Lateness {

    private static final long TIMER_MILLIS = 5;

    /** The clock's resolution, and a timer's slack. */
    private static final long TOLERANCE_MILLIS = 2;

    /** The timers stop so long after the last {@link #watch}, so an idle process sleeps. */
    private static final long WATCH_MILLIS = 5000;

    private static final long MEMORY_MILLIS = 60_000;

    /** When each running timer is overdue. */
    private static final Map<EventExecutor, Long> OVERDUE = new HashMap<>();

    /** The sum at the end of each late period. */
    private static final TreeMap<Long, Long> SUMS = new TreeMap<>(Map.of(now(), 0L));

    private static long watched;

    private Lateness() {}

    /** The milliseconds of a clock that never goes back. */
    public static long now() {
        return Math.floorDiv(System.nanoTime(), 1_000_000);
    }

    /** Call it whenever a link has traffic that is worth measuring. */
    public static synchronized void watch() {
        watched = now();
        for (EventExecutor loop : EventLoops.all()) {
            if (!OVERDUE.containsKey(loop)) {
                arm(loop);
            }
        }
    }

    private static void arm(EventExecutor loop) {
        OVERDUE.put(loop, now() + TIMER_MILLIS + TOLERANCE_MILLIS);
        loop.schedule(() -> onTimer(loop), TIMER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static synchronized void onTimer(EventExecutor loop) {
        count();
        OVERDUE.remove(loop);
        if (now() - watched < WATCH_MILLIS) {
            arm(loop);
        }
    }

    /** A time during which several loops were late counts once. */
    private static void count() {
        long now = now();
        long overdue = now;
        for (long each : OVERDUE.values()) {
            overdue = Math.min(overdue, each);
        }
        long late = now - Math.max(overdue, SUMS.lastKey());
        if (late > 0) {
            SUMS.put(now, SUMS.lastEntry().getValue() + late);
            while (SUMS.firstKey() < now - MEMORY_MILLIS && SUMS.higherKey(SUMS.firstKey()) < now - MEMORY_MILLIS) {
                SUMS.pollFirstEntry();
            }
        }
    }

    /** The late milliseconds before a moment of the last minute. */
    public static synchronized long before(long moment) {
        count();
        Map.Entry<Long, Long> earlier = SUMS.floorEntry(Math.max(moment, SUMS.firstKey()));
        Map.Entry<Long, Long> later = SUMS.higherEntry(earlier.getKey());
        return later == null
                ? earlier.getValue()
                : Math.max(earlier.getValue(), later.getValue() - (later.getKey() - moment));
    }
}
