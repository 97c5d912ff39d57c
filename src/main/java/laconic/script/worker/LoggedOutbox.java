package laconic.script.worker;

import laconic.node.event.Logged;

/** Holds a script's logged numbers until a note takes them to the hub. They go seldom, because their names may be many and long. */
final class LoggedOutbox {

    /** Less than the time between two reports of the hub. */
    private static final long GAP_NANOS = 2_000_000_000L;

    private Logged unsent = Logged.NONE;
    private long dueNanos;

    /**
     * The numbers for a note; null for none.
     *
     * @param isUrgent whether the worker may be about to end
     */
    Logged take(Loop loop, long nanos, boolean isUrgent) {
        if (nanos < dueNanos && !isUrgent) {
            return null;
        }
        Logged all = unsent.plus(loop.takeLogged());
        if (all.isEmpty()) {
            return null;
        }
        unsent = Logged.NONE;
        dueNanos = nanos + GAP_NANOS;
        return all;
    }

    /** Keeps the numbers of a note that no hub has answered. */
    void putBack(Logged lost) {
        unsent = lost == null ? unsent : lost.plus(unsent);
    }
}
