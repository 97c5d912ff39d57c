package laconic.research.figures;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import laconic.experiment.Experiment;
import laconic.node.Column;
import laconic.report.directory.NumberText;
import laconic.report.directory.Run;
import laconic.report.page.Losses;
import laconic.report.page.Page;
import laconic.report.page.SeedGroup;
import laconic.report.page.SeedMean;
import laconic.report.page.Tables;

/** Formats the results of several runs as a LaTeX table for a paper. */
public final class PaperTable {

    /** Smaller relative differences between seeds are rounding errors. */
    private static final double ROUNDING = 1e-12;

    /** Significant digits of a mean; its interval ends at the same decimal. */
    private static final int DIGITS = 3;

    private PaperTable() {}

    /**
     * A booktabs table of each run's cost to reach its target gap. A run that missed it gets a dash and its final gap. Runs without a
     * target show their total cost.
     */
    public static String of(List<Run> runs, Legend legend) {
        List<SeedGroup> groups = legend.of(runs);
        double target = target(runs);
        boolean gaps = runs.stream().anyMatch(run -> run.hasValues(Column.GAP));
        boolean timed = Tables.timed(runs);
        boolean missed = runs.stream().anyMatch(run -> row(run, target) < 0);
        String traffic = Page.traffic(runs);
        double most = runs.stream().mapToDouble(run -> run.last(traffic)).max().orElse(0);
        int power = (int) Math.max(0, Math.min(3, Math.floor(Math.log10(Math.max(1, most)) / 3)));
        double factor = Math.pow(10, 3 * power);
        int costs = timed ? 3 : 2;
        boolean ends = missed || Double.isNaN(target);
        Column last = gaps ? Column.GAP : Column.LOSS;
        boolean hasScripts = runs.stream().anyMatch(Run::hasScript);
        String result = gaps ? "$f(x) - f^\\star$" : hasScripts ? Losses.name(runs) : "$f(x)$";
        StringBuilder text = new StringBuilder("% \\usepackage{booktabs}\n")
                .append(Latex.comment(SeedSpread.MEAN.caption(runs, (gaps && ends ? Column.GAP : Column.LOSS).key())))
                .append("\\begin{tabular}{@{}l*{" + (costs + (ends ? 1 : 0)) + "}{@{\\quad}r}@{}}\n\\toprule\n");
        if (!Double.isNaN(target)) {
            text.append(" & \\multicolumn{" + costs + "}{@{\\quad}c" + (ends ? "" : "@{}") + "}{to " + result
                    + " $\\le "
                    + power(target) + "$}" + (ends ? " & at the end" : "") + " \\\\\n\\cmidrule(lr){2-" + (costs + 1)
                    + "}" + (ends ? "\\cmidrule(l){" + (costs + 2) + "-" + (costs + 2) + "}" : "") + "\n");
        }
        text.append(" & rounds & " + NumberText.PREFIXES[power]
                        + Page.axis(traffic).unit())
                .append(timed ? " & s" : "")
                .append(ends ? " & " + result : "")
                .append(" \\\\\n\\midrule\n");
        for (SeedGroup group : groups) {
            List<Run> own = group.members().stream().map(runs::get).toList();
            long reached = own.stream().filter(run -> row(run, target) >= 0).count();
            text.append(Latex.escape(group.label()));
            if (reached == own.size()) {
                text.append(cell(own, Column.ROUND, run -> run.column(Column.ROUND)[row(run, target)]))
                        .append(cell(own, Column.UP_BITS, run -> run.column(traffic)[row(run, target)] / factor));
                if (timed) {
                    text.append(cell(own, Column.TIME_S, run -> run.column(Column.TIME_S)[row(run, target)]));
                }
            } else if (reached == 0) {
                text.append(" & --".repeat(costs));
            } else {
                text.append(" & \\multicolumn{" + costs + "}{@{\\quad}c}{" + reached + " of " + own.size() + " seeds}");
            }
            text.append(ends ? cell(own, last, run -> run.last(last)) : "").append(" \\\\\n");
        }
        return text.append("\\bottomrule\n\\end{tabular}\n").toString();
    }

    /** The largest {@code stop.gap} of the runs; NaN if none has one. */
    private static double target(List<Run> runs) {
        return runs.stream()
                .map(run -> Experiment.values(run.experiment()).get("stop.gap"))
                .filter(gap -> gap != null)
                .mapToDouble(Double::parseDouble)
                .max()
                .orElse(Double.NaN);
    }

    /** The row in which a run reached the target; the last row without a target; -1 if the run missed it. */
    private static int row(Run run, double target) {
        return Double.isNaN(target)
                ? run.rows() - 1
                : run.firstRowWithGap(target).orElse(-1);
    }

    private static String cell(List<Run> runs, Column column, ToDoubleFunction<Run> value) {
        SeedMean mean =
                SeedMean.of(column.key(), runs.stream().mapToDouble(value).toArray());
        if (!Double.isFinite(mean.value())) {
            return " & diverged";
        }
        int exponent = mean.value() > 0 ? (int) Math.floor(Math.log10(mean.value())) : 0;
        boolean plain = exponent >= -2 && exponent < 5;
        double factor = plain ? 1 : Math.pow(10, exponent);
        int decimals = column == Column.ROUND ? 0 : plain ? Math.max(0, DIGITS - 1 - exponent) : DIGITS - 1;
        String number = fixed(mean.value() / factor, decimals);
        double half = mean.high() - mean.value();
        if (half > ROUNDING * mean.value() && SeedMean.isGeometric(column.key())) {
            number += "\\ [" + NumberText.number(mean.low() / factor, 2) + ", "
                    + NumberText.number(mean.high() / factor, 2) + "]";
        } else if (2 * half / factor >= Math.pow(10, -decimals)) {
            number += " \\pm " + fixed(half / factor, decimals);
            number = plain ? number : "(" + number + ")";
        }
        return " & $" + number + (plain ? "" : " \\cdot 10^{" + exponent + "}") + "$";
    }

    private static String fixed(double value, int decimals) {
        return String.format(Locale.ROOT, "%." + decimals + "f", value);
    }

    /** A number above 0, as a power of ten where it is far from 1. */
    private static String power(double value) {
        int exponent = (int) Math.floor(Math.log10(value) + 1e-12);
        String factor = NumberText.number(value / Math.pow(10, exponent), DIGITS);
        return exponent >= -2 && exponent < 5
                ? NumberText.number(value, DIGITS)
                : (factor.equals("1") ? "" : factor + " \\cdot ") + "10^{" + exponent + "}";
    }
}
