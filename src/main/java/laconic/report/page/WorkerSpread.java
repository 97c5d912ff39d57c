package laconic.report.page;

import java.util.List;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.LoopProgress.Line;

/** Three curves for a figure of many workers: the median, the lowest and the highest. */
final class WorkerSpread {

    private WorkerSpread() {}

    /** The lines that have a new value of y, in one list for each time. */
    static List<List<Line>> reports(LoopProgress progress, ToDoubleFunction<Line> y) {
        return List.copyOf(progress.lines().stream()
                .filter(line -> line.get(Field.WINDOW_S) > 0 && !Double.isNaN(y.applyAsDouble(line)))
                .collect(Collectors.groupingBy(line -> line.get(Field.TIME_S), TreeMap::new, Collectors.toList()))
                .values());
    }

    /** Empty without reports. */
    static List<Plot.Curve> curves(List<List<Line>> reports, ToDoubleFunction<Line> x, ToDoubleFunction<Line> y) {
        double[] across = quantiles(reports, x, 0.5);
        return reports.isEmpty()
                ? List.of()
                : List.of(
                        new Plot.Curve("the workers' median", across, quantiles(reports, y, 0.5)),
                        new Plot.Curve("lowest", across, quantiles(reports, y, 0)),
                        new Plot.Curve("highest", across, quantiles(reports, y, 1)));
    }

    private static double[] quantiles(List<List<Line>> reports, ToDoubleFunction<Line> figure, double share) {
        return reports.stream()
                .map(lines -> lines.stream().mapToDouble(figure).sorted().toArray())
                .mapToDouble(sorted -> sorted[(int) (share * (sorted.length - 1))])
                .toArray();
    }
}
