package laconic.node.server;

/** Counts the bits of a worker's uplinks that did not count, or were sent again. Each uplink carries these counts to the server. */
final class WastedBits {

    long lost;
    long repeated;

    private long lostReported;
    private long repeatedReported;

    void onReported() {
        lostReported = lost;
        repeatedReported = repeated;
    }

    /** The server has already counted the bits that an earlier uplink reported. */
    void onJoin() {
        lost -= lostReported;
        repeated -= repeatedReported;
        lostReported = 0;
        repeatedReported = 0;
    }
}
