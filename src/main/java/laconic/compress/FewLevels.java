package laconic.compress;

import java.util.Arrays;
import laconic.compress.coding.LevelCode;
import laconic.math.Draw;
import laconic.math.ParallelPasses;
import laconic.math.Quantisation;

/** QSGD's fast path for a long vector that quantises to mostly zeros: finds and writes only the non-zero levels. */
final class FewLevels {

    /** The positions of the non-zero levels, one array for each piece of the vector. */
    private final int[][] position;

    private final int[][] level;
    private final int length;

    private FewLevels(int m) {
        position = new int[(m + ParallelPasses.LENGTH - 1) / ParallelPasses.LENGTH][];
        level = new int[position.length][];
        length = m;
    }

    /**
     * The non-zero levels of {@code x[offset … offset+m-1]}; null if there are too many.
     *
     * @param s levels of the norm
     * @param scale the norm, above 0
     */
    static FewLevels of(double[] x, int offset, int m, int s, double scale, Draw draw) {
        double factor = Quantisation.factor(s, scale);
        if (factor == 0) {
            return null;
        }
        FewLevels few = new FewLevels(m);
        ParallelPasses.each(m, (from, to) -> few.find(x, offset, from, to, factor, s + 1, draw));
        return LevelCode.sparse(few.count(), m) ? few : null;
    }

    private void find(double[] x, int offset, int from, int to, double factor, int most, Draw draw) {
        int[] near = draw.reaching(x, offset, from, to, factor);
        int[] levels = new int[near.length];
        int found = 0;
        for (int j : near) {
            double value = x[offset + j];
            int magnitude = Math.min((int) (Math.abs(value) * factor + draw.uniform(j)), most);
            if (magnitude > 0) {
                near[found] = j;
                levels[found++] = value < 0 ? -magnitude : magnitude;
            }
        }
        position[from / ParallelPasses.LENGTH] = Arrays.copyOf(near, found);
        level[from / ParallelPasses.LENGTH] = Arrays.copyOf(levels, found);
    }

    private int count() {
        return Arrays.stream(position).mapToInt(piece -> piece.length).sum();
    }

    /** Writes the levels. Returns false, and writes nothing, if all are zero. */
    boolean write(LevelCode code, Output out) {
        int count = count();
        if (count > 0) {
            code.write(whole(position), whole(level), count, length, out.sink);
        }
        return count > 0;
    }

    private static int[] whole(int[][] pieces) {
        return Arrays.stream(pieces).flatMapToInt(Arrays::stream).toArray();
    }
}
