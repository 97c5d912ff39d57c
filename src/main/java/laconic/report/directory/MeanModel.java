package laconic.report.directory;

import java.util.Locale;
import java.util.OptionalDouble;
import laconic.node.Column;
import laconic.node.Row;
import laconic.objective.Problem;

/**
 * The mean of the peers' models, of which a run without a server has its loss and gap, though no peer has this model.
 *
 * @param distance of the peers' own models from it, the root of the mean square
 * @param gapOfPeers the most that the gaps of their own models can be on average; empty where it is not known
 */
public record MeanModel(double distance, OptionalDouble gapOfPeers) {

    /** The field of {@code summary.json} that has {@link #gapOfPeers}. */
    public static final String FIELD = "peers_gap_max";

    /** What peers may be apart, as a share of how far they have come, both squared. */
    private static final double APART_MOST = 0.1;

    /** That of a run's last row; null where there is a server. */
    public static MeanModel of(Row end, Problem problem) {
        double squared = end.get(Column.CONSENSUS_DISTANCE);
        if (!Double.isFinite(squared)) {
            return null;
        }
        // f(x_i) <= f(x) + f'(x) (x_i - x) + L/2 |x_i - x|^2, of which the middle terms add up to 0 where x is the
        // mean.
        double smoothness = Double.isFinite(end.gap()) ? problem.constants().smoothness() : Double.NaN;
        boolean known = smoothness > 0 && Double.isFinite(smoothness);
        return new MeanModel(
                Math.sqrt(squared),
                known ? OptionalDouble.of(end.gap() + smoothness * squared / 2) : OptionalDouble.empty());
    }

    /** What must be said beside a loss and a gap that are this model's. */
    public String sentence() {
        return "this is the mean of the peers' models; their own are " + NumberText.number(distance, 2)
                + " away from it"
                + (gapOfPeers.isEmpty()
                        ? ""
                        : ", with a gap of at most " + NumberText.number(gapOfPeers.getAsDouble(), 2) + " on average");
    }

    /**
     * That the peers have come less far than they are apart; null where they agree.
     *
     * @param moved how far this model is from the start, squared
     */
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
