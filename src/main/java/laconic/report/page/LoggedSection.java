package laconic.report.page;

import static laconic.report.page.Page.escape;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.stream.IntStream;
import laconic.node.event.WorkerNames;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.LoggedCurves;
import laconic.report.directory.NumberText;

/** Builds the section of a run's HTML report on the numbers that its scripts have logged. */
final class LoggedSection {

    private static final int PLOTS_MAX = 40;
    private static final int CURVES_MAX = 8;
    private static final int POINTS_MAX = 300;

    private final LoggedCurves logged;
    private final WorkerNames workerNames;

    /** The names with a curve of more than one point. The loss has its plot under "Training". */
    private final List<String> curved;

    LoggedSection(LoggedCurves logged, WorkerNames workerNames) {
        this.logged = logged;
        this.workerNames = workerNames;
        curved = logged.byName().keySet().stream()
                .filter(name -> !name.equals("loss"))
                .filter(name -> logged.byName().get(name).values().stream()
                        .anyMatch(curve -> finite(curve).size() > 1))
                .toList();
    }

    /** @param firstPlot the page's number of this section's first plot */
    String section(int firstPlot) {
        if (logged.byName().isEmpty()) {
            return "";
        }
        StringBuilder html = new StringBuilder("""
                <section id="logged"><h2>Logged numbers</h2>
                <div class="scroll"><table>
                <thead><tr><th>name</th><th>last value</th><th>at step</th></tr></thead>
                <tbody>
                """);
        for (String name : logged.byName().keySet()) {
            html.append("<tr><th scope=\"row\">%s</th><td>%s</td><td>%s</td></tr>\n"
                    .formatted(escape(name), NumberText.number(logged.last(name), 6), logged.lastStep(name)));
        }
        html.append("</tbody></table></div>\n");
        IntStream.range(0, Math.min(PLOTS_MAX, curved.size())).forEach(k -> html.append(Page.plot(firstPlot + k)));
        if (curved.size() > PLOTS_MAX || logged.byName().values().stream().anyMatch(all -> all.size() > CURVES_MAX)) {
            html.append("<p>The plots show at most %s names and %s workers. %s has all.</p>\n"
                    .formatted(PLOTS_MAX, CURVES_MAX, LoggedCsv.NAME));
        }
        return html + "</section>\n";
    }

    List<Plot> plots() {
        return curved.stream()
                .limit(PLOTS_MAX)
                .map(name -> new Plot(
                        name + " against steps",
                        new Plot.Axis("steps", false),
                        new Plot.Axis(name, false),
                        curves(logged.byName().get(name))))
                .toList();
    }

    private List<Plot.Curve> curves(SortedMap<Integer, NavigableMap<Long, Double>> byWorker) {
        return byWorker.entrySet().stream()
                .filter(each -> !finite(each.getValue()).isEmpty())
                .limit(CURVES_MAX)
                .map(each -> Plot.curve(
                        label(each.getKey()), thinned(finite(each.getValue())), Map.Entry::getKey, Map.Entry::getValue))
                .toList();
    }

    private String label(int worker) {
        return workerNames.label(worker);
    }

    private static List<Map.Entry<Long, Double>> finite(NavigableMap<Long, Double> curve) {
        return curve.entrySet().stream()
                .filter(point -> Double.isFinite(point.getValue()))
                .toList();
    }

    /** At most {@link #POINTS_MAX} of the points, with the last one. */
    private static <T> List<T> thinned(List<T> points) {
        int stride = points.size() / POINTS_MAX + 1;
        return IntStream.range(0, points.size())
                .filter(k -> (points.size() - 1 - k) % stride == 0)
                .mapToObj(points::get)
                .toList();
    }
}
