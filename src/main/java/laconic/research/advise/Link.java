package laconic.research.advise;

import java.util.Map;
import java.util.TreeMap;
import laconic.experiment.Experiment;
import laconic.experiment.NetworkConfig;

/**
 * The bandwidth, latency and packet loss of each worker's or peer's network link.
 *
 * @param up outgoing bits per second, &gt; 0; infinite for no limit, as in {@code down}
 * @param down incoming bits per second
 * @param latencySeconds one way, &ge; 0
 * @param loss the probability that a message loses a packet
 */
public record Link(double up, double down, double latencySeconds, double loss) {

    /** More losses of one message than this are ignored. */
    private static final int LOSSES_MAX = 30;

    /** TCP's longest retransmission time-out. */
    private static final double WAIT_MAX_SECONDS = 60;

    public static Link of(NetworkConfig network) {
        return new Link(network.up(), network.down(), network.latencyNanos() / 1e9, network.loss());
    }

    /** Each worker's or peer's effective link when all participants of a round share the server's link. */
    public static Link of(Experiment file) {
        double asked = Math.max(1, file.workers() * file.participation().fraction());
        return of(file.gossips() ? file.network() : file.network().shared(asked));
    }

    /**
     * The mean delay that lost packets add to the slowest of several paths. A packet is resent after a round trip, with exponential
     * back-off.
     *
     * @param messages consecutive messages on each path
     */
    double lostSeconds(double paths, int messages) {
        Map<Double, Double> delays = Map.of(0.0, 1.0);
        for (int message = 0; message < messages; message++) {
            Map<Double, Double> longer = new TreeMap<>();
            delays.forEach((before, probability) -> {
                double delay = before;
                for (int losses = 0; losses <= LOSSES_MAX; losses++) {
                    longer.merge(delay, probability * Math.pow(loss, losses) * (1 - loss), Double::sum);
                    delay += Math.min(WAIT_MAX_SECONDS, Math.scalb(2 * latencySeconds, losses));
                }
            });
            delays = longer;
        }
        double mean = 0;
        double below = 0;
        for (Map.Entry<Double, Double> each : delays.entrySet()) {
            mean += each.getKey() * (Math.pow(below + each.getValue(), paths) - Math.pow(below, paths));
            below += each.getValue();
        }
        return mean;
    }

    /** How many bits of an uplink take as long as one of a downlink. */
    double downInUp() {
        if (down == Double.POSITIVE_INFINITY) {
            return up == down ? 1 : 0;
        }
        return up == Double.POSITIVE_INFINITY ? 1 : up / down;
    }
}
