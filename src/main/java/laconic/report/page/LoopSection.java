package laconic.report.page;

import static laconic.report.page.Page.escape;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.Percentages;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;
import laconic.report.directory.NumberText;

/** Builds the section of a run's HTML report on its training loops; empty for a run without them. */
final class LoopSection {

    static final Plot.Axis TIME = new Plot.Axis("time (s)", false);

    private static final int POINTS_MAX = 2000;

    /** With more workers a plot has only their median and range, and the table is folded. */
    private static final int CURVES_MAX = 8;

    private static final int FINDINGS_MAX = 8;

    private final LoopProgress progress;
    private final LoopProgress workers;
    private final Map<Integer, Double> stepShares;

    private final List<Validation> validations;

    private final WorkerNames names;

    /** By {@link WorkerNames#label}. */
    private final Map<String, Long> percentages;

    LoopSection(LoopProgress progress, List<Validation> validations, WorkerNames names) {
        this.names = names;
        this.validations = validations;
        this.progress = progress;
        workers = progress.merged();
        stepShares = progress.shares();
        percentages =
                Percentages.of(stepShares.keySet().stream().collect(Collectors.toMap(names::label, stepShares::get)));
    }

    boolean isEmpty() {
        return workers.lines().isEmpty();
    }

    String tiles() {
        Validation last = validations.isEmpty()
                ? new Validation(0, workers.mean(Field.VALIDATION_LOSS), Double.NaN)
                : validations.getLast();
        return tile("Validation loss", last.loss(), value -> NumberText.number(value, 4))
                // A trainer may report a share, or percent.
                + tile(
                        "Validation accuracy",
                        last.accuracy(),
                        value -> NumberText.number(value > 1 ? value : 100 * value, 4) + " %")
                + tile("Training loss", progress.atEnd().trainLoss(), value -> NumberText.number(value, 4))
                + tile("Steps", progress.atEnd().position(Field.STEP), value -> NumberText.number(value, 15))
                + tile("Epochs", progress.atEnd().position(Field.EPOCH), value -> NumberText.number(value, 3))
                + tile("Samples per second", workers.sum(Field.SAMPLES_PER_S), value -> NumberText.quantity(value, ""))
                + tile("Tokens per second", workers.sum(Field.TOKENS_PER_S), value -> NumberText.quantity(value, ""))
                + tile("Workers train", workers.mean(Field.TRAIN_SHARE), value -> percent(value) + " of the time")
                + tile("Sync interval", workers.turn(), LoopSection::steps)
                + tile("Busiest worker sends", workers.max(Field.SENT_MBIT_PER_S), LoopSection::rate);
    }

    private static String tile(String label, double value, DoubleFunction<String> text) {
        return Double.isNaN(value) ? "" : Tables.tile(label, text.apply(value));
    }

    private static String percent(double share) {
        return Double.isNaN(share) ? "–" : Math.round(100 * share) + " %";
    }

    /** A trainer's validation curves, the workers' training loss, and their table. */
    String sections() {
        int first = validationPlots().size();
        StringBuilder html = new StringBuilder();
        if (first > 0) {
            html.append("<section id=\"validation\"><h2>Validation</h2>\n");
            IntStream.range(0, first).forEach(number -> html.append(Page.plot(number)));
            html.append("</section>\n");
        }
        if (isEmpty()) {
            return html.toString();
        }
        if (!trainingPlots().isEmpty()) {
            html.append("<section><h2>Training</h2>\n" + Page.plot(first) + "</section>\n");
        }
        int shares = first + trainingPlots().size();
        html.append("<section id=\"workers\"><h2>Workers</h2>\n");
        workers.findings().values().stream()
                .limit(FINDINGS_MAX)
                .forEach(each -> html.append("<p class=\"finding\">%s</p>\n".formatted(escape(names.in(each)))));
        html.append(hasMany() ? "<details><summary>All " + workers.lines().size() + " workers</summary>\n" : "");
        html.append("""
                <div class="scroll"><table>
                <thead><tr><th>worker</th><th>steps</th><th>time of a step</th>\
                <th class="shares"><i class="train"></i>trains <i class="link"></i>waits for the exchange \
                <i class="peers"></i>waits for others</th><th>trains</th><th>link busy</th>\
                <th>sends</th><th>sync interval</th><th>round trip</th></tr></thead>
                <tbody>
                """);
        workers.lines().forEach(line -> html.append(row(line)));
        html.append("</tbody></table></div>\n")
                .append(hasMany() ? "</details>\n" : "")
                .append(sharePlots().isEmpty() ? "" : Page.plot(shares))
                .append("</section>\n");
        if (hasRounds()) {
            html.append("<section id=\"course\"><h2>The run over time</h2>\n");
            IntStream.range(shares + sharePlots().size(), plots().size())
                    .forEach(number -> html.append(Page.plot(number)));
            html.append("</section>\n");
        }
        return html.toString();
    }

