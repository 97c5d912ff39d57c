package laconic.research.figures;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import laconic.report.directory.Run;
import laconic.report.page.Downsampling;
import laconic.report.page.Page;
import laconic.report.page.Plot;
import laconic.report.page.SeedGroup;
import laconic.report.page.SeedMean;

/** How a plot combines runs with several seeds: mean, median or one curve each. {@code seeds.js} does the same on HTML pages. */
public enum SeedSpread {
    /** Their {@link SeedMean} and its confidence interval. */
    MEAN,
    /** Their median, and the quartiles. */
    MEDIAN,
    /** A curve for each. */
    EACH;

    private static final int POINTS_MAX = 240;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The caption's note on which statistic of {@code column} is shown over how many seeds; empty if each curve is one run. */
    public String caption(List<Run> runs, String column) {
        IntSummaryStatistics seeds = SeedGroup.of(runs).stream()
                .mapToInt(group -> group.members().size())
                .summaryStatistics();
        if (seeds.getMax() == 1 || this == EACH) {
            return "";
        }
        String over = " over " + (seeds.getMin() < seeds.getMax() ? "up to " : "") + seeds.getMax() + " seeds";
        return this == MEDIAN
                ? "Medians" + over + " with their quartiles."
                : "Means" + over
                        + (SeedMean.isGeometric(column)
                                ? " (geometric for " + Page.axis(column).label() + ")"
                                : "")
                        + " with confidence intervals of 95 %.";
    }

    /**
     * Combines curves into one that is as long as the longest. A run that ended earlier counts with its last value from there on.
     *
     * @param curves at least two, with ascending x
     * @param column whose values they have
     */
    Plot.Curve of(String label, List<Plot.Curve> curves, String column) {
        double first = curves.stream().mapToDouble(each -> each.x()[0]).max().orElseThrow();
        double last = curves.stream()
                .mapToDouble(each -> each.x()[each.x().length - 1])
                .max()
                .orElseThrow();
        double[] own = curves.stream()
                .flatMapToDouble(each -> Arrays.stream(each.x()))
                .filter(x -> x >= first && x <= last)
                .sorted()
                .distinct()
                .toArray();
        List<SeedMean> middles = new ArrayList<>();
        double[] places = Arrays.stream(Downsampling.places(own.length, POINTS_MAX))
                .mapToDouble(i -> own[i])
                .toArray();
        for (double x : places) {
            middles.add(middle(
                    column, curves.stream().mapToDouble(each -> at(each, x)).toArray()));
        }
        return new Plot.Curve(
                label,
                places,
                middles.stream().mapToDouble(SeedMean::value).toArray(),
                middles.stream().mapToDouble(SeedMean::low).toArray(),
                middles.stream().mapToDouble(SeedMean::high).toArray(),
                null);
    }

    /** The value at x, by linear interpolation. */
    private static double at(Plot.Curve curve, double x) {
        if (x >= curve.x()[curve.x().length - 1]) {
            return curve.y()[curve.y().length - 1];
        }
        int found = Arrays.binarySearch(curve.x(), x);
        if (found >= 0) {
            return curve.y()[found];
        }
        int next = -found - 1;
        double share = (x - curve.x()[next - 1]) / (curve.x()[next] - curve.x()[next - 1]);
        return curve.y()[next - 1] + share * (curve.y()[next] - curve.y()[next - 1]);
    }

    /** The middle, and the ends of the band. */
    private SeedMean middle(String column, double[] values) {
        if (this == MEAN) {
            return SeedMean.of(column, values);
        }
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return new SeedMean(quantile(sorted, 0.5), quantile(sorted, 0.25), quantile(sorted, 0.75));
    }

    private static double quantile(double[] sorted, double share) {
        double at = share * (sorted.length - 1);
        int below = (int) at;
        return sorted[below] + (at - below) * (sorted[Math.min(below + 1, sorted.length - 1)] - sorted[below]);
    }
}
