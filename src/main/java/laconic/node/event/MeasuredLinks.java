package laconic.node.event;

/**
 * What a machine knows of its run's links, in bits a second; NaN where nothing was measured.
 *
 * @param slowest the slowest direction between two machines, without the slow uplinks
 * @param downlink what the machine with the slowest downlink receives from all others
 * @param uplink what this machine sends to all others
 * @param roundTrip the seconds of the longest one to the first machine; infinite if unknown
 */
public record MeasuredLinks(double slowest, double downlink, double uplink, double roundTrip) {

    public static final MeasuredLinks UNKNOWN =
            new MeasuredLinks(Double.NaN, Double.NaN, Double.NaN, Double.POSITIVE_INFINITY);

    /** A smaller difference between an uplink and a downlink may be an error of the measurement. */
    private static final double SLOWER = 2;

    /** Whether this machine's uplink would hold up the others. */
    public boolean hasSlowUplink() {
        return isSlow(uplink, downlink);
    }

    public static boolean isSlow(double uplink, double downlink) {
        return SLOWER * uplink < downlink;
    }
}
