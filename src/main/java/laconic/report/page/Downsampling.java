package laconic.report.page;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.node.Column;
import laconic.report.directory.Run;

/**
 * Selects the rows of a long run to plot without losing spikes. Each bucket of rows retains its first and last row, and each plotted
 * column's minimum and maximum. Half of the buckets are equally long. Half grow geometrically, for a logarithmic axis.
 */
public final class Downsampling {
    private static final int BUCKETS_MAX = 500;

    private Downsampling() {}

    /** Rows to keep of each run, ascending, together at most {@code rowsMax} as long as that leaves a few per run. */
    public static List<int[]> rows(List<Run> runs, int rowsMax) {
        return withSpikes(runs, rowsMax).stream()
                .map(rows -> rows.length <= rowsMax ? rows : sample(rows, rowsMax))
                .toList();
    }

    /** With hundreds of columns nearly every row has some spike. */
    private static int[] sample(int[] rows, int most) {
        return IntStream.of(places(rows.length, most)).map(k -> rows[k]).toArray();
    }

    private static List<int[]> withSpikes(List<Run> runs, int rowsMax) {
        if (runs.stream().mapToInt(Run::rows).sum() <= rowsMax) {
            return runs.stream()
                    .map(run -> IntStream.range(0, run.rows()).toArray())
                    .toList();
        }
        List<List<double[]>> watched = runs.stream().map(Downsampling::watched).toList();
        for (int buckets = BUCKETS_MAX; ; buckets /= 2) {
            int count = buckets;
            List<int[]> selected =
                    watched.stream().map(columns -> selected(columns, count)).toList();
            if (buckets < 16 || selected.stream().mapToInt(rows -> rows.length).sum() <= rowsMax) {
                return selected;
            }
        }
    }

    /** The plotted columns that are not monotonic. */
    private static List<double[]> watched(Run run) {
        return Stream.concat(
                        Page.yAxes(List.of(run)).stream(),
                        Stream.of(Column.RESPONDERS.key(), Column.STALENESS_MAX.key()))
                .map(run::column)
                .toList();
    }

    private static int[] selected(List<double[]> watched, int buckets) {
        int n = watched.get(0).length;
        BitSet starts = starts(n, buckets);
        BitSet selected = new BitSet(n);
        for (int from = starts.nextSetBit(0), to; from < n; from = to) {
            to = starts.nextSetBit(from + 1);
            selected.set(from);
            selected.set(to - 1);
            for (double[] column : watched) {
                keepExtremes(column, from, to, selected);
            }
        }
        return selected.stream().toArray();
    }

    /** Where the buckets of n rows begin; n itself follows the last. */
    private static BitSet starts(int n, int buckets) {
        BitSet starts = new BitSet(n + 1);
        for (int i = 0; i <= buckets; i++) {
            starts.set((int) ((long) n * i / buckets));
            starts.set((int) Math.min(n, Math.pow(n, i / (double) buckets)));
        }
        return starts;
    }

    /** At most about {@code most} of n indices, including the first and the last, denser at the beginning. */
    public static int[] places(int n, int most) {
        BitSet places = starts(n, most / 2);
        places.clear(n);
        places.set(n - 1);
        return places.stream().toArray();
    }

    private static void keepExtremes(double[] values, int from, int to, BitSet selected) {
        int least = -1;
        int greatest = -1;
        for (int i = from; i < to; i++) {
            if (Double.isFinite(values[i])) {
                least = least < 0 || values[i] < values[least] ? i : least;
                greatest = greatest < 0 || values[i] > values[greatest] ? i : greatest;
            }
        }
        if (least >= 0) {
            selected.set(least);
            selected.set(greatest);
        }
    }
}
