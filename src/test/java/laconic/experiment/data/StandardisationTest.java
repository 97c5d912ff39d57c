package laconic.experiment.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import laconic.objective.DenseRows;
import laconic.objective.Samples;
import laconic.objective.SparseRows;
import org.junit.jupiter.api.Test;

/** Tests the scaling of features to zero mean and unit variance. */
class StandardisationTest {

    private static Samples samples(double[]... rows) {
        return new Samples(new DenseRows(rows), new double[rows.length]);
    }

    /** Means 2, 5 and 400, deviations 1, 0 and 300 over the training samples. */
    @Test
    void givesTrainingSamplesMeanZeroAndVarianceOne() {
        Samples training = samples(new double[] {1, 5, 100}, new double[] {3, 5, 700});
        Standardisation standard = Standardisation.of(training);

        assertThat(((DenseRows) standard.apply(training).rows()).values())
                .isDeepEqualTo(new double[][] {{-1, 0, -1}, {1, 0, 1}});
        assertThat(((DenseRows) standard.apply(samples(new double[] {2.5, 9, 1000}))
                                .rows())
                        .values())
                .isDeepEqualTo(new double[][] {{0.5, 0, 2}});
    }

    /** The sum of fifty times 14.62 is not fifty times 14.62. */
    @Test
    void aConstantIsNotScaledByItsRounding() {
        double[][] rows = new double[50][];
        Arrays.setAll(rows, i -> new double[] {14.62, i});
        Standardisation standard = Standardisation.of(samples(rows));

        assertThat(standard.mean()[0]).isNotEqualTo(14.62);
        assertThat(((DenseRows) standard.apply(samples(new double[] {14.63, 24.5}))
                                .rows())
                        .values())
                .isDeepEqualTo(new double[][] {{0, 0}});
    }

    @Test
    void helpsWhereFeaturesDifferMuch() {
        assertThat(Standardisation.helps(samples(new double[] {1, 100}, new double[] {1, 100})))
                .isTrue();
        assertThat(Standardisation.helps(samples(new double[] {1, 99}, new double[] {1, 99})))
                .isFalse();
        assertThat(Standardisation.helps(samples(new double[] {1, 0}, new double[] {1, 0}, new double[] {1, 5000})))
                .as("a feature that is mostly zero")
                .isFalse();
        assertThat(Standardisation.helps(samples(new double[] {200}, new double[] {300})))
                .as("one that is far larger than the 1 of a bias")
                .isTrue();
        assertThat(Standardisation.helps(samples(new double[] {50}, new double[] {52})))
                .as("one that varies little beside its mean")
                .isTrue();
        assertThat(Standardisation.helps(samples(new double[] {5}, new double[] {7})))
                .isFalse();
    }

    @Test
    void leavesSparseSamplesAlone() {
        Samples sparse = new Samples(new SparseRows(1, new int[] {0, 0}, new int[0], new double[0]), new double[1]);
        assertThat(Standardisation.helps(sparse)).isFalse();
        assertThatThrownBy(() -> Standardisation.of(sparse))
                .hasMessage("these samples are sparse, and would be full of numbers if their features had mean 0");
    }
}
