package laconic.report.page;

import static laconic.report.page.Page.escape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.node.Column;
import laconic.node.event.Count;
import laconic.report.directory.NumberText;
import laconic.report.directory.Run;
import laconic.report.directory.ValidationCsv;

/** Compares several runs: writes an HTML page with their curves overlaid, and formats a table for the terminal. */
public final class Comparison {
    private static final String TIME = "time";
    private static final String ENDED = "ended";
    private static final String BYTES = "total bytes";
    private static final String VALIDATION = Losses.VALIDATION;
    private static final String BEST_VALIDATION = "best validation loss";
    /** The dash stands for directories of earlier builds, which record no outcome. */
    private static final Set<String> ENDS_AS_ASKED = Set.of("stopped", "–");
    /** The tolerance within which two optima count as those of the same objective. */
    private static final double SAME = 1e-6;

    /** The columns of the table of runs, shared by the page and the terminal. */
    private static final Map<String, Function<Run, String>> FIELDS = new LinkedHashMap<>();

    static {
        FIELDS.put("method", Run::methodLabel);
        FIELDS.put("seed", run -> Long.toString(run.seed()));
        FIELDS.put("rounds", run -> NumberText.number(run.last(Column.ROUND), 15));
        FIELDS.put(ENDED, Comparison::end);
        FIELDS.put("loss", run -> NumberText.number(run.last(Column.LOSS), 8));
        FIELDS.put(VALIDATION, run -> NumberText.number(run.number(ValidationCsv.LAST), 6));
        FIELDS.put(BEST_VALIDATION, run -> NumberText.number(run.number(ValidationCsv.BEST), 6));
        FIELDS.put("gap", run -> NumberText.number(run.last(Column.GAP), 3));
        FIELDS.put("total bits", run -> NumberText.quantity(run.totalBits(run.rows() - 1), "bit"));
        FIELDS.put(BYTES, run -> NumberText.quantity(run.last(Run.TOTAL_BYTES), "B"));
        FIELDS.put(TIME, run -> NumberText.duration(run.last(Column.TIME_S)));
        FIELDS.put("rounds/s", run -> NumberText.number(run.number("rounds_per_second"), 4));
    }

    private Comparison() {}

    /** The run's outcome: stopped, diverged, interrupted or failed. */
    private static String end(Run run) {
        return run.outcome();
    }

    /** The table's columns for these runs; without time if none is modelled, and without validation if no trainer has any. */
    private static Map<String, Function<Run, String>> fields(List<Run> runs) {
        Map<String, Function<Run, String>> fields = new LinkedHashMap<>();
        boolean isTraining = Losses.name(runs).equals(Losses.TRAINING);
        FIELDS.forEach((name, field) -> fields.put(isTraining && name.equals("loss") ? Losses.TRAINING : name, field));
        if (runs.stream().noneMatch(Run::hasScript)) {
            fields.remove(BYTES);
        }
        if (!Tables.timed(runs)) {
            fields.remove(TIME);
        }
        if (runs.stream().allMatch(run -> ENDS_AS_ASKED.contains(end(run)))) {
            fields.remove(ENDED);
        }
        if (runs.stream().noneMatch(run -> run.summary().containsKey(ValidationCsv.LAST))) {
            fields.remove(VALIDATION);
            fields.remove(BEST_VALIDATION);
        }
        return fields;
    }

    /**
     * Writes the self-contained page atomically.
     *
     * @throws IllegalArgumentException if there is no run
     */
    public static void write(List<Run> runs, Path file) throws IOException {
        String head = "<header>\n<p class=\"eyebrow\">Laconic comparison</p>\n<h1>" + runs.size()
                + (runs.size() == 1 ? " run" : " runs") + "</h1>\n<p class=\"meta\">"
                + escape(String.join(
                        " · ", runs.stream().map(Run::methodLabel).distinct().toList()))
                + "</p>\n</header>\n<main>\n";
        List<Plot> plots = ofTrainers(runs);
        String own =
                plots.isEmpty() ? "" : "<section><h2>The trainers' evaluations</h2>\n" + Page.plot(0) + "</section>\n";
        write("Comparison of " + Count.of(runs.size(), "run") + " – Laconic", head + own, plots, runs, file);
    }

