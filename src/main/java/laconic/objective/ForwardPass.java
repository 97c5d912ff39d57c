package laconic.objective;

import java.util.Arrays;
import java.util.stream.IntStream;
import laconic.math.Vectors;

/** Computes a neural network's forward pass on a block of samples, and holds every layer's outputs in reused buffers. */
final class ForwardPass {

    /** The most samples of a block. Their outputs fit in the L2 cache. */
    private static final int BLOCK = 64;

    /** [layer][input, the bias last][output]. */
    final double[][][] weights;

    /** [layer][sample][output]: after max(0, ·) in hidden layers, the logits in the last. */
    final double[][][] outputs;

    ForwardPass(NetworkShape shape) {
        weights = shape.matrices();
        outputs = outputs(shape);
    }

    /** One array for each output of a block of samples: [layer][sample][output]. */
    static double[][][] outputs(NetworkShape shape) {
        double[][][] outputs = new double[shape.depth()][][];
        Arrays.setAll(outputs, l -> new double[BLOCK][shape.widths().get(l + 1)]);
        return outputs;
    }

    /** Splits these samples, in their order, into blocks. */
    static int[][] blocks(int[] samples) {
        int[][] blocks = new int[(samples.length + BLOCK - 1) / BLOCK][];
        Arrays.setAll(blocks, b -> Arrays.copyOfRange(samples, b * BLOCK, Math.min(samples.length, (b + 1) * BLOCK)));
        return blocks;
    }

    /** Splits the samples 0 … count − 1 into blocks. */
    static int[][] blocks(int count) {
        return blocks(IntStream.range(0, count).toArray());
    }

    /** Loads the parameters x, which are used until the next call. */
    void load(double[] x) {
        NetworkShape.unpack(x, weights);
    }

    /** The logits of a block of samples, arrays that the next call overwrites. */
    double[][] logits(Rows rows, int[] block) {
        int last = outputs.length - 1;
        for (int l = 0; l <= last; l++) {
            double[][] matrix = weights[l];
            double[][] out = outputs[l];
            for (int k = 0; k < block.length; k++) {
                Vectors.copy(matrix[matrix.length - 1], out[k]);
            }
            if (l == 0) {
                rows.addProduct(block, matrix, out);
            } else {
                Vectors.addProduct(below(l, block), matrix, out);
            }
            for (int k = 0; l < last && k < block.length; k++) {
                for (int o = 0; o < out[k].length; o++) {
                    out[k][o] = Math.max(0, out[k][o]);
                }
            }
        }
        return outputs[last];
    }

    /** The inputs of layer l, counted from 1, for the last block of samples. */
    double[][] below(int l, int[] block) {
        return Arrays.copyOf(outputs[l - 1], block.length);
    }
}