    /** False for asynchronous gossip, and for the run of an earlier release. */
    boolean hasRounds() {
        return !Double.isNaN(workers.max(Field.ROUND));
    }

    private List<Plot> coursePlots() {
        return Stream.of(
                        coursePlot("Training loss", "training loss", LoopProgress::trainLoss),
                        coursePlot("Steps", "steps", each -> each.position(Field.STEP)),
                        coursePlot("Rounds", "rounds", each -> each.max(Field.ROUND)),
                        coursePlot(
                                "The peers' distance",
                                "distance from the mean (% of its way)",
                                each -> 100 * each.max(Field.PEER_DISTANCE_SHARE)),
                        coursePlot("Traffic", "sent by all workers (Mbit/s)", each -> each.sum(Field.SENT_MBIT_PER_S)))
                .filter(plot -> hasRounds() && plot.curves().get(0).x().length > 0)
                .toList();
    }

    private Plot coursePlot(String name, String axis, ToDoubleFunction<LoopProgress> figure) {
        List<Map.Entry<Double, Double>> points =
                thinned(List.copyOf(progress.overTime(figure).entrySet()));
        return new Plot(
                name + " against time",
                TIME,
                new Plot.Axis(axis, false),
                List.of(Plot.curve(axis, points, Map.Entry::getKey, Map.Entry::getValue)));
    }

    /** At most {@link #POINTS_MAX} of the points, with the last one. */
    private static <T> List<T> thinned(List<T> points) {
        int stride = points.size() / POINTS_MAX + 1;
        return IntStream.range(0, points.size())
                .filter(k -> (points.size() - 1 - k) % stride == 0)
                .mapToObj(points::get)
                .toList();
    }

    private String row(LoopProgress.Line line) {
        return """
                <tr><th scope="row">%s</th><td>%s</td>%s<td><div class="bar">%s%s%s</div></td><td>%s</td>%s<td>%s</td><td>%s</td><td>%s</td></tr>
                """.formatted(
                        escape(names.label(line.worker())),
                        workers.isDealt() ? stepShare(line.worker()) : NumberText.number(line.get(Field.STEP), 15),
                        cell(NumberText.duration(line.get(Field.STEP_S)), workers.isSlow(line)),
                        bar("train", line.get(Field.TRAIN_SHARE)),
                        bar("link", line.get(Field.LINK_WAIT_SHARE)),
                        bar("peers", line.get(Field.PEER_WAIT_SHARE)),
                        percent(line.get(Field.TRAIN_SHARE)),
                        cell(percent(line.get(Field.LINK_BUSY_SHARE)), workers.hasSlowLink(line)),
                        rate(line.get(Field.SENT_MBIT_PER_S)),
                        steps(line.get(Field.TURN_STEPS)),
                        measure(1000 * line.get(Field.ROUND_TRIP_S), "ms"));
    }

    private boolean hasMany() {
        return workers.lines().size() > CURVES_MAX;
    }

    private String stepShare(int worker) {
        double share = stepShares.getOrDefault(worker, 0.0);
        return hasMany()
                ? NumberText.number(100 * share, 2) + " %"
                : percentages.getOrDefault(names.label(worker), 0L) + " %";
    }

    private static String steps(double count) {
        return measure(count, NumberText.number(count, 3).equals("1") ? "step" : "steps");
    }

    private static String rate(double megabits) {
        return megabits > 0 && megabits < 0.01
                ? NumberText.quantity(1e6 * megabits, "bit/s")
                : measure(megabits, "Mbit/s");
    }

    private static String measure(double value, String unit) {
        return Double.isNaN(value) ? "–" : NumberText.number(value, 3) + " " + unit;
    }

    private static String cell(String text, boolean slow) {
        return (slow ? "<td class=\"slow\">slow: " : "<td>") + text + "</td>";
    }

    private static String bar(String kind, double share) {
        return "<i class=\"" + kind + "\" style=\"width:" + NumberText.number(100 * share, 3) + "%\"></i>";
    }

    /** In the order of the page. */
    List<Plot> plots() {
        return Stream.of(validationPlots(), trainingPlots(), sharePlots(), coursePlots())
                .flatMap(List::stream)
                .toList();
    }