    /** One plot, or none if no trainer has evaluated. */
    private static List<Plot> ofTrainers(List<Run> runs) {
        List<String> labels = labels(runs);
        List<Plot.Curve> curves = IntStream.range(0, runs.size())
                .filter(i -> !runs.get(i).validations().isEmpty())
                .mapToObj(i -> new Plot.Curve(
                        labels.get(i),
                        runs.get(i).validated().column(Run.TOTAL_BYTES),
                        runs.get(i).validated().column(Column.LOSS)))
                .toList();
        Plot.Axis loss = new Plot.Axis(VALIDATION, false);
        return curves.isEmpty()
                ? List.of()
                : List.of(new Plot("validation loss against bytes", Page.axis(Run.TOTAL_BYTES), loss, curves));
    }

    /** Sentences on the page's curves of the loss. */
    public static List<String> remarksOnCurves(List<Run> runs) {
        return Losses.areOfTrainers(runs) ? Losses.remarksOfTrainers(runs) : Losses.remarks(runs, Column.LOSS.key());
    }

    /**
     * Writes a comparison page with a custom head.
     *
     * @param head the page's HTML up to and including the first content of {@code main}
     * @param plots of the figures in it
     */
    static void write(String title, String head, List<Plot> plots, List<Run> runs, Path file) throws IOException {
        List<String> labels = labels(runs);
        StringBuilder experiments = new StringBuilder();
        for (int i = 0; i < runs.size(); i++) {
            experiments.append(Tables.experiment(labels.get(i), runs.get(i).experiment()));
        }
        String body = head
                + "<section id=\"explorer\" aria-label=\"Convergence\"></section>\n"
                + Tables.NO_SCRIPT
                + Stream.concat(Stream.of(remark(runs)), remarksOnCurves(runs).stream())
                        .filter(each -> !each.isEmpty())
                        .map(each -> "<p class=\"note\">" + escape(each) + "</p>\n")
                        .collect(Collectors.joining())
                + Tables.targets(runs, labels)
                + runTable(runs, labels)
                + "<section><h2>At a glance</h2>\n"
                + Page.charts(RunReport.convergence(runs), RunReport.overviewAxes(runs))
                + "</section>\n<section><h2>Traffic and participation</h2>\n"
                + Page.charts(operations(runs), List.of(Column.ROUND.key()))
                + "</section>\n"
                + (experiments.isEmpty() ? "" : "<section><h2>Experiments</h2>\n" + experiments + "</section>\n")
                + "</main>\n";
        Page.write(file, title, body, runs, labels, plots, Page.traffic(runs));
    }

    /** The runs as plain text: final numbers, then rounds, bits and time to each target gap. */
    public static String table(List<Run> runs) {
        List<String> labels = labels(runs);
        Map<String, Function<Run, String>> targets = new LinkedHashMap<>();
        for (String target : Tables.TARGETS) {
            targets.put("gap <= " + target, run -> reached(run, Double.parseDouble(target), Tables.timed(runs)));
        }
        boolean gaps = runs.stream().anyMatch(run -> run.hasValues(Column.GAP));
        // A terminal may support only ASCII.
        String remark = gaps ? remark(runs) : "";
        return (aligned(rows(runs, labels, fields(runs)))
                        + (gaps ? "\n" + aligned(rows(runs, labels, targets)) : "")
                        + (remark.isEmpty() ? "" : "\n" + remark + "\n"))
                .replace('–', '-');
    }

    /** A warning that the gaps are of different objectives; else empty. */
    public static String remark(List<Run> runs) {
        double[] optima = runs.stream()
                .mapToDouble(run -> run.number("optimum"))
                .filter(Double::isFinite)
                .sorted()
                .toArray();
        if (optima.length == 0 || isSame(optima[0], optima[optima.length - 1])) {
            return "";
        }
        boolean seedsDiffer =
                SeedGroup.of(runs).stream().anyMatch(group -> group.members().size() > 1)
                        && runs.stream()
                                .allMatch(run -> runs.stream()
                                        .filter(other -> other.seed() == run.seed())
                                        .allMatch(other -> isSame(other.number("optimum"), run.number("optimum"))));
        return "These runs do not minimise one function: its least value goes from " + NumberText.number(optima[0], 4)
                + " to " + NumberText.number(optima[optima.length - 1], 4)
                + (seedsDiffer
                        ? ". The seed also draws the data or their split; data-seed = 1 gives all seeds the same."
                        : ".");
    }

