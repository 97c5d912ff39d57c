package laconic.node;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Collects what {@link Node#recall} needs of a run's rows, in bounded memory: the newest rows, and the older ones that are the best by any
 * column.
 */
public final class PastRows {

    private static final int NEWEST = 20_000;

    private final Deque<Row> newest = new ArrayDeque<>();

    /** By column. The first of equal rows stays. */
    private final Map<String, Row> lowest = new HashMap<>();

    private final Map<String, Row> highest = new HashMap<>();

    public void add(Row row) {
        newest.addLast(row);
        if (newest.size() > NEWEST) {
            Row old = newest.removeFirst();
            Column.ALL.forEach(column -> compare(old, column.key()));
            old.further().keySet().forEach(key -> compare(old, key));
        }
    }

    private void compare(Row row, String key) {
        double value = row.get(key);
        if (!Double.isNaN(value)) {
            lowest.merge(key, row, (known, other) -> value < known.get(key) ? other : known);
            highest.merge(key, row, (known, other) -> value > known.get(key) ? other : known);
        }
    }

    /** Oldest first. */
    public List<Row> all() {
        Stream<Row> best = Stream.concat(lowest.values().stream(), highest.values().stream())
                .distinct()
                .sorted(Comparator.comparingLong(Row::round));
        return Stream.concat(best, newest.stream()).toList();
    }
}
