package laconic.research.advise;

import java.util.OptionalDouble;
import laconic.compress.Payoff;
import laconic.experiment.NetworkConfig;
import laconic.node.Row;

/**
 * Predicts the rounds, bits and time that a configuration needs to reach a target loss on a network link. A round takes two latencies, its
 * work, one downlink and one uplink. A tick takes one latency, its work, and one message for each neighbour of the busiest peer. Lost
 * packets add their mean delay. Bits are extrapolated from the probe.
 *
 * @param rounds rounds to the target; empty if it is out of reach
 */
public record Forecast(OptionalDouble rounds, Row row, double scale, double fixedSeconds, double linkBits, Link link) {

    /** The header of each message, as the simulator counts it. */
    private static final double HEADER_BITS = 8 * 28;

    /** @param loss the target */
    public static Forecast of(Probe probe, Costs costs, Link link, double loss) {
        return of(probe, costs, link, loss, probe.rounds(loss));
    }

    /** The pessimistic forecast, in which the probe's convergence rate keeps falling. */
    public static Forecast atMost(Probe probe, Costs costs, Link link, double loss) {
        OptionalDouble least = probe.rounds(loss);
        OptionalDouble most =
                least.isEmpty() ? least : OptionalDouble.of(probe.roundsAtMost(loss, least.getAsDouble()));
        return of(probe, costs, link, loss, most);
    }

    private static Forecast of(Probe probe, Costs costs, Link link, double loss, OptionalDouble rounds) {
        Row row = probe.rows().stream()
                .filter(each -> each.loss() <= loss)
                .findFirst()
                .orElse(probe.last());
        double r = rounds.orElse(Double.NaN);
        double scale = row.round() == 0 ? 1 : r / row.round();
        NetworkConfig network = probe.trial().experiment().network();
        boolean straggles =
                Math.round(network.stragglerFraction() * probe.trial().n()) > 0;
        double work = costs.work() * (straggles ? network.stragglerSlowdown() : 1);
        double last = Math.max(1, probe.last().round());
        if (probe.trial().experiment().gossips()) {
            double senders = (double) probe.trial().n() * last;
            double bits = probe.last().gossipBits() / senders + Probe.degree(probe.trial()) * HEADER_BITS;
            double evaluationSeconds =
                    link.latencySeconds() * 2 / probe.trial().experiment().evaluateEvery();
            double perTick =
                    link.latencySeconds() + link.lostSeconds(Probe.degree(probe.trial()), 1) + work + evaluationSeconds;
            return new Forecast(rounds, row, scale, r * perTick, r * bits, link);
        }
        double up = probe.last().upBits() / (double) Math.max(1, probe.answered()) + HEADER_BITS;
        double down = probe.last().downBits() / (double) Math.max(1, probe.sampled()) + HEADER_BITS;
        double exchanges = r + probe.openings();
        double lost = link.lostSeconds(Math.max(1, probe.sampled() / (last + probe.openings())), 2);
        double fixed = exchanges * (2 * link.latencySeconds() + lost + work);
        return new Forecast(rounds, row, scale, fixed, exchanges * (up + link.downInUp() * down), link);
    }

    /**
     * Converts this uncompressed forecast to a ring all-reduce of n workers in float32: 2 (n − 1) consecutive messages of d / n numbers,
     * sent and received at the same time.
     *
     * @param own each worker's unshared link
     */
    public Forecast inRing(int n, int d, double gradientSeconds, Link own) {
        double r = rounds.orElse(Double.NaN);
        double bits = 2.0 * (n - 1) / n * Float.SIZE * d;
        double fixed = r * (gradientSeconds + 2 * (n - 1) * (own.latencySeconds() + own.lostSeconds(1, 1)));
        return new Forecast(rounds, row, scale, fixed, r * bits * Math.max(1, own.downInUp()), own);
    }

    public double upBits() {
        return scale * row.upBits();
    }

    public double downBits() {
        return scale * row.downBits();
    }

    public double gossipBits() {
        return scale * row.gossipBits();
    }

    /** Payload bits of all nodes to the target. */
    public double totalBits() {
        return upBits() + downBits() + gossipBits();
    }

    /** Seconds to the target; infinite if it is out of reach. */
    public double seconds() {
        return rounds.isEmpty() ? Double.POSITIVE_INFINITY : fixedSeconds + linkBits / link.up();
    }

    public double roundSeconds() {
        return seconds() / rounds.orElse(Double.NaN);
    }

    /** Compares with a baseline: bits over one worker's link (downlinks scaled to uplink time), and extra time that no bandwidth saves. */
    public Payoff against(Forecast dense) {
        return new Payoff(dense.linkBits, linkBits, fixedSeconds - dense.fixedSeconds);
    }
}
