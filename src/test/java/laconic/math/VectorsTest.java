package laconic.math;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests vector arithmetic and digests. */
class VectorsTest {

    @Test
    void computesByHand() {
        double[] x = {1, -2, 3, 0.5, 4};
        double[] y = {2, 1, -1, 4, 0.25};
        assertThat(Vectors.dot(x, y)).isEqualTo(2 - 2 - 3 + 2 + 1);
        assertThat(Vectors.squaredNorm(x)).isEqualTo(1 + 4 + 9 + 0.25 + 16);
        assertThat(Vectors.squaredDistance(x, y)).isEqualTo(1 + 9 + 16 + 12.25 + 14.0625);
        Vectors.axpy(2, x, y);
        assertThat(y).containsExactly(4, -3, 5, 5, 8.25);
        Vectors.add(x, y);
        assertThat(y).containsExactly(5, -5, 8, 5.5, 12.25);
        Vectors.divide(y, 2);
        assertThat(y).containsExactly(2.5, -2.5, 4, 2.75, 6.125);
        Vectors.subtract(x, y, y);
        assertThat(y).containsExactly(-1.5, 0.5, -1, -2.25, -2.125);
    }

    @Test
    void seesWhatIsNotFinite() {
        assertThat(Vectors.finite(new double[] {1, -Double.MAX_VALUE, Double.MAX_VALUE, Double.MIN_VALUE, -0.0}))
                .isTrue();
        assertThat(Vectors.finite(new double[] {})).isTrue();
        for (double bad : new double[] {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY}) {
            assertThat(Vectors.finite(new double[] {1, bad, 2})).isFalse();
            assertThat(Vectors.finite(new double[] {bad, -bad})).isFalse();
        }
    }

    /** Long vectors go through another loop, whose parts add up to the whole. */
    @Test
    void digestsOfLongVectorsAreTheSumOfTheirPlaces() {
        double[] x =
                IntStream.range(0, 1500).mapToDouble(j -> Math.sin(j) - 0.5).toArray();
        assertThat(Vectors.digest(x))
                .isEqualTo(IntStream.range(0, x.length)
                        .mapToLong(j -> Vectors.digest(x[j], j))
                        .sum());
    }

    @Test
    void digestsBitsAndPlaces() {
        long digest = Vectors.digest(new double[] {1, 2, 3});
        assertThat(Vectors.digest(new double[] {1, 2, 3})).isEqualTo(digest);
        assertThat(Vectors.digest(new double[] {2, 1, 3})).isNotEqualTo(digest);
        assertThat(Vectors.digest(new double[] {1, 2, Math.nextUp(3)})).isNotEqualTo(digest);
        assertThat(Vectors.digest(new double[] {1, 2, 3, 0})).isNotEqualTo(digest);
        assertThat(Vectors.digest(new double[] {0.0})).isNotEqualTo(Vectors.digest(new double[] {-0.0}));
        long changed = digest
                - SeededRandomness.mix(Double.doubleToRawLongBits(2) + 2 * 0x9E3779B97F4A7C15L)
                + SeededRandomness.mix(Double.doubleToRawLongBits(9) + 2 * 0x9E3779B97F4A7C15L);
        assertThat(Vectors.digest(new double[] {1, 9, 3}))
                .as("a sum over coordinates")
                .isEqualTo(changed);
    }

    /** Long vectors are processed in parallel. */
    @Test
    void longVectorsHaveTheBitsOfShortOnes() {
        int d = 4 * ParallelPasses.LENGTH + 12_345;
        double[] x = new SplittableRandom(1).doubles(d, -1, 1).toArray();
        double[] y = new SplittableRandom(2).doubles(d, -1, 1).toArray();
        double[] z = y.clone();
        Vectors.axpy(0.3, x, z);
        Vectors.add(x, z);
        Vectors.addDifference(0.7, x, y, z);
        Vectors.divide(z, 3);
        double[] differences = new double[d];
        Vectors.subtract(z, x, differences);
        for (int j = 0; j < d; j++) {
            double each = (y[j] + 0.3 * x[j] + x[j] + 0.7 * (x[j] - y[j])) / 3;
            if (z[j] != each || differences[j] != each - x[j]) {
                throw new AssertionError("entry " + j + " is " + z[j] + ", not " + each);
            }
        }
        assertThat(Vectors.finite(z)).isTrue();
        z[d - 1] = Double.NaN;
        assertThat(Vectors.finite(z)).isFalse();
        Vectors.copy(x, z);
        assertThat(z).isEqualTo(x);
        Vectors.zero(z);
        assertThat(Vectors.squaredNorm(z)).isZero();
    }
}