    private List<Plot> validationPlots() {
        return Stream.concat(validationPlot("loss", Validation::loss), validationPlot("accuracy", Validation::accuracy))
                .toList();
    }

    private Stream<Plot> validationPlot(String name, ToDoubleFunction<Validation> value) {
        List<Validation> known = validations.stream()
                .filter(each -> Double.isFinite(value.applyAsDouble(each)))
                .toList();
        return known.isEmpty()
                ? Stream.empty()
                : Stream.of(new Plot(
                        "Validation " + name + " against steps",
                        new Plot.Axis("steps", false),
                        new Plot.Axis("validation " + name, false),
                        List.of(Plot.curve("validation " + name, known, Validation::step, value))));
    }

    /** What each worker adds, if the workers train at their own pace. The plot ends before the report with the last step, in which a worker may have had none. */
    private List<Plot> sharePlots() {
        double end = progress.lines().stream()
                .filter(line -> line.get(Field.DONE) >= 1)
                .mapToDouble(line -> line.get(Field.TIME_S))
                .reduce(timeOfLastStep(), Math::min);
        boolean hasEarlier = progress.min(Field.TIME_S) < end;
        return workerPlots(
                "Each worker's share of the steps",
                TIME,
                new Plot.Axis("share of the steps (%)", false),
                line -> line.get(Field.TIME_S),
                line -> hasEarlier && line.get(Field.TIME_S) >= end ? Double.NaN : 100 * line.get(Field.STEP_SHARE));
    }

    /** The time from which the run's step no longer rises, as after a {@code break}. */
    private double timeOfLastStep() {
        NavigableMap<Double, Double> steps = progress.overTime(report -> report.max(Field.STEP));
        return steps.descendingKeySet().stream()
                .takeWhile(time -> steps.get(time) >= steps.lastEntry().getValue())
                .reduce(progress.max(Field.TIME_S), Math::min);
    }

    /** Each worker's training loss, if the script logs it. */
    private List<Plot> trainingPlots() {
        return workerPlots(
                "Training loss against steps",
                new Plot.Axis("steps", false),
                new Plot.Axis("training loss", false),
                line -> line.get(Field.STEP),
                line -> line.get(Field.TRAIN_LOSS));
    }

    /** One plot of the workers' curves; none if no line has y. */
    private List<Plot> workerPlots(
            String title,
            Plot.Axis across,
            Plot.Axis up,
            ToDoubleFunction<LoopProgress.Line> x,
            ToDoubleFunction<LoopProgress.Line> y) {
        List<Plot.Curve> curves =
                hasMany() ? WorkerSpread.curves(thinned(WorkerSpread.reports(progress, y)), x, y) : curveOfEach(x, y);
        return curves.isEmpty() ? List.of() : List.of(new Plot(title, across, up, curves));
    }

    private List<Plot.Curve> curveOfEach(ToDoubleFunction<LoopProgress.Line> x, ToDoubleFunction<LoopProgress.Line> y) {
        List<Plot.Curve> curves = new ArrayList<>();
        progress.byWorker().forEach((worker, lines) -> {
            List<LoopProgress.Line> known = lines.stream()
                    .filter(line -> line.get(Field.WINDOW_S) > 0 && !Double.isNaN(y.applyAsDouble(line)))
                    .toList();
            if (!known.isEmpty()) {
                List<Point> points = points(thinned(known), absences(lines), x, y);
                curves.add(Plot.curve(names.label(worker), points, Point::x, Point::y));
            }
        });
        return curves;
    }

    private record Point(double x, double y) {}

    /** The times of the reports that lack the worker of these lines. */
    private NavigableSet<Double> absences(List<LoopProgress.Line> lines) {
        NavigableSet<Double> times = new TreeSet<>();
        progress.lines().forEach(line -> times.add(line.get(Field.TIME_S)));
        lines.forEach(line -> times.remove(line.get(Field.TIME_S)));
        return times;
    }

    /** A point without x and y interrupts the curve at each absence. */
    private static List<Point> points(
            List<LoopProgress.Line> lines,
            NavigableSet<Double> absences,
            ToDoubleFunction<LoopProgress.Line> x,
            ToDoubleFunction<LoopProgress.Line> y) {
        List<Point> points = new ArrayList<>();
        double before = lines.get(0).get(Field.TIME_S);
        for (LoopProgress.Line line : lines) {
            Double absence = absences.higher(before);
            before = line.get(Field.TIME_S);
            if (absence != null && absence < before) {
                points.add(new Point(Double.NaN, Double.NaN));
            }
            points.add(new Point(x.applyAsDouble(line), y.applyAsDouble(line)));
        }
        return points;
    }
}
