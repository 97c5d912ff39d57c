package laconic.cluster.client;

/** Notices that this process stood still, or hardly ran: its clock was looked at much later than it should have been. */
final class PauseDetector {

    /** Looks are a second apart. */
    private static final long LATE = 5_000_000_000L;

    /** So long after it a standstill may be why somebody else is silent. */
    private static final long RECENT = 15_000_000_000L;

    private long lookedAt;
    private long endedAt;
    private long nanos;

    PauseDetector(long nanoTime) {
        lookedAt = nanoTime;
    }

    /** Looks at the clock; the seconds of a standstill that has just ended, or 0. */
    long look(long nanoTime) {
        if (nanoTime - lookedAt > LATE) {
            nanos = nanoTime - lookedAt;
            endedAt = nanoTime;
        }
        lookedAt = nanoTime;
        return nanoTime - endedAt < RECENT ? nanos / 1_000_000_000 : 0;
    }
}
