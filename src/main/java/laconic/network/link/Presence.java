package laconic.network.link;

import java.time.Duration;

/**
 * Decides whether the other end of a link is there. This is the one verdict on a machine, which the cluster's membership follows.
 *
 * <p>It counts ticks, and reads no clock. So a pause of this process does not count against the other end.
 */
final class Presence {

    enum Verdict {
        /** The other end was heard a moment ago. */
        HEARD,
        /** The connections have closed, or have fallen silent. The dialling end tries new ones. */
        INTERRUPTED,
        /** The link ends. */
        LOST
    }

    static final int TICK_MILLIS = 500;

    /** An idle end sends a heartbeat after so many ticks. */
    static final int HEARTBEAT_TICKS = 4;

    /** After an outage, the dialling end gets this time to return. */
    private static final int DIAL_TICKS = 4;

    /**
     * A process that dies closes its connections. A tunnel or a router may do that for a live process, too. But with nothing between the two
     * ends, a live process dials again within this time.
     */
    private static final int CLOSED_TICKS = 6;

    /** A link that carries only small packets would hold up the rounds for ever, as behind a proxy that allows one connection. */
    private static final int OPENINGS_WITHOUT_BULK_MAX = 8;

    private final long silentTicksMax;
    private int openingsWithoutBulk;
    private int silentTicks;
    private int closedTicks;
    private boolean isOpen;
    private boolean isDirect;

    /** @param timeout the longest outage that the link survives */
    Presence(Duration timeout) {
        silentTicksMax = HEARTBEAT_TICKS + timeout.toMillis() / TICK_MILLIS + DIAL_TICKS;
    }

    /** The link has a new control connection. */
    void onOpened() {
        isOpen = true;
        silentTicks = 0;
        closedTicks = 0;
        openingsWithoutBulk++;
    }

    void onBulkOpened() {
        openingsWithoutBulk = 0;
    }

    boolean lacksBulk() {
        return openingsWithoutBulk > OPENINGS_WITHOUT_BULK_MAX;
    }

    /** @param direct whether both ends see the same two addresses of the control connection */
    void onPath(boolean direct) {
        isDirect = direct;
    }

    void onClosed() {
        isOpen = false;
    }

    /** @param wasHeard whether any bytes have come since the last tick */
    Verdict tick(boolean wasHeard) {
        silentTicks = wasHeard ? 0 : silentTicks + 1;
        closedTicks += isOpen ? 0 : 1;
        if (silentTicks > silentTicksMax || isDirect && closedTicks > CLOSED_TICKS || lacksBulk()) {
            return Verdict.LOST;
        }
        return isOpen && silentTicks < 2 * HEARTBEAT_TICKS ? Verdict.HEARD : Verdict.INTERRUPTED;
    }
}
