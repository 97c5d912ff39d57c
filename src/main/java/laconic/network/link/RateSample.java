package laconic.network.link;

/**
 * What some of a link's traffic says of the link's rate.
 *
 * @param began when the first byte was written, in milliseconds
 * @param millis how long the bytes took
 * @param least the bits a second that the link has at least
 * @param most the bits a second that the link has at most; infinite if the bytes have waited only for processors, or not at all
 * @param hasQueued whether bytes have waited for the link during most of the time
 */
record RateSample(long bytes, long began, double millis, double least, double most, boolean hasQueued) {

    /** Fewer bytes are heartbeats and notes. The time of less than one TCP packet does not show a rate. */
    static final int BYTES_MIN = 1000;

    /** Longer traffic is cut into samples of about this length. */
    static final double LONG_MILLIS = 500;

    boolean isFull() {
        return hasQueued && bytes >= BYTES_MIN;
    }
}
