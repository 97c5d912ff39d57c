package laconic.node.gossip;

import java.util.List;
import java.util.function.Consumer;
import laconic.math.Vectors;

/**
 * How far the peers' models are apart.
 *
 * @param distance their mean squared distance from their mean
 * @param moved the mean's squared length. A script's model starts at zero
 */
public record Spread(double distance, double moved) {

    public static final Spread NONE = new Spread(0, 0);

    /**
     * @param models each adds its model to an array
     * @param mean has zeros, and gets the models' mean
     */
    static Spread of(List<Consumer<double[]>> models, double[] mean) {
        models.forEach(each -> each.accept(mean));
        Vectors.divide(mean, models.size());
        double[] model = new double[mean.length];
        double distance = 0;
        for (Consumer<double[]> each : models) {
            Vectors.zero(model);
            each.accept(model);
            distance += Vectors.squaredDistance(model, mean);
        }
        return new Spread(distance / models.size(), Vectors.squaredNorm(mean));
    }

    /** The peers' distance from their mean, as a share of the distance that the mean has moved; NaN at the start. */
    public double share() {
        return Math.sqrt(distance / moved);
    }
}
