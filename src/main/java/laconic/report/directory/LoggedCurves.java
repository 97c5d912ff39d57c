package laconic.report.directory;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.node.event.Logged;

/**
 * The logged numbers of a run, for its summary and its report.
 *
 * @param byName for each name and worker, the values by step
 */
public record LoggedCurves(SortedMap<String, SortedMap<Integer, NavigableMap<Long, Double>>> byName) {

    public static final LoggedCurves NONE = of(List.of());

    /** The field of {@code summary.json} with each name's last value. */
    public static final String FIELD = "logged_numbers";

    /** A worker that has returned to an earlier step loses its later values. */
    public static LoggedCurves of(List<Logged.Line> lines) {
        LoggedCurves curves = new LoggedCurves(new TreeMap<>());
        for (Logged.Line line : lines) {
            line.numbers().forEach((name, value) -> {
                NavigableMap<Long, Double> curve = curves.byName
                        .computeIfAbsent(name, absent -> new TreeMap<>())
                        .computeIfAbsent(line.worker(), absent -> new TreeMap<>());
                curve.tailMap(line.step()).clear();
                curve.put(line.step(), value);
            });
        }
        return curves;
    }

    /** The highest step at which a worker has logged the name. */
    public long lastStep(String name) {
        return byName.get(name).values().stream()
                .mapToLong(NavigableMap::lastKey)
                .max()
                .orElseThrow();
    }

    /** The mean of the workers that have logged the name at its {@link #lastStep}. */
    public double last(String name) {
        long step = lastStep(name);
        return byName.get(name).values().stream()
                .filter(curve -> curve.containsKey(step))
                .mapToDouble(curve -> curve.get(step))
                .average()
                .orElseThrow();
    }

    public void addTo(Map<String, Object> summary) {
        Map<String, Object> last = new TreeMap<>();
        byName.keySet().forEach(name -> last.put(name, SummaryJson.number(last(name))));
        if (!last.isEmpty()) {
            summary.put(FIELD, last);
        }
    }
}
