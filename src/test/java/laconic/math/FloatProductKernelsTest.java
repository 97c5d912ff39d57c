package laconic.math;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the float32 products against the textbook's loops. {@code WideKernelsTest} repeats the first two tests with the SIMD kernels. */
class FloatProductKernelsTest {

    private final FloatProductKernels kernels = FloatProductKernels.of(Simd.LENGTH_MIN);
    private final SplittableRandom random = new SplittableRandom(1);

    private Rows integers(int count, int columns) {
        int stride = columns + random.nextInt(3);
        float[] array = new float[3 + count * stride];
        for (int j = 0; j < array.length; j++) {
            array[j] = random.nextInt(-4, 5);
        }
        return new Rows(array, 3, stride, count, columns);
    }

    @Test
    void productsOfSmallIntegersAreExact() {
        for (int trial = 0; trial < 40; trial++) {
            int columns = trial % 10 == 0 ? 1100 : random.nextInt(1, 100);
            int rank = random.nextInt(1, 18);
            Rows x = integers(random.nextInt(1, 6), columns);
            Rows basis = integers(rank, columns);
            Rows weights = integers(x.count(), rank);
            float[] projected = new float[x.count() * rank];
            float[] sum = x.array().clone();
            for (int i = 0; i < x.count(); i++) {
                for (int k = 0; k < rank; k++) {
                    for (int j = 0; j < columns; j++) {
                        projected[i * rank + k] += x.array()[x.start(i) + j] * basis.array()[basis.start(k) + j];
                        sum[x.start(i) + j] +=
                                weights.array()[weights.start(i) + k] * basis.array()[basis.start(k) + j];
                    }
                }
            }

            assertThat(kernels.project(x, basis).array()).isEqualTo(projected);
            kernels.addProduct(weights, basis, x);
            assertThat(x.array()).isEqualTo(sum);
            checkDrain(columns);
        }
    }

    private void checkDrain(int count) {
        float[] x = integers(1, count).array();
        float[] y = integers(1, count).array();
        float[] v = integers(1, count).array();
        float[] expected = v.clone();
        for (int j = 0; j < count; j++) {
            expected[1 + j] += x[2 + j] == 0 ? 0 : 3 * x[2 + j] + y[2 + j];
        }

        kernels.drainUnlessZero(3, x, y, 2, count, v, 1);

        assertThat(v).isEqualTo(expected);
        assertThat(kernels.energy(y, 2, count)).isZero();
    }

    @Test
    void addedRowsHaveTheBitsOfThePortableKernels() {
        Rows rows = integers(7, 333);
        Rows weights = integers(1, 7);
        rows.scale(0.1f);
        weights.scale(0.7f);
        float[] plain = integers(1, 333).array();
        float[] wide = plain.clone();

        FloatProductKernels.PLAIN.addRows(weights.array(), weights.at(), rows, plain, 2);
        kernels.addRows(weights.array(), weights.at(), rows, wide, 2);

        assertThat(wide).isEqualTo(plain);
    }

    @Test
    void nearlyParallelRowsBecomeOrthonormalAndParallelOnesAreRefused() {
        Rows rows = Rows.of(new float[] {3, 1, 7, 2, 3, 1.002f, 7, 2, 6, 2, 14, 4}, 0, 3, 4);

        assertThat(kernels.orthonormalise(rows, 0, 1e-8)).isTrue();
        assertThat(kernels.orthonormalise(rows, 1, 1e-8)).isTrue();
        assertThat(kernels.orthonormalise(rows, 2, 1e-8)).isFalse();
        assertThat(kernels.project(rows.some(0, 2), rows.some(0, 2)).array())
                .containsExactly(new float[] {1, 0, 0, 1}, within(1e-6f));
    }
}
