package laconic.report.page;

import java.util.Arrays;
import java.util.Set;
import laconic.node.Column;

/**
 * The mean of a metric over several seeds, with its 95 % confidence interval by Student's t. Figures, tables and sweeps all use it.
 *
 * <p>Metrics that fall by powers of ten ({@link #isGeometric}) use the geometric mean and the interval of the logarithms. So no interval
 * goes below zero, and one seed that lags does not decide alone. All else has the arithmetic mean.
 *
 * @param low the interval's lower end; for a single number, both {@code low} and {@code high} are NaN
 */
public record SeedMean(double value, double low, double high) {

    /** Student's t for a two-sided confidence of 95 % with 1, 2, … degrees of freedom. */
    private static final double[] T95 = {
        12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.160, 2.145, 2.131, 2.120,
        2.110, 2.101, 2.093, 2.086, 2.080, 2.074, 2.069, 2.064, 2.060, 2.056, 2.052, 2.048, 2.045, 2.042
    };

    private static final double T95_MANY = 1.96;

    private static final Set<String> GEOMETRIC =
            Set.of(Column.GAP.key(), Column.GRAD_NORM_SQ.key(), Column.CONSENSUS_DISTANCE.key());

    /** Whether a column of {@code rounds.csv} has the geometric mean: gaps, squared gradients and distances. */
    public static boolean isGeometric(String column) {
        return GEOMETRIC.contains(column);
    }

    public static SeedMean of(String column, double... values) {
        return isGeometric(column) ? geometric(values) : arithmetic(values);
    }

    static SeedMean arithmetic(double... values) {
        double mean = Arrays.stream(values).average().orElse(Double.NaN);
        double squares = Arrays.stream(values)
                .map(value -> (value - mean) * (value - mean))
                .sum();
        int freedom = values.length - 1;
        double t = freedom > T95.length ? T95_MANY : freedom < 1 ? Double.NaN : T95[freedom - 1];
        double half = t * Math.sqrt(squares / freedom / values.length);
        return new SeedMean(mean, mean - half, mean + half);
    }

    /** A value that rounding has put below zero counts as zero, and makes the mean zero. */
    private static SeedMean geometric(double... values) {
        SeedMean mean = arithmetic(Arrays.stream(values)
                .map(value -> Math.log10(Math.max(0, value)))
                .toArray());
        return new SeedMean(Math.pow(10, mean.value), Math.pow(10, mean.low), Math.pow(10, mean.high));
    }
}
