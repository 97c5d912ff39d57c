package laconic.report.directory;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.node.event.Logged;

/** The logged numbers of a run, for its summary and its report: each name's last value, and thinned curves of the first names. */
public final class LoggedCurves {

    public static final LoggedCurves NONE = new LoggedCurves();

    /** The field of {@code summary.json} with each name's last value. */
    public static final String FIELD = "logged_numbers";

    public static final int NAMES_MAX = 40;
    public static final int WORKERS_MAX = 8;
    private static final int POINTS_MAX = 300;

    private record Point(long step, double value) {}

    /** By name and worker. A worker that has returned to an earlier step has lost its later values. */
    private final Map<String, SortedMap<Integer, Point>> newest = new HashMap<>();

    /** By name and worker. A name comes in with its second point. The loss has its plot under "Training". */
    private final TreeMap<String, TreeMap<Integer, StepCurve<Double>>> curves = new TreeMap<>();

    private boolean lacksCurves;

    private LoggedCurves() {}

    /** Makes one pass over the table. */
    public static LoggedCurves of(LoggedCsv table, WorkersCsv.Numbering numbering) throws IOException {
        LoggedCurves all = new LoggedCurves();
        table.forEach(line -> all.add(numbering.of(line)));
        return all;
    }

    private void add(Logged.Line line) {
        line.numbers().forEach((name, value) -> add(name, line.worker(), new Point(line.step(), value)));
    }

    private void add(String name, int worker, Point point) {
        SortedMap<Integer, Point> ofName = newest.computeIfAbsent(name, absent -> new TreeMap<>());
        Point before = ofName.get(worker);
        boolean isCurve = before != null && before.step < point.step && Double.isFinite(before.value + point.value);
        if (curves.size() == NAMES_MAX && name.compareTo(curves.lastKey()) > 0) {
            lacksCurves |= isCurve;
        } else if (curves.containsKey(name)) {
            plot(name, worker, point);
        } else if (isCurve && !name.equals("loss")) {
            curves.put(name, new TreeMap<>());
            ofName.forEach((each, first) -> plot(name, each, first));
            plot(name, worker, point);
            limit(curves, NAMES_MAX);
        }
        ofName.put(worker, point);
    }

    private void plot(String name, int worker, Point point) {
        if (Double.isFinite(point.value)) {
            curves.get(name)
                    .computeIfAbsent(worker, absent -> new StepCurve<>(POINTS_MAX))
                    .add(point.step, point.value);
            limit(curves.get(name), WORKERS_MAX);
        }
    }

    private void limit(TreeMap<?, ?> entries, int most) {
        if (entries.size() > most) {
            entries.pollLastEntry();
            lacksCurves = true;
        }
    }

    /** All names, sorted. */
    public List<String> names() {
        return newest.keySet().stream().sorted().toList();
    }

    /** For each plotted name and worker, the finite values by step. */
    public SortedMap<String, SortedMap<Integer, NavigableMap<Long, Double>>> plotted() {
        SortedMap<String, SortedMap<Integer, NavigableMap<Long, Double>>> all = new TreeMap<>();
        curves.forEach((name, byWorker) -> byWorker.forEach((worker, curve) ->
                all.computeIfAbsent(name, absent -> new TreeMap<>()).put(worker, curve.points())));
        all.values().removeIf(byWorker -> byWorker.values().stream().allMatch(points -> points.size() < 2));
        return all;
    }

    /** Whether the table has more names or workers than {@link #plotted}. */
    public boolean lacksCurves() {
        return lacksCurves;
    }

    /** The highest step at which a worker has logged the name. */
    public long lastStep(String name) {
        return newest.get(name).values().stream().mapToLong(Point::step).max().orElseThrow();
    }

    /** The mean of the workers that have logged the name at its {@link #lastStep}. */
    public double last(String name) {
        long step = lastStep(name);
        return newest.get(name).values().stream()
                .filter(point -> point.step == step)
                .mapToDouble(Point::value)
                .average()
                .orElseThrow();
    }

    public void addTo(Map<String, Object> summary) {
        Map<String, Object> last = new TreeMap<>();
        newest.keySet().forEach(name -> last.put(name, SummaryJson.number(last(name))));
        if (!last.isEmpty()) {
            summary.put(FIELD, last);
        }
    }
}