    private static boolean isSame(double one, double other) {
        return Math.abs(one - other) <= SAME * Math.max(1, Math.abs(one));
    }

    /** The runs' names, with methods or settings added where names repeat. If all runs share one name, their methods replace it. */
    static List<String> names(List<Run> runs) {
        List<String> names = runs.stream().map(Run::name).toList();
        List<String> methods = runs.stream().map(Run::methodLabel).toList();
        boolean methodsDistinguish = names.stream().distinct().count() == 1
                && methods.stream().distinct().count() > 1;
        return RunDifferences.added(runs, methodsDistinguish ? methods : distinguished(names, methods::get));
    }

    /** Names that tell the runs apart, by the seed or a number where nothing else does. */
    public static List<String> labels(List<Run> runs) {
        if (runs.isEmpty()) {
            throw new IllegalArgumentException("a comparison needs at least one run");
        }
        List<String> labels =
                distinguished(names(runs), i -> "seed " + runs.get(i).seed());
        return distinguished(labels, i -> "no. " + (i + 1));
    }

    /** Appends {@code by} to duplicate labels where it distinguishes them. */
    private static List<String> distinguished(List<String> labels, IntFunction<String> by) {
        return IntStream.range(0, labels.size())
                .mapToObj(i -> {
                    String label = labels.get(i);
                    boolean differs = IntStream.range(0, labels.size())
                            .anyMatch(j ->
                                    labels.get(j).equals(label) && !by.apply(j).equals(by.apply(i)));
                    return differs ? label + ", " + by.apply(i) : label;
                })
                .toList();
    }

    private static List<String> operations(List<Run> runs) {
        List<String> charts = new ArrayList<>();
        if (runs.stream().anyMatch(run -> run.totalBits(run.rows() - 1) > 0)) {
            charts.add(Page.traffic(runs));
        }
        for (Column column : List.of(Column.TIME_S, Column.RESPONDERS, Column.RESYNCS, Column.STALENESS_MAX)) {
            if (runs.stream().anyMatch(run -> run.everPositive(column))) {
                charts.add(column.key());
            }
        }
        return charts;
    }

    private static String runTable(List<Run> runs, List<String> labels) {
        Map<String, Function<Run, String>> fields = fields(runs);
        fields.put("digest", run -> run.text("digest"));
        return "<section><h2>Final numbers</h2>\n" + Tables.table(rows(runs, labels, fields), r -> false)
                + "</section>\n";
    }

    /** The names of the columns, then a row for each run. */
    private static List<List<String>> rows(
            List<Run> runs, List<String> labels, Map<String, Function<Run, String>> fields) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(Stream.concat(Stream.of("run"), fields.keySet().stream()).toList());
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            Stream<String> cells = fields.values().stream().map(field -> field.apply(run));
            rows.add(Stream.concat(Stream.of(labels.get(i)), cells).toList());
        }
        return rows;
    }

    private static String reached(Run run, double target, boolean timed) {
        OptionalInt row = run.firstRowWithGap(target);
        if (row.isEmpty()) {
            return "–";
        }
        int i = row.getAsInt();
        return "round " + NumberText.number(run.column(Column.ROUND)[i], 15) + ", "
                + NumberText.quantity(run.totalBits(i), "bit")
                + (timed ? ", " + NumberText.duration(run.column(Column.TIME_S)[i]) : "");
    }

    static String aligned(List<List<String>> rows) {
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int c = 0; c < row.size(); c++) {
                int column = c;
                int width = rows.stream()
                        .mapToInt(other -> other.get(column).length())
                        .max()
                        .orElse(0);
                String pad = " ".repeat(width - row.get(c).length());
                // Names on the left, numbers on the right.
                line.append(c == 0 ? row.get(c) + pad : "  " + pad + row.get(c));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
