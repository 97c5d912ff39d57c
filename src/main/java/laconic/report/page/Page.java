package laconic.report.page;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import laconic.compress.coding.Sha256;
import laconic.node.Column;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.IncidentMark;
import laconic.report.directory.NumberText;
import laconic.report.directory.Run;
import laconic.report.directory.SummaryJson;

/**
 * Writes a self-contained HTML page with text, tables, the runs' data as JSON, and the script that draws each {@code figure.chart}. The
 * page's security policy forbids all requests and all other scripts.
 */
public final class Page {
    /** Rows of data that a page carries at most; keeps the file below about 2 MB. */
    private static final int ROWS_MAX = 8_000;

    /** Each logged name is a further column, so a page may have room for fewer rows. */
    private static final int FURTHER_CELLS_MAX = 200_000;

    /** Marks that a page carries of a run. */
    private static final int MARKS_MAX = 1_000;

    /** Axis labels for papers, where they differ from the column's label. */
    private static final Map<Column, String> WRITTEN = Map.of(
            Column.GAP, "f(x) − f*",
            Column.LOSS, "f(x)",
            Column.GRAD_NORM_SQ, "‖∇f(x)‖²",
            Column.ROUND, "rounds");

    private static final List<Column> Y_AXES =
            List.of(Column.GAP, Column.LOSS, Column.GRAD_NORM_SQ, Column.ACCURACY, Column.CONSENSUS_DISTANCE);
    private static final List<Column> X_AXES = List.of(
            Column.UP_BITS, Column.DOWN_BITS, Column.GOSSIP_BITS, Column.THEORY_BITS, Column.WIRE_BYTES, Column.TIME_S);

    private static final List<String> DERIVED =
            List.of(Run.TOTAL_BITS, Run.BITS_PER_WORKER, Run.TOTAL_BYTES, Run.BYTES_PER_WORKER, Run.EPOCHS);

    private Page() {}

    /**
     * Writes a page atomically.
     *
     * @param labels of the runs
     * @param plots of the figures of class plot, in the order of their numbers
     * @param first the key of the explorer's initial x axis
     */
    static void write(
            Path file, String title, String body, List<Run> runs, List<String> labels, List<Plot> plots, String first)
            throws IOException {
        String script = resource("report/axes.js")
                + resource("report/chart.js")
                + resource("report/seeds.js")
                + resource("web/graph.js").replace("'use strict';\n", "")
                + resource("report/page.js");
        String html = """
                <!DOCTYPE html>
                <html lang="en">
                <head>
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <meta name="color-scheme" content="light dark">
                <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; \
                img-src data: blob:; script-src 'sha256-%s'">
                <title>%s</title>
                <style>%s</style>
                </head>
                <body>
                %s
                <script id="data" type="application/json">%s</script>
                <script>%s</script>
                </body>
                </html>
                """.formatted(
                        Base64.getEncoder().encodeToString(Sha256.of(script.getBytes(StandardCharsets.UTF_8))),
                        escape(title),
                        resource("report/report.css"),
                        body,
                        data(runs, labels, plots, first),
                        script);
        AtomicFile.write(file, html);
    }

    /** Text as HTML, safe between tags and inside double quotes. */
    public static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    /** Quantities to plot against, that at least one of the runs has. */
    public static List<String> xAxes(List<Run> runs) {
        List<String> keys = new ArrayList<>(List.of(Column.ROUND.key()));
        if (runs.stream().anyMatch(run -> run.totalBits(run.rows() - 1) > 0)) {
            keys.addAll(List.of(Run.TOTAL_BITS, Run.TOTAL_BYTES));
            if (runs.stream().anyMatch(run -> run.number("workers") > 0)) {
                keys.addAll(List.of(Run.BITS_PER_WORKER, Run.BYTES_PER_WORKER));
            }
        }
        if (runs.stream().anyMatch(run -> run.number("epochs_per_round") > 0)) {
            keys.add(Run.EPOCHS);
        }
        X_AXES.stream()
                .filter(column -> runs.stream().anyMatch(run -> run.everPositive(column)))
                .forEach(column -> keys.add(column.key()));
        return keys;
    }

    /** What the runs have sent: the papers count bits, and a script's author counts bytes. */
    public static String traffic(List<Run> runs) {
        return runs.stream().allMatch(Run::hasScript) ? Run.TOTAL_BYTES : Run.TOTAL_BITS;
    }

    /** Quantities to plot, that at least one of the runs has. */
    public static List<String> yAxes(List<Run> runs) {
        return Stream.concat(Y_AXES.stream().map(Column::key), further(runs))
                .filter(key -> runs.stream().anyMatch(run -> run.hasValues(key)))
                .toList();
    }

    private static Stream<String> further(List<Run> runs) {
        return runs.stream().flatMap(run -> run.further().stream()).distinct().sorted();
    }

    /** A grid of charts, one per pair of a quantity to plot (rows) and one to plot against (columns). */
    static String charts(List<String> ys, List<String> xs) {
        StringBuilder html = new StringBuilder("<div class=\"grid\">\n");
        for (String y : ys) {
            for (String x : xs) {
                html.append("<figure class=\"chart\" data-x=\"%s\" data-y=\"%s\"></figure>\n".formatted(x, y));
            }
        }
        return html.append("</div>\n").toString();
    }

    static String plot(int number) {
        return "<figure class=\"plot\" data-plot=\"" + number + "\"></figure>\n";
    }

