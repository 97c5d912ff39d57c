package laconic.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.LongStream;
import laconic.math.Vectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares steps, momentum and schedules with PyTorch 2's SGD, Adam, CosineAnnealingLR and MultiStepLR. */
class OptimiserTest {

    private static void assertSteps(StepSize actual, double... expected) {
        double[] steps =
                LongStream.range(0, expected.length).mapToDouble(actual::at).toArray();
        assertThat(steps).containsExactly(expected, within(1e-16));
    }

    @ParameterizedTest
    @CsvSource({"false, 0.334, -2.377", "true, -0.0494, -2.4643"})
    void goesAsSgdWithMomentum(boolean nesterov, double first, double second) {
        Optimiser optimiser = new Optimiser.Sgd(StepSize.constant(0.1), 0.9, nesterov);
        double[] x = {1, -2};
        double[] m = new double[2];
        double[] direction = new double[2];
        for (double[] g : new double[][] {{1, 2}, {0.5, -1}, {3, 0.25}}) {
            optimiser.direction(0, new double[][] {m}, g, direction);
            Vectors.axpy(-optimiser.gamma().at(0), direction, x);
        }
        assertThat(x).containsExactly(new double[] {first, second}, within(1e-15));
    }

    @Test
    void goesAsAdam() {
        Optimiser optimiser = new Optimiser.Adam(StepSize.constant(0.1), 0.9, 0.999);
        double[] x = {1, -2};
        double[][] memories = new double[optimiser.memories()][2];
        double[] direction = new double[2];
        double[][] gradients = {{1, 2}, {0.5, -1}, {3, 0.25}};
        for (int t = 0; t < gradients.length; t++) {
            optimiser.direction(t, memories, gradients[t], direction);
            Vectors.axpy(-optimiser.gamma().at(t), direction, x);
        }
        assertThat(x).containsExactly(new double[] {0.7217721456739146, -2.1541981688956398}, within(1e-12));
    }

    @Test
    void fallsAlongACosine() {
        double[] expected = {
            0.1,
            0.0965745789630079,
            0.08681980515339463,
            0.07222075445642905,
            0.055,
            0.03777924554357096,
            0.023180194846605363,
            0.013425421036992097,
            0.01
        };
        assertSteps(StepSize.cosine(0.1, 0.01, 0, 8), expected);
        assertThat(StepSize.cosine(0.1, 0.01, 0, 8).at(100)).isEqualTo(0.01);
    }

    @Test
    void fallsInSteps() {
        assertSteps(StepSize.steps(0.1, 0.5, List.of(3L, 5L)), 0.1, 0.1, 0.1, 0.05, 0.05, 0.025, 0.025);
    }

    /** Two rounds of warm-up: half the step, the whole step, and only then the cosine begins. */
    @Test
    void warmsUp() {
        assertSteps(StepSize.cosine(1, 0, 2, 4).warmedUp(2), 0.5, 1, 1, 0.5, 0);
    }
}
