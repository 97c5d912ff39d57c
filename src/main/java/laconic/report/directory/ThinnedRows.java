package laconic.report.directory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import laconic.node.Row;

/**
 * Selects the rows of a long {@code rounds.csv} that stay in memory. These are the first rows, the last one, and each stretch's rows with
 * the lowest and the highest loss. The row in which the gap first falls to a power of ten stays too, because the pages name that round.
 */
final class ThinnedRows {

    /** A file up to this size keeps all rows. */
    private static final long WHOLE_BYTES = 32 << 20;

    /** Of a longer file about so much stays. */
    private static final long SAMPLE_BYTES = 8 << 20;

    /** The first rows all stay, up to so many cells. */
    private static final int FIRST_CELLS = 25_000;

    private final long stretch;
    private final TreeSet<Row> kept = new TreeSet<>(Comparator.comparingLong(Row::round));
    private long count;
    private long cells;
    private double lowestDecade = Double.POSITIVE_INFINITY;
    private Row lowest;
    private Row highest;
    private Row last;

    ThinnedRows(long fileBytes) {
        stretch = fileBytes <= WHOLE_BYTES ? 1 : 2 * Math.ceilDiv(fileBytes, SAMPLE_BYTES);
    }

    void add(Row row) {
        last = row;
        lowest = lowest == null || row.loss() < lowest.loss() ? row : lowest;
        highest = highest == null || row.loss() >= highest.loss() ? row : highest;
        double decade = Math.ceil(Math.log10(Math.max(0, row.gap())));
        if (decade < lowestDecade) {
            lowestDecade = decade;
            kept.add(row);
        }
        cells += row.cells();
        if (++count % stretch == 0 || cells <= FIRST_CELLS) {
            kept.add(lowest);
            kept.add(highest);
            lowest = null;
            highest = null;
        }
    }

    List<Row> all() {
        Stream.of(lowest, highest, last).filter(row -> row != null).forEach(kept::add);
        return new ArrayList<>(kept);
    }
}
