package laconic.objective;

/**
 * Multi-class test accuracy: the share of samples whose largest logit is their class's. The first of equal logits counts.
 *
 * @param shape of the network that the model vector belongs to; without hidden layer for softmax regression
 * @param samples at least one; labels are classes 0 … k − 1
 */
public record ClassAccuracy(NetworkShape shape, Samples samples) implements Accuracy {

    public ClassAccuracy {
        Network.classes(samples, shape);
    }

    @Override
    public double of(double[] x) {
        ForwardPass forward = new ForwardPass(shape);
        forward.load(x);
        int right = 0;
        for (int[] block : ForwardPass.blocks(samples.size())) {
            double[][] logits = forward.logits(samples.rows(), block);
            for (int k = 0; k < block.length; k++) {
                if (Softmax.argmax(logits[k]) == samples.labels()[block[k]]) {
                    right++;
                }
            }
        }
        return (double) right / samples.size();
    }
}
