package laconic.node;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects what {@link Node#recall} needs of a run's rows, in bounded memory: the newest rows, and the older ones that are the best by any
 * column.
 */
public final class PastRows {

    /** A row has a cell for each logged name, so the limit counts cells. */
    private static final int CELLS_MAX = 400_000;

    private final Deque<Row> newest = new ArrayDeque<>();
    private long cells;

    /** By column, each row without the further columns of others. The first of equal rows stays. */
    private final Map<String, Row> lowest = new HashMap<>();

    private final Map<String, Row> highest = new HashMap<>();

    public void add(Row row) {
        newest.addLast(row);
        cells += row.cells();
        while (cells > CELLS_MAX) {
            Row old = newest.removeFirst();
            cells -= old.cells();
            Column.ALL.forEach(column -> compare(old, column.key()));
            old.further().keySet().forEach(key -> compare(old, key));
        }
    }

    private void compare(Row row, String key) {
        double value = row.get(key);
        if (Double.isNaN(value)) {
            return;
        }
        lowest.compute(key, (_, known) -> known == null || value < known.get(key) ? narrowed(row, key) : known);
        highest.compute(key, (_, known) -> known == null || value > known.get(key) ? narrowed(row, key) : known);
    }

    private static Row narrowed(Row row, String key) {
        Row narrow = new Row();
        Column.ALL.forEach(column -> narrow.set(column, row.get(column)));
        return Column.of(key) == null ? narrow.set(key, row.get(key)) : narrow;
    }

    /** Oldest first. */
    public List<Row> all() {
        Map<Long, Row> best = new TreeMap<>();
        Stream.concat(lowest.values().stream(), highest.values().stream())
                .forEach(row -> best.computeIfAbsent(row.round(), _ -> narrowed(row, Column.ROUND.key()))
                        .further()
                        .putAll(row.further()));
        return Stream.concat(best.values().stream(), newest.stream()).toList();
    }
}
