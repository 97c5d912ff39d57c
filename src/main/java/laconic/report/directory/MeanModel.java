package laconic.report.directory;

import java.util.Locale;
import java.util.OptionalDouble;
import laconic.node.Column;
import laconic.node.Row;
import laconic.objective.Problem;

/**
 * Describes how far the peers of a gossip run are from their mean model, on which loss and gap are measured.
 *
 * @param distance the root mean square distance of the peers' models from the mean
 * @param gapOfPeers an upper bound on the mean gap of the peers' own models; empty if unknown
 */
public record MeanModel(double distance, OptionalDouble gapOfPeers) {

    /** The field of {@code summary.json} that has {@link #gapOfPeers}. */
    public static final String FIELD = "peers_gap_max";

    /** The largest squared distance that counts as agreement, as a fraction of the mean's squared distance from the start. */
    private static final double APART_MOST = 0.1;

    /** From a run's last row; null if the run has a server. */
    public static MeanModel of(Row end, Problem problem) {
        double squared = end.get(Column.CONSENSUS_DISTANCE);
        if (!Double.isFinite(squared)) {
            return null;
        }
        // f(x_i) <= f(x) + f'(x) (x_i - x) + L/2 |x_i - x|^2. The middle terms sum to 0, because x is the mean.
        double smoothness = Double.isFinite(end.gap()) ? problem.constants().smoothness() : Double.NaN;
        boolean known = smoothness > 0 && Double.isFinite(smoothness);
        return new MeanModel(
                Math.sqrt(squared),
                known ? OptionalDouble.of(end.gap() + smoothness * squared / 2) : OptionalDouble.empty());
    }

    /** The caveat to print beside the mean model's loss and gap. */
    public String sentence() {
        return "this is the mean of the peers' models; their own are " + NumberText.number(distance, 2)
                + " away from it"
                + (gapOfPeers.isEmpty()
                        ? ""
                        : ", with a gap of at most " + NumberText.number(gapOfPeers.getAsDouble(), 2) + " on average");
    }

    /** A warning if the peers disagree; else null. {@code moved} is the mean's squared distance from the start. */
    public Warning warning(double moved) {
        return distance * distance <= APART_MOST * moved
                ? null
                : new Warning(String.format(
                        Locale.ROOT,
                        "The peers do not agree: the mean of their models has moved by %.3g, and they are %.3g away from "
                                + "it. Loss and gap are those of the mean, which no peer holds. A larger consensus step, more "
                                + "edges or more rounds help.",
                        Math.sqrt(moved),
                        distance));
    }
}
