package laconic.objective;

import java.util.List;
import laconic.math.Vectors;

/**
 * The objective of a fully connected ReLU network: its regularised mean cross-entropy on one node's samples. Hidden layers have max(0, ·),
 * with slope 0 at 0. The penalty λ/2 ‖x‖² is over all parameters, biases included.
 *
 * <p>Not convex and not smooth with a hidden layer, so {@link #smoothness} is infinite; without one use {@link
 * SoftmaxRegression}. The gradient is by back-propagation (Rumelhart, Hinton, Williams 1986), summed over the samples in the
 * order given, in blocks. Losses are summed with Kahan's compensation. Holds scratch buffers of 2 d numbers.
 */
public sealed class Network implements Objective permits SoftmaxRegression {
    final NetworkShape shape;
    final Rows rows;
    final double l2;
    private final int[] labels;

    private final ForwardPass forward;
    private final double[][][] slopes;

    /** [layer][sample][output]: the slope of the sample's loss with respect to the layer's outputs before max(0, ·). */
    private final double[][][] deltas;

    /**
     * @param samples at least one, without a constant column (layers have biases); labels are classes 0 … k − 1
     * @param shape with as many inputs as the samples have features
     * @param l2 λ ≥ 0
     */
    public Network(Samples samples, NetworkShape shape, double l2) {
        this(shape, samples.rows(), classes(samples, shape), l2);
        Regulariser.validate(samples, l2);
    }

    /** The same function with buffers of its own. */
    Network(Network origin) {
        this(origin.shape, origin.rows, origin.labels, origin.l2);
    }

    private Network(NetworkShape shape, Rows rows, int[] labels, double l2) {
        this.shape = shape;
        this.rows = rows;
        this.labels = labels;
        this.l2 = l2;
        this.forward = new ForwardPass(shape);
        this.slopes = shape.matrices();
        this.deltas = ForwardPass.outputs(shape);
    }

    /** The labels as whole numbers, checked. */
    static int[] classes(Samples samples, NetworkShape shape) {
        if (samples.rows().dimension() != shape.inputs()) {
            throw new IllegalArgumentException(samples.rows().dimension() + " features for widths = " + shape.widths());
        }
        int[] classes = new int[samples.size()];
        for (int j = 0; j < classes.length; j++) {
            classes[j] = (int) samples.labels()[j];
            if (classes[j] != samples.labels()[j] || classes[j] < 0 || classes[j] >= shape.classes()) {
                throw new IllegalArgumentException("label " + samples.labels()[j] + " of sample " + j
                        + ": a class from 0 to " + (shape.classes() - 1) + " is needed");
            }
        }
        return classes;
    }

    @Override
    public int dimension() {
        return shape.dimension();
    }

    @Override
    public int rows() {
        return labels.length;
    }

    @Override
    public List<Layer> layers() {
        return shape.layers();
    }

    @Override
    public double value(double[] x) {
        return mean(x, false);
    }

    @Override
    public void gradient(double[] x, double[] into) {
        valueAndGradient(x, into);
    }

    @Override
    public double valueAndGradient(double[] x, double[] into) {
        clearSlopes();
        double value = mean(x, true);
        finish(labels.length, x, into);
        return value;
    }

    @Override
    public void gradient(double[] x, int[] batch, double[] into) {
        if (batch.length == 0) {
            throw new IllegalArgumentException("a mini-batch needs at least one sample");
        }
        clearSlopes();
        forward.load(x);
        for (int[] block : ForwardPass.blocks(batch)) {
            losses(block);
            backward(block);
        }
        finish(batch.length, x, into);
    }

    @Override
    public Network fresh() {
        return new Network(this);
    }

    /** The class probabilities of all samples at x. */
    double[][] probabilities(double[] x) {
        forward.load(x);
        double[][] probabilities = new double[labels.length][];
        for (int[] block : ForwardPass.blocks(labels.length)) {
            losses(block);
            for (int k = 0; k < block.length; k++) {
                probabilities[block[k]] = deltas[deltas.length - 1][k].clone();
            }
        }
        return probabilities;
    }

    private double mean(double[] x, boolean withSlopes) {
        forward.load(x);
        double sum = 0;
        double lost = 0;
        for (int[] block : ForwardPass.blocks(labels.length)) {
            for (double loss : losses(block)) {
                double term = loss - lost;
                double next = sum + term;
                lost = (next - sum) - term;
                sum = next;
            }
            if (withSlopes) {
                backward(block);
            }
        }
        return sum / labels.length + l2 * Regulariser.RIDGE.value(x);
    }

    /** The losses of a block of samples; leaves the class probabilities in the last of the deltas. */
    private double[] losses(int[] block) {
        double[][] logits = forward.logits(rows, block);
        double[] losses = new double[block.length];
        for (int k = 0; k < block.length; k++) {
            losses[k] = Softmax.crossEntropy(logits[k], labels[block[k]], deltas[deltas.length - 1][k]);
        }
        return losses;
    }

    /** Adds the gradients of the block of samples for which {@link #losses} was just called. */
    private void backward(int[] block) {
        int last = deltas.length - 1;
        for (int k = 0; k < block.length; k++) {
            deltas[last][k][labels[block[k]]] -= 1;
        }
        for (int l = last; l > 0; l--) {
            double[][] below = forward.below(l, block);
            for (int k = 0; k < block.length; k++) {
                for (int j = 0; j < below[k].length; j++) {
                    deltas[l - 1][k][j] = below[k][j] > 0 ? Vectors.dot(forward.weights[l][j], deltas[l][k]) : 0;
                }
            }
            Vectors.addTransposedProduct(below, deltas[l], slopes[l]);
        }
        rows.addTransposedProduct(block, deltas[0], slopes[0]);
        for (int l = 0; l <= last; l++) {
            double[] bias = slopes[l][slopes[l].length - 1];
            for (int k = 0; k < block.length; k++) {
                Vectors.add(deltas[l][k], bias);
            }
        }
    }

    private void clearSlopes() {
        for (double[][] matrix : slopes) {
            for (double[] row : matrix) {
                Vectors.zero(row);
            }
        }
    }

    /** Turns a sum of {@code count} sample gradients into the mean and adds the regulariser's gradient. */
    private void finish(int count, double[] x, double[] into) {
        NetworkShape.pack(slopes, into);
        Vectors.divide(into, count);
        Regulariser.RIDGE.addGradient(l2, x, into);
    }
}
