package laconic.network.link;

/**
 * Decides whether a link's large packets take one connection or many. See {@link ChunkSender} for the reasons. While the link is full, it tries
 * the other way from time to time. A link that is never full keeps one connection. It has no thread and no clock.
 */
final class ConnectionChoice {

    /** One connection suffices if it has this share of the rate of many. */
    private static final double SUFFICES = 0.6;

    /** With a shorter round trip one connection recovers from losses soon enough. */
    private static final double SHORT_ROUND_TRIP_MILLIS = 5;

    /** A connection with fewer than two packets under way notices a loss only by its time-out. On 2 Mbit/s a message then took seconds. */
    private static final int BYTES_UNDER_WAY = 2600;

    /** Each way is judged after the link has been full for so long. */
    private static final double FULL_MILLIS = 1000;

    /** A trial also ends if it does not fill the link. */
    private static final long TRIAL_MILLIS_MAX = 10_000;

    /** The wait between two trials doubles from the first to the second. */
    private static final long WAIT_MILLIS_MIN = 60_000;

    private static final long WAIT_MILLIS_MAX = 480_000;

    private boolean prefersMany;
    private boolean isTrying;
    private int many = 1;
    private double preferredRate;
    private long waitMillis = WAIT_MILLIS_MIN;

    /** Only bytes that were written from this moment on count. */
    private long since = Long.MIN_VALUE;

    private double best;
    private double fullMillis;

    int connections() {
        return prefersMany == isTrying ? 1 : many;
    }

    boolean isTrying() {
        return isTrying;
    }

    /** The samples of such a trial may show less than the link carries. */
    boolean triesOne() {
        return isTrying && prefersMany;
    }

    /** @param rate the link's estimate, in bits a second */
    void onSample(RateSample sample, double rate, double roundTripMillis, long now) {
        many = Math.clamp(
                (long) (rate / Byte.SIZE * roundTripMillis / 1e3 / BYTES_UNDER_WAY), 1, Link.BULK_CONNECTIONS_MAX);
        if (sample.began() < since || !isTrying && (many == 1 || roundTripMillis < SHORT_ROUND_TRIP_MILLIS)) {
            return;
        }
        if (isTrying || sample.isFull()) {
            best = Math.max(best, sample.least());
            fullMillis += sample.isFull() ? sample.millis() : 0;
        }
        if (!isTrying && fullMillis >= FULL_MILLIS) {
            preferredRate = best;
            begin(true, now);
        } else if (isTrying && (fullMillis >= FULL_MILLIS || now - since > TRIAL_MILLIS_MAX)) {
            prefersMany = prefersMany ? best < SUFFICES * preferredRate : preferredRate < SUFFICES * best;
            begin(false, now + waitMillis);
            waitMillis = Math.min(WAIT_MILLIS_MAX, 2 * waitMillis);
        }
    }

    private void begin(boolean isTrial, long from) {
        isTrying = isTrial;
        since = from;
        best = 0;
        fullMillis = 0;
    }
}
