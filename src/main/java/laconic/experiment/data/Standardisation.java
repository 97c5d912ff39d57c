package laconic.experiment.data;

import java.util.Arrays;
import laconic.math.Vectors;
import laconic.objective.DenseRows;
import laconic.objective.Samples;

/**
 * Scales every feature to mean 0 and variance 1 over the training samples: (value − mean) / deviation. A feature that is the same
 * everywhere becomes 0.
 *
 * @param mean of each feature
 * @param deviation the root of each feature's mean squared distance from its mean
 */
public record Standardisation(double[] mean, double[] deviation) {

    private static final double CONDITION_MOST = 10_000;

    /** @throws DataException if the samples are sparse, and would not stay so */
    public static Standardisation of(Samples training) {
        double[][] rows = rows(training);
        double[] mean = new double[rows[0].length];
        for (double[] row : rows) {
            Vectors.add(row, mean);
        }
        Vectors.divide(mean, rows.length);
        double[] deviation = new double[mean.length];
        for (double[] row : rows) {
            for (int i = 0; i < mean.length; i++) {
                deviation[i] += (row[i] - mean[i]) * (row[i] - mean[i]);
            }
        }
        Arrays.setAll(deviation, i -> {
            double root = Math.sqrt(deviation[i] / rows.length);
            // The mean of equal numbers may be beside them, by the rounding of their sum.
            return root <= rows.length * Math.ulp(mean[i]) ? 0 : root;
        });
        return new Standardisation(mean, deviation);
    }

    private static double[][] rows(Samples samples) {
        if (samples.rows() instanceof DenseRows dense) {
            return dense.values();
        }
        throw new DataException("these samples are sparse, and would be full of numbers if their features had mean 0");
    }

    /** Training or test samples by the training samples' means and deviations. */
    public Samples apply(Samples samples) {
        double[][] rows = Arrays.stream(rows(samples))
                .map(row -> {
                    double[] standard = new double[row.length];
                    Arrays.setAll(standard, i -> deviation[i] == 0 ? 0 : (row[i] - mean[i]) / deviation[i]);
                    return standard;
                })
                .toArray(double[][]::new);
        return new Samples(new DenseRows(rows), samples.labels());
    }

    /**
     * Whether training would be slow without it: beside a bias the largest curvature of the loss is {@value #CONDITION_MOST} times the
     * smallest, and gradient descent takes about as many rounds. Features that are mostly zero do not count, and sparse samples stay as
     * they are.
     */
    public static boolean helps(Samples samples) {
        if (!(samples.rows() instanceof DenseRows dense)) {
            return false;
        }
        Standardisation features = of(samples);
        // Of the squared features and the bias's 1 these are bounds: along feature i, and along it with its mean taken
        // off.
        double largest = 1;
        double smallest = 1;
        for (int i = 0; i < dense.dimension(); i++) {
            int feature = i;
            long filled = Arrays.stream(dense.values())
                    .filter(row -> row[feature] != 0)
                    .count();
            if (2 * filled > dense.rows()) {
                double mean = features.mean[i] * features.mean[i];
                double variance = features.deviation[i] * features.deviation[i];
                largest = Math.max(largest, mean + variance);
                smallest = variance == 0 ? smallest : Math.min(smallest, variance / (1 + mean));
            }
        }
        return largest >= CONDITION_MOST * smallest;
    }
}