    private static String data(List<Run> runs, List<String> labels, List<Plot> plots, String first) {
        List<int[]> selected = Downsampling.rows(runs, rowsMax(runs));
        ObjectNode json = SummaryJson.JSON.createObjectNode();
        ObjectNode columns = json.putObject("columns");
        for (Column column : Column.ALL) {
            Plot.Axis axis = axis(column.key(), runs);
            putColumn(
                    columns, column.key(), axis.label().equals(Losses.TRAINING) ? axis.label() : column.label(), axis);
        }
        Stream.concat(further(runs), DERIVED.stream())
                .forEach(name -> putColumn(columns, name, axis(name).label(), axis(name)));
        json.put("first", first).putPOJO("markers", CurveStyle.MARKERS).putPOJO("dashes", CurveStyle.DASHES);
        ArrayNode ofPlots = json.putArray("plots");
        plots.forEach(plot -> putPlot(ofPlots.addObject(), plot));
        json.putPOJO("x", xAxes(runs)).putPOJO("y", yAxes(runs));
        ArrayNode ofRuns = json.putArray("runs");
        for (int i = 0; i < runs.size(); i++) {
            putRun(ofRuns.addObject(), runs.get(i), labels.get(i), selected.get(i));
        }
        ArrayNode groups = json.putArray("groups");
        for (SeedGroup group : SeedGroup.of(runs)) {
            groups.addObject()
                    .put("label", group.label())
                    .putPOJO("members", group.members())
                    .put("style", group.style().number());
        }
        if (runs.size() == 1 && runs.get(0).peers() != null) {
            json.set("peers", runs.get(0).peers().json());
        }
        // Inside a script element only "<" could end the element.
        return json.toString().replace("<", "\\u003c");
    }

    /** As {@link #axis(String)}, with the name that the loss has in these runs. */
    public static Plot.Axis axis(String key, List<Run> runs) {
        return key.equals(Column.LOSS.key()) ? new Plot.Axis(Losses.name(runs), false) : axis(key);
    }

    /** The axis of a standard, problem-specific or derived column. */
    public static Plot.Axis axis(String key) {
        Column column = Column.of(key);
        boolean isBytes = key.equals(Run.TOTAL_BYTES) || key.equals(Run.BYTES_PER_WORKER);
        return column != null
                ? new Plot.Axis(WRITTEN.getOrDefault(column, column.label()), column.unit(), false)
                : new Plot.Axis(key.replace('_', ' '), isBytes ? "B" : key.contains("bits") ? "bit" : "", false);
    }

    private static void putColumn(ObjectNode columns, String key, String label, Plot.Axis axis) {
        columns.putObject(key)
                .put("label", label)
                .put("axis", axis.label())
                .put("unit", axis.unit())
                .put("geometric", SeedMean.isGeometric(key));
    }

    private static void putPlot(ObjectNode json, Plot plot) {
        json.put("title", plot.title());
        putAxis(json.putObject("x"), plot.x());
        putAxis(json.putObject("y"), plot.y());
        ArrayNode curves = json.putArray("curves");
        for (Plot.Curve curve : plot.curves()) {
            ObjectNode one = curves.addObject().put("label", curve.label());
            addNumbers(one.putArray("xs"), curve.x());
            addNumbers(one.putArray("ys"), curve.y());
            if (curve.low().length > 0) {
                addNumbers(one.putArray("lo"), curve.low());
                addNumbers(one.putArray("hi"), curve.high());
            }
        }
    }

    private static void putAxis(ObjectNode json, Plot.Axis axis) {
        String key = axis.equals(LoopSection.TIME)
                ? Column.TIME_S.key()
                : axis.label().replaceAll("\\W+", "_");
        json.put("key", key).put("label", axis.label()).put("unit", axis.unit()).put("log", axis.log());
    }

    private static int rowsMax(List<Run> runs) {
        int columns = runs.stream().mapToInt(run -> run.further().size()).max().orElse(0);
        return Math.clamp(FURTHER_CELLS_MAX / Math.max(1, columns), 100, ROWS_MAX);
    }

    private static void putRun(ObjectNode json, Run run, String label, int[] rows) {
        ObjectNode columns = json.put("label", label).put("rows", run.rows()).putObject("columns");
        Stream<String> keys = Stream.concat(Column.ALL.stream().map(Column::key), run.further().stream());
        Stream.concat(keys.filter(run::hasValues), Stream.of(Run.TOTAL_BITS)).forEach(key -> {
            double[] values = run.column(key);
            Arrays.stream(rows).mapToObj(row -> number(values[row])).forEach(columns.putArray(key)::addRawValue);
        });
        json.putRawValue("workers", number(run.number("workers")));
        json.putRawValue("epochs", number(run.number("epochs_per_round")));
        ArrayNode marks = json.putArray("marks");
        for (IncidentMark mark : run.marks().stream().limit(MARKS_MAX).toList()) {
            addNumbers(marks.addArray(), mark.round(), mark.timeS())
                    .add(mark.kind())
                    .add(mark.node());
        }
    }

    private static ArrayNode addNumbers(ArrayNode array, double... values) {
        Arrays.stream(values).mapToObj(Page::number).forEach(array::addRawValue);
        return array;
    }

    private static RawValue number(double value) {
        return new RawValue(Double.isFinite(value) ? NumberText.number(value, 9) : "null");
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Page.class.getResourceAsStream("/laconic/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
