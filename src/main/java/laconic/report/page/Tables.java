package laconic.report.page;

import static laconic.report.page.Page.escape;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.DoubleFunction;
import java.util.function.IntPredicate;
import laconic.node.Column;
import laconic.report.directory.NumberText;
import laconic.report.directory.Run;

/** Builds the HTML fragments that the report and comparison pages share: number tiles, the table of targets, and experiment files. */
public final class Tables {
    /** The target gaps for which the tables show the cost. */
    static final List<String> TARGETS = List.of("1e-2", "1e-4", "1e-6");

    private static final String SEEDS_NOTE = "<p class=\"note\">Of several seeds: their mean, ± half of its confidence"
            + " interval of 95 % in per cent of it.</p>\n";

    private Tables() {}

    static String tile(String label, String value) {
        return "<div><dt>%s</dt><dd>%s</dd></div>\n".formatted(escape(label), escape(value));
    }

    static final String NO_SCRIPT =
            "<noscript><p class=\"note\">The charts need JavaScript; the tables below hold the numbers.</p>"
                    + "</noscript>\n";

    static String experiment(String title, String text) {
        return text.isBlank()
                ? ""
                : "<details><summary>%s</summary>\n<pre>%s</pre></details>\n".formatted(escape(title), escape(text));
    }

    /**
     * A table.
     *
     * @param rows the header, then rows that begin with their name
     * @param best which rows are highlighted, counted from 0 below the header
     */
    static String table(List<List<String>> rows, IntPredicate best) {
        StringBuilder html = new StringBuilder("<div class=\"scroll\"><table>\n<thead><tr>");
        rows.get(0).forEach(name -> html.append("<th>%s</th>".formatted(escape(name))));
        html.append("</tr></thead>\n<tbody>\n");
        for (int r = 1; r < rows.size(); r++) {
            String tag = best.test(r - 1) ? "<td class=\"best\">%s</td>" : "<td>%s</td>";
            html.append(
                    "<tr><th scope=\"row\">%s</th>".formatted(escape(rows.get(r).get(0))));
            rows.get(r).stream().skip(1).forEach(cell -> html.append(tag.formatted(escape(cell))));
            html.append("</tr>\n");
        }
        return html.append("</tbody></table></div>").toString();
    }

    /** Whether any run has modelled or real time; otherwise all times are 0. */
    public static boolean timed(List<Run> runs) {
        return runs.stream().anyMatch(run -> run.everPositive(Column.TIME_S));
    }

    /** For each run and target gap: the rounds, bits and time to reach it. The minimum is highlighted. */
    static String targets(List<Run> runs, List<String> labels) {
        if (runs.stream().noneMatch(run -> run.hasValues(Column.GAP))) {
            return "";
        }
        boolean timed = timed(runs);
        StringBuilder html = new StringBuilder("<section><h2>Rounds")
                .append(timed ? ", bits and time" : " and bits")
                .append(" to a gap</h2>\n")
                .append("<div class=\"scroll\"><table>\n<thead><tr><th rowspan=\"2\">run</th>");
        for (String target : TARGETS) {
            html.append("<th colspan=\"%d\" class=\"group\">gap ≤ %s</th>".formatted(timed ? 3 : 2, target));
        }
        html.append("</tr>\n<tr>");
        String heads = "<th class=\"group\">rounds</th><th>total bits</th>" + (timed ? "<th>time</th>" : "");
        html.append(heads.repeat(TARGETS.size()));
        html.append("</tr></thead>\n<tbody>\n");
        List<List<String>> cells = new ArrayList<>();
        runs.forEach(run -> cells.add(new ArrayList<>()));
        for (String target : TARGETS) {
            double gap = Double.parseDouble(target);
            addColumn(cells, costs(runs, gap, Column.ROUND.key()), v -> NumberText.number(v, 15));
            addColumn(cells, costs(runs, gap, Run.TOTAL_BITS), v -> NumberText.quantity(v, "bit"));
            if (timed) {
                addColumn(cells, costs(runs, gap, Column.TIME_S.key()), NumberText::duration);
            }
        }
        for (int i = 0; i < runs.size(); i++) {
            html.append("<tr><th scope=\"row\">").append(escape(labels.get(i))).append("</th>");
            cells.get(i).forEach(html::append);
            html.append("</tr>\n");
        }
        List<SeedGroup> groups = SeedGroup.of(runs).stream()
                .filter(group -> group.members().size() > 1)
                .toList();
        groups.forEach(group -> html.append(seeds(group, runs, timed)));
        return html.append("</tbody></table></div>\n")
                .append(groups.isEmpty() ? "" : SEEDS_NOTE)
                .append("</section>\n")
                .toString();
    }

    /** The mean over a group's seeds ± half its 95 % confidence interval, in per cent; or how many seeds reach the target. */
    private static String seeds(SeedGroup group, List<Run> runs, boolean timed) {
        int count = group.members().size();
        StringBuilder html = new StringBuilder("<tr class=\"seeds\"><th scope=\"row\">%s, mean of %d seeds</th>"
                .formatted(escape(group.label()), count));
        for (String target : TARGETS) {
            double gap = Double.parseDouble(target);
            List<Run> converged = group.members().stream()
                    .map(runs::get)
                    .filter(run -> run.firstRowWithGap(gap).isPresent())
                    .toList();
            if (converged.size() < count) {
                html.append("<td colspan=\"%d\">%s</td>"
                        .formatted(timed ? 3 : 2, converged.isEmpty() ? "–" : converged.size() + " of " + count));
                continue;
            }
            html.append(estimate(costs(converged, gap, Column.ROUND.key()), v -> NumberText.number(v, 4)));
            html.append(estimate(costs(converged, gap, Run.TOTAL_BITS), v -> NumberText.quantity(v, "bit")));
            if (timed) {
                html.append(estimate(costs(converged, gap, Column.TIME_S.key()), NumberText::duration));
            }
        }
        return html.append("</tr>\n").toString();
    }

    /** Each run's value of a column when it reached a gap; NaN, whose text is a dash, if it has not. */
    private static double[] costs(List<Run> runs, double gap, String column) {
        return runs.stream()
                .mapToDouble(run -> {
                    OptionalInt row = run.firstRowWithGap(gap);
                    return row.isEmpty() ? Double.NaN : run.column(column)[row.getAsInt()];
                })
                .toArray();
    }

    private static String estimate(double[] values, DoubleFunction<String> text) {
        SeedMean mean = SeedMean.arithmetic(values);
        String share = NumberText.number(100 * (mean.high() / mean.value() - 1), 2);
        return "<td>%s ± %s %%</td>".formatted(escape(text.apply(mean.value())), share);
    }

    private static void addColumn(List<List<String>> cells, double[] values, DoubleFunction<String> text) {
        double best = Arrays.stream(values).filter(Double::isFinite).min().orElse(Double.NaN);
        for (int i = 0; i < values.length; i++) {
            String mark = values.length > 1 && values[i] == best ? " class=\"best\"" : "";
            cells.get(i).add("<td%s>%s</td>".formatted(mark, escape(text.apply(values[i]))));
        }
    }
}
