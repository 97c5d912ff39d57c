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

    private final LoggedCurves logged;
    private final WorkerNames workerNames;

    private final SortedMap<String, SortedMap<Integer, NavigableMap<Long, Double>>> plotted;

    LoggedSection(LoggedCurves logged, WorkerNames workerNames) {
        this.logged = logged;
        this.workerNames = workerNames;
        plotted = logged.plotted();
    }

    /** @param firstPlot the page's number of this section's first plot */
    String section(int firstPlot) {
        if (logged.names().isEmpty()) {
            return "";
        }
        StringBuilder html = new StringBuilder("""
                <section id="logged"><h2>Logged numbers</h2>
                <div class="scroll"><table>
                <thead><tr><th>name</th><th>last value</th><th>at step</th></tr></thead>
                <tbody>
                """);
        for (String name : logged.names()) {
            html.append("<tr><th scope=\"row\">%s</th><td>%s</td><td>%s</td></tr>\n"
                    .formatted(escape(name), NumberText.number(logged.last(name), 6), logged.lastStep(name)));
        }
        html.append("</tbody></table></div>\n");
        IntStream.range(0, plotted.size()).forEach(k -> html.append(Page.plot(firstPlot + k)));
        if (logged.lacksCurves()) {
            html.append("<p>The plots show at most %s names and %s workers. %s has all.</p>\n"
                    .formatted(LoggedCurves.NAMES_MAX, LoggedCurves.WORKERS_MAX, LoggedCsv.NAME));
        }
        return html + "</section>\n";
    }

    List<Plot> plots() {
        return plotted.keySet().stream()
                .map(name -> new Plot(
                        name + " against steps",
                        new Plot.Axis("steps", false),
                        new Plot.Axis(name, false),
                        curves(plotted.get(name))))
                .toList();
    }

    private List<Plot.Curve> curves(SortedMap<Integer, NavigableMap<Long, Double>> byWorker) {
        return byWorker.entrySet().stream()
                .map(each -> Plot.curve(
                        label(each.getKey()),
                        List.copyOf(each.getValue().entrySet()),
                        Map.Entry::getKey,
                        Map.Entry::getValue))
                .toList();
    }

    private String label(int worker) {
        return workerNames.label(worker);
    }
}
