package laconic.experiment.trial;

import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Randomness;
import laconic.node.Gradients;
import laconic.objective.Objective;

/**
 * Computes one node's gradients on its share of the data, in full or on a random mini-batch. A mini-batch has b rows, drawn uniformly with
 * replacement: row ⌊u_j m⌋ for the j-th uniform at (BATCH, node, round). The round's h-th mini-batch starts at j = h·b.
 */
public final class LocalData implements Gradients {

    private static final int NONE = -1;

    private final Objective objective;
    private final Randomness randomness;
    private final int node;
    private final int[] batch;
    private Draw draw;
    private int taken = NONE;
    private final double[] uniforms;

    /** @param batch the samples in a mini-batch; 0 for all */
    public LocalData(Objective objective, int batch, Randomness randomness, int node) {
        this.objective = objective;
        this.randomness = randomness;
        this.node = node;
        this.batch = new int[batch];
        uniforms = new double[batch];
    }

    int dimension() {
        return objective.dimension();
    }

    @Override
    public void begin(long round) {
        draw = randomness.draw(Purpose.BATCH, node, round);
        taken = NONE;
        batch(0);
    }

    @Override
    public void batch(int h) {
        if (batch.length > 0 && h != taken) {
            taken = h;
            draw.uniforms(h * batch.length, batch.length, uniforms);
            for (int j = 0; j < batch.length; j++) {
                batch[j] = (int) (uniforms[j] * objective.rows());
            }
        }
    }

    @Override
    public boolean gradient(double[] x, double[] into) {
        if (batch.length == 0) {
            objective.gradient(x, into);
        } else {
            objective.gradient(x, batch, into);
        }
        return true;
    }
}
