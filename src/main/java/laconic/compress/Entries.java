package laconic.compress;

import java.util.Arrays;
import laconic.math.ParallelPasses;
import laconic.math.Vectors;

/**
 * A decoded sparse vector: the positions and values of its non-zero coordinates.
 *
 * @param position of the coordinates, ascending
 * @param value of each, before the factor
 * @param factor of all, which is multiplied with a rate first
 * @param theoryBits that the papers count for the vector
 */
record Entries(int[] position, double[] value, double factor, double theoryBits) implements Ranged {

    private static final int BLOCK = 512;

    static final Entries NONE = new Entries(new int[0], new double[0], 1, ZeroCode.BITS);

    void addTo(double[] v, double rate) {
        double scale = rate * factor;
        ParallelPasses.each(position.length, ParallelPasses.APART, (from, to) -> {
            for (int i = from; i < to; i++) {
                v[position[i]] += scale * value[i];
            }
        });
    }

    @Override
    public void addTo(double[] v, int at, double rate, int from, int to) {
        double scale = rate * factor;
        int shift = at - from;
        for (int i = first(from); i < position.length && position[i] < to; i++) {
            v[position[i] + shift] += scale * value[i];
        }
    }

    /** See {@link Payload#drain}. */
    void drain(double[] sum, int n, double rate, double[] v, int from, int to) {
        for (int i = first(from); i < position.length && position[i] < to; i++) {
            int j = position[i];
            v[j] += rate * (sum[j - from] / n);
            sum[j - from] = 0;
        }
    }

    private int first(int from) {
        int found = Arrays.binarySearch(position, from);
        return found < 0 ? -found - 1 : found;
    }

    /** The same as {@link #addTo(double[], double)}; returns by how much {@link Vectors#digest(double[])} grows. */
    long move(double[] v, double rate) {
        double scale = rate * factor;
        return ParallelPasses.sum(position.length, ParallelPasses.APART, (start, end) -> {
            double[] before = new double[Math.min(end - start, BLOCK)];
            double[] after = new double[before.length];
            long grows = 0;
            for (int from = start; from < end; from += BLOCK) {
                int n = Math.min(BLOCK, end - from);
                for (int i = 0; i < n; i++) { // little but loads, so that many are under way at a time
                    int j = position[from + i];
                    before[i] = v[j];
                    after[i] = before[i] + scale * value[from + i];
                    v[j] = after[i];
                }
                for (int i = 0; i < n; i++) {
                    int j = position[from + i];
                    grows += Vectors.digest(after[i], j) - Vectors.digest(before[i], j);
                }
            }
            return grows;
        });
    }
}
