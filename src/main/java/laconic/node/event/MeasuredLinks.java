package laconic.node.event;

/**
 * What a machine knows of its run's links, in bits a second; NaN where nothing was measured. The rates follow the rounds' traffic. A rate is
 * only a lower bound until its link has been <b>full</b>, which means that bytes have queued for the link, and not for a processor.
 *
 * @param slowest the slowest direction between two machines, without the slow uplinks
 * @param downlink what the machine with the slowest downlink receives from all others
 * @param uplink what this machine sends to all others
 * @param roundTrip the seconds of the longest one to the first machine; infinite if unknown
 * @param isSlowestFull false if {@code slowest} is only a lower bound
 * @param isUplinkFull false if {@code uplink} is only a lower bound
 * @param own this machine's link, also on the first machine
 */
public record MeasuredLinks(
        double slowest,
        double downlink,
        double uplink,
        double roundTrip,
        boolean isSlowestFull,
        boolean isUplinkFull,
        Capacity own) {

    /** What a machine's link carries in each direction while it is full; infinite while the rate is only a lower bound. */
    public record Capacity(double up, double down) {
        public static final Capacity UNKNOWN = new Capacity(Double.NaN, Double.NaN);
    }

    public static final MeasuredLinks UNKNOWN =
            new MeasuredLinks(Double.NaN, Double.NaN, Double.NaN, Double.POSITIVE_INFINITY);

    /** A smaller difference between an uplink and a downlink may be an error of the measurement. */
    private static final double SLOWER = 2;

    /** For links whose known rates are no mere bounds. */
    public MeasuredLinks(double slowest, double downlink, double uplink, double roundTrip) {
        this(slowest, downlink, uplink, roundTrip, slowest > 0, uplink > 0);
    }

    public MeasuredLinks(
            double slowest,
            double downlink,
            double uplink,
            double roundTrip,
            boolean isSlowestFull,
            boolean isUplinkFull) {
        this(slowest, downlink, uplink, roundTrip, isSlowestFull, isUplinkFull, Capacity.UNKNOWN);
    }

    public MeasuredLinks with(Capacity capacity) {
        return new MeasuredLinks(slowest, downlink, uplink, roundTrip, isSlowestFull, isUplinkFull, capacity);
    }

    /** Whether this machine's uplink would hold up the others. */
    public boolean hasSlowUplink() {
        return isUplinkFull && isSlow(uplink, downlink);
    }

    public static boolean isSlow(double uplink, double downlink) {
        return SLOWER * uplink < downlink;
    }
}
