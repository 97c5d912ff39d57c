package laconic.actor.client;

/** Detects that this process was suspended or starved of CPU, from a long gap between two periodic readings of the clock. */
final class PauseDetector {

    /** A longer gap is a pause. Readings are normally a second apart. */
    private static final long LATE = 5_000_000_000L;

    /** For this long afterwards, a pause may explain a lost connection. */
    private static final long RECENT = 15_000_000_000L;

    private long checkedAt;
    private long endedAt;
    private long nanos;

    PauseDetector(long nanoTime) {
        checkedAt = nanoTime;
    }

    /** Records a clock reading. Returns the length of a recent pause in seconds, or 0. */
    long check(long nanoTime) {
        if (nanoTime - checkedAt > LATE) {
            nanos = nanoTime - checkedAt;
            endedAt = nanoTime;
        }
        checkedAt = nanoTime;
        return nanoTime - endedAt < RECENT ? nanos / 1_000_000_000 : 0;
    }
}
