package laconic.compress;

import java.util.Arrays;
import laconic.math.ParallelPasses;
import laconic.math.Vectors;

/**
 * A decoded sparse vector: the positions and values of its non-zero coordinates.
 *
 * @param position the coordinates, ascending
 * @param value the value of each coordinate, before the factor
 * @param factor the common factor of all values; it is multiplied by the caller's rate first
 * @param theoryBits the vector's size as the papers count it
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

    /** Adds like {@link #addTo(double[], double)}, and returns the change of {@link Vectors#digest(double[])}. */
    long move(double[] v, double rate) {
        double scale = rate * factor;
        return ParallelPasses.sum(position.length, ParallelPasses.APART, (start, end) -> {
            double[] before = new double[Math.min(end - start, BLOCK)];
            double[] after = new double[before.length];
            long grows = 0;
            for (int from = start; from < end; from += BLOCK) {
                int n = Math.min(BLOCK, end - from);
                for (int i = 0; i < n; i++) { // The loop does little but load, so that its cache misses overlap.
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
