package laconic.report.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.event.Logged;

/** Collects the curves of the scripts' logged numbers for the live web page. Each report gives one point: the mean of the workers. */
final class LiveNumbers {

    private static final int POINTS_MAX = 200;
    private static final int NAMES_MAX = 100;

    private record Point(double step, double seconds, double value) {}

    private final Map<String, ThinnedCurve<Point>> curves = new TreeMap<>();

    void accept(Logged.Lines report) {
        Map<String, List<Point>> news = new TreeMap<>();
        for (Logged.Line line : report.lines()) {
            line.numbers()
                    .forEach((name, value) -> news.computeIfAbsent(name, absent -> new ArrayList<>())
                            .add(new Point(line.step(), line.seconds(), value)));
        }
        news.forEach(this::add);
    }

    private void add(String name, List<Point> points) {
        if (!curves.containsKey(name) && curves.size() == NAMES_MAX) {
            return;
        }
        ThinnedCurve<Point> curve = curves.computeIfAbsent(name, absent -> new ThinnedCurve<>(POINTS_MAX));
        curve.add(new Point(
                points.stream().mapToDouble(Point::step).max().orElseThrow(),
                points.get(0).seconds,
                points.stream().mapToDouble(Point::value).average().orElseThrow()));
    }

    /** By name, the lists {@code step}, {@code time_s} and {@code value}, for a JSON writer. */
    Map<String, Object> view() {
        Map<String, Object> view = new TreeMap<>();
        curves.forEach((name, curve) -> view.put(
                name,
                Map.of(
                        "step", curve.stream().map(Point::step).toList(),
                        "time_s", curve.stream().map(Point::seconds).toList(),
                        "value",
                                curve.stream()
                                        .map(each -> LiveRun.known(each.value))
                                        .toList())));
        return view;
    }
}
