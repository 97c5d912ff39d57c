package laconic.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.math.Vectors;
import org.junit.jupiter.api.Test;

/** Tests the optima and constants of the generated optimisation problems. */
class GeneratedProblemsTest {
    private static final SeededRandomness RANDOMNESS = new SeededRandomness(5, 10);

    @Test
    void counterexampleIsTheRecordedOne() {
        Problem golden = GoldenProblems.of(GoldenProblems.file("dcgd_top1_counterexample"));
        Problem problem = GeneratedProblems.counterexample();
        for (int i = 0; i < 3; i++) {
            Quadratic expected = (Quadratic) golden.local(i);
            Quadratic actual = (Quadratic) problem.local(i);
            assertThat(actual.matrix()).isDeepEqualTo(expected.matrix());
            assertThat(actual.b()).containsExactly(expected.b());
        }
        assertThat(problem.start()).containsExactly(1, 1, 1);
        assertThat(problem.constants().localSmoothness())
                .containsExactly(new double[] {34.5, 34.5, 34.5}, within(1e-13));
    }

    /** The gradient at 0 shows the vectors: their mean is the optimum, and entries have mean 0 and variance 1. */
    @Test
    void meanEstimationIsLeastAtTheMeanOfItsVectors() {
        int d = 3001;
        Problem problem = GeneratedProblems.meanEstimation(3, d, RANDOMNESS);
        double[] mean = new double[d];
        double squares = 0;
        for (int i = 0; i < 3; i++) {
            double[] minusC = new double[d];
            problem.local(i).gradient(new double[d], minusC);
            for (int j = 0; j < d; j++) {
                mean[j] -= minusC[j] / 3;
                squares += minusC[j] * minusC[j] / (3 * d);
            }
            assertThat(problem.local(i).value(new double[d])).isEqualTo(Vectors.squaredNorm(minusC) / 2, within(1e-9));
        }
        assertThat(squares).isEqualTo(1, within(0.05));
        assertThat(Arrays.stream(mean).average().orElseThrow()).isEqualTo(0, within(0.05));
        assertThat(problem.constants().smoothness()).isEqualTo(1, within(1e-14));
        assertThat(problem.constants().strongConvexity()).isEqualTo(1, within(1e-14));
        ReferenceOptimum optimum = ReferenceOptimum.of(problem);
        assertThat(optimum.x()).containsExactly(mean, within(1e-12));
    }

    /** μ = λ whatever s; without differences L is known in closed form and L_A is 0. */
    @Test
    void tridiagonalQuadraticsHaveTheirConstants() {
        int d = 50;
        Constants equal =
                GeneratedProblems.tridiagonal(10, d, 0, 1e-3, RANDOMNESS).constants();
        assertThat(equal.strongConvexity()).isEqualTo(1e-3, within(1e-14));
        assertThat(equal.smoothness()).isEqualTo(1e-3 + Math.cos(Math.PI / (d + 1)), within(1e-14));
        assertThat(equal.smoothnessA()).isZero();
        assertThat(equal.smoothnessB()).isEqualTo(equal.smoothness());

        Constants half =
                GeneratedProblems.tridiagonal(10, d, 0.5, 1e-3, RANDOMNESS).constants();
        Constants whole =
                GeneratedProblems.tridiagonal(10, d, 1, 1e-3, RANDOMNESS).constants();
        assertThat(half.strongConvexity()).isEqualTo(1e-3, within(1e-13));
        assertThat(whole.convex()).isTrue();
        assertThat(whole.smoothnessA())
                .isEqualTo(2 * half.smoothnessA(), within(1e-13))
                .isGreaterThan(1);
        assertThat(whole.smoothnessB()).isEqualTo(Math.sqrt(2) * whole.smoothness(), within(1e-14));
    }

    /** L_A = √2 s max_i |ξ_i − mean ξ| cos²(π/(2(d+1))): s = 0, 0.1, 0.5, 1 give 0 : 0.32 : 1.60 : 3.2. The published 3.2 is typical. */
    @Test
    void differencesOfTridiagonalQuadraticsGrowWithTheKnob() {
        int d = 50;
        List<Double> whole = new ArrayList<>();
        for (int seed = 0; seed < 40; seed++) {
            SeededRandomness randomness = new SeededRandomness(seed, 10);
            double[] xi = new double[10];
            Arrays.setAll(xi, i -> Normal.of(randomness.draw(Purpose.DATA, i, 0), 0));
            double mean = Arrays.stream(xi).sum() / 10;
            double spread = Arrays.stream(xi).map(v -> Math.abs(v - mean)).max().orElseThrow();
            double expected = Math.sqrt(2) * spread * Math.pow(Math.cos(Math.PI / (2 * (d + 1))), 2);
            for (double s : new double[] {0, 0.1, 0.5, 1}) {
                assertThat(GeneratedProblems.tridiagonal(10, d, s, 1e-3, randomness)
                                .constants()
                                .smoothnessA())
                        .isEqualTo(s * expected, within(1e-13));
            }
            whole.add(expected);
        }
        Collections.sort(whole);
        assertThat(3.2).isBetween(whole.get(4), whole.get(36));
    }

    @Test
    void consensusPeersStartApartAndStayWithoutGradients() {
        Problem problem = GeneratedProblems.consensus(9, 2000, RANDOMNESS);
        double sum = 0;
        double squares = 0;
        for (int i = 0; i < 9; i++) {
            for (double v : problem.start(i)) {
                sum += v;
                squares += v * v;
            }
        }
        assertThat(sum / 18000).isEqualTo(0, within(4 / Math.sqrt(18000)));
        assertThat(squares / 18000).isEqualTo(1, within(4 * Math.sqrt(2.0 / 18000)));
        double[] mean = problem.start();
        assertThat(mean[7])
                .isEqualTo(
                        IntStream.range(0, 9)
                                        .mapToDouble(i -> problem.start(i)[7])
                                        .sum()
                                / 9,
                        within(1e-16));
        double[] g = {1};
        new Zero(1).gradient(new double[] {3}, g);
        assertThat(g).containsExactly(0);
    }

    /** Covariance 0.6^|j−k|, noise of variance 0.16 around the stated w. */
    @Test
    void leastSquaresFollowTheirModel() {
        int m = 20000;
        Samples part = GeneratedProblems.leastSquares(1, 4, m, RANDOMNESS).get(0);
        double[][] covariance = new double[4][4];
        for (int r = 0; r < m; r++) {
            part.rows().addOuter(1.0 / m, r, covariance);
        }
        for (int j = 0; j < 4; j++) {
            for (int k = 0; k < 4; k++) {
                assertThat(covariance[j][k]).isEqualTo(Math.pow(0.6, Math.abs(j - k)), within(0.05));
            }
        }
        LinearModel f = new LinearModel(part, Loss.SQUARED, 0);
        double[] w = {Math.exp(-0.1), -Math.exp(-0.2), Math.exp(-0.3), -Math.exp(-0.4)};
        assertThat(f.value(w)).isEqualTo(0.16, within(0.01));
        ReferenceOptimum optimum = ReferenceOptimum.of(Problem.of("least-squares", List.of(f), new double[4]));
        assertThat(optimum.x()).containsExactly(w, within(0.02));
    }
}
