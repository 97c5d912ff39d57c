package laconic.experiment.trial;

import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.method.Oracle;
import laconic.node.Gradients;
import laconic.node.WatchedGradients;

/** Multiplies a node's gradients by its weight in the objective. The weights average 1 over the nodes. */
final class WeightedGradients extends WatchedGradients {

    private final double weight;

    WeightedGradients(double weight, Gradients source) {
        super(source);
        this.weight = weight;
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        boolean available = source.gradient(x, into);
        if (available) {
            Vectors.scale(weight, into);
        }
        return available;
    }

    @Override
    public Oracle.Gradient gradient(Ranges x) {
        Oracle.Gradient own = source.gradient(x);
        return own == null
                ? null
                : (from, into) -> {
                    own.read(from, into);
                    Vectors.scale(weight, into);
                };
    }
}
