package laconic.math;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the top-k selection kernel with a sort. */
class SelectionTest {

    private static int[] sorted(double[] x, int offset, int m, int k) {
        // Boxed numbers sort slowly, so only those are sorted that can be among the largest.
        double[] sizes =
                Arrays.stream(x, offset, offset + m).map(Math::abs).sorted().toArray();
        double least = sizes[Math.max(0, m - Math.max(1, k))];
        return IntStream.range(0, m)
                .filter(j -> Math.abs(x[offset + j]) >= least)
                .boxed()
                .filter(j -> x[offset + j] != 0)
                .sorted(Comparator.comparingDouble((Integer j) -> -Math.abs(x[offset + j]))
                        .thenComparingInt(j -> j))
                .limit(k)
                .mapToInt(Integer::intValue)
                .sorted()
                .toArray();
    }

    private static double entry(int kind, int j, Random random) {
        return switch (kind) {
            case 0 -> random.nextGaussian();
            case 1 -> random.nextInt(7) - 3;
            case 2 -> random.nextInt(50) == 0 ? random.nextGaussian() : 0;
            case 3 -> 1;
            case 4 -> j * (j % 2 == 0 ? 1e-3 : -1e-3);
            default -> Double.MIN_VALUE * random.nextInt(1000);
        };
    }

    @Test
    void equalsASort() {
        Selection selection = new Selection();
        Random random = new Random(4);
        for (int m : new int[] {1, 2, 17, 300, 2048, 5000, 40_000, 70_000}) {
            for (int kind = 0; kind < 6; kind++) {
                int offset = random.nextInt(3);
                double[] x = new double[m + offset];
                for (int j = 0; j < x.length; j++) {
                    x[j] = entry(kind, j, random);
                }
                for (int k : new int[] {1, 2, m / 1000 + 1, m / 100 + 1, m / 10 + 1, m / 2 + 1, m - 1, m, m + 5}) {
                    int[] into = new int[Math.max(1, Math.min(k, m))];
                    int found = k < 1 ? 0 : selection.largest(x, offset, m, k, into);
                    assertThat(Arrays.copyOf(into, found))
                            .as("m = %d, k = %d, kind %d", m, k, kind)
                            .isEqualTo(sorted(x, offset, m, Math.max(0, k)));
                }
            }
        }
    }

    /** All processors share such a vector; the large entries are spread, or all in one place. */
    @Test
    void equalsASortWhereTheVectorIsLong() {
        Selection selection = new Selection();
        int m = 4 * ParallelPasses.LENGTH + 12_345;
        for (int kind : new int[] {0, 4}) {
            Random random = new Random(kind);
            double[] x = new double[m + 1];
            Arrays.setAll(x, j -> entry(kind, j, random));
            int[] into = new int[m / 100];
            assertThat(selection.largest(x, 1, m, into.length, into)).isEqualTo(into.length);
            assertThat(into).as("kind %d", kind).isEqualTo(sorted(x, 1, m, into.length));
        }
    }

    /** Each vector is expected to be as the one before, and some are not: larger, smaller, of few values, zero. */
    @Test
    void equalsASortWhereVectorsFollowOneAnother() {
        Selection selection = new Selection();
        int m = 4 * ParallelPasses.LENGTH + 77;
        int k = m / 50;
        Random random = new Random(8);
        double[] scale = {1, 1.02, 0.98, 40, 40, 0.01, 0.011, 0, 1, 1};
        for (int t = 0; t < scale.length; t++) {
            int kind = t == 8 ? 1 : 0;
            double factor = scale[t];
            double[] expected = new double[m];
            Arrays.setAll(expected, j -> factor * entry(kind, j, random));
            double[] x = new double[m];
            int[] into = new int[k];
            int found = selection.largest(
                    (v, from, to) -> System.arraycopy(expected, from, v, from, to - from), x, k, into);
            assertThat(Arrays.equals(x, expected)).as("vector " + t).isTrue();
            assertThat(Arrays.copyOf(into, found)).as("vector " + t).isEqualTo(sorted(x, 0, m, k));
        }
    }

    /** A sample of only large entries gives too high a bound. */
    @Test
    void aMisleadingSampleChangesNothing() {
        int m = 100_000;
        double[] x = new double[m];
        Arrays.setAll(x, j -> 1 + j * 1e-6);
        int size = Selection.sampleSize(m);
        for (int i = 0; i < size; i++) {
            x[Selection.sample(i, m / size)] = 1000 + i;
        }
        int[] into = new int[m];
        for (int k : new int[] {100, 1000, 3000}) {
            int found = new Selection().largest(x, 0, m, k, into);
            assertThat(Arrays.copyOf(into, found)).isEqualTo(sorted(x, 0, m, k));
        }
    }

    /** Where a hidden unit is off, a column of the next layer has no gradient; a sample of such columns would say nothing. */
    @Test
    void aSampleSeesMoreThanAFewColumnsOfALayer() {
        Random random = new Random(3);
        int columns = 512;
        double[] x = new double[columns * 300];
        Arrays.setAll(x, j -> j % 16 == 0 ? 0 : random.nextGaussian());
        int k = x.length / 10;
        int[] into = new int[k];
        assertThat(new Selection().sampled(x, 0, x.length, k, into)).isEqualTo(k);
        assertThat(into).isEqualTo(sorted(x, 0, x.length, k));
    }
}
