package laconic.method;

import java.util.List;
import laconic.math.Vectors;
import laconic.objective.Layer;

/**
 * Computes the Muon optimiser's step direction by orthogonalising each layer's gradient. The direction is the point of a unit ball best
 * aligned with the gradient. For a matrix in the spectral norm that is UVᵀ of its singular vectors, which five steps of Newton and Schulz
 * come near to (singular values between 0.7 and 1.2), times √max(1, rows/cols); for a vector it is the gradient over the root of its mean
 * square.
 */
record Orthogonaliser(List<Layer> layers) {
    private static final int ITERATIONS = 5;
    private static final double A = 3.4445;
    private static final double B = -4.7750;
    private static final double C = 2.0315;

    /** Writes the direction of g to {@code into}; both of shape (d). */
    void of(double[] g, double[] into) {
        for (Layer layer : layers) {
            if (layer.rows() == 1) {
                vector(g, layer, into);
            } else {
                matrix(g, layer, into);
            }
        }
    }

    private static void vector(double[] g, Layer layer, double[] into) {
        double sum = 0;
        for (int j = layer.offset(); j < layer.offset() + layer.size(); j++) {
            sum += g[j] * g[j];
        }
        double scale = Math.sqrt(sum / layer.size()) + 1e-8;
        for (int j = layer.offset(); j < layer.offset() + layer.size(); j++) {
            into[j] = g[j] / scale;
        }
    }

    private static void matrix(double[] g, Layer layer, double[] into) {
        boolean tall = layer.rows() > layer.cols();
        double[][] x = new double[Math.min(layer.rows(), layer.cols())][Math.max(layer.rows(), layer.cols())];
        double sum = 0;
        for (int r = 0; r < layer.rows(); r++) {
            for (int c = 0; c < layer.cols(); c++) {
                double entry = g[layer.offset() + r * layer.cols() + c];
                x[tall ? c : r][tall ? r : c] = entry;
                sum += entry * entry;
            }
        }
        for (double[] row : x) {
            Vectors.divide(row, Math.sqrt(sum) + 1e-7);
        }
        for (int k = 0; k < ITERATIONS; k++) {
            x = iterated(x);
        }
        double factor = Math.sqrt(Math.max(1, (double) layer.rows() / layer.cols()));
        for (int r = 0; r < layer.rows(); r++) {
            for (int c = 0; c < layer.cols(); c++) {
                into[layer.offset() + r * layer.cols() + c] = factor * x[tall ? c : r][tall ? r : c];
            }
        }
    }

    /** One Newton–Schulz iteration: aX + (bS + cS²)X with S = XXᵀ. */
    private static double[][] iterated(double[][] x) {
        double[][] square = gram(x);
        double[][] fourth = gram(square);
        double[][] next = new double[x.length][x[0].length];
        for (int i = 0; i < x.length; i++) {
            Vectors.axpy(A, x[i], next[i]);
            for (int j = 0; j < x.length; j++) {
                fourth[i][j] = B * square[i][j] + C * fourth[i][j];
            }
        }
        Vectors.addProduct(fourth, x, next);
        return next;
    }

    /** The Gram matrix XXᵀ, which is X² for a symmetric X. */
    private static double[][] gram(double[][] x) {
        double[][] gram = new double[x.length][x.length];
        for (int i = 0; i < x.length; i++) {
            for (int j = 0; j <= i; j++) {
                gram[i][j] = Vectors.dot(x[i], x[j]);
                gram[j][i] = gram[i][j];
            }
        }
        return gram;
    }
}
