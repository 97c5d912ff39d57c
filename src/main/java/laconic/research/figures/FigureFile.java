package laconic.research.figures;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.Decimal;
import laconic.node.Column;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.Run;
import laconic.report.directory.ValidationCsv;
import laconic.report.page.Comparison;
import laconic.report.page.Downsampling;
import laconic.report.page.Losses;
import laconic.report.page.Page;
import laconic.report.page.Plot;
import laconic.report.page.SeedGroup;

/**
 * Exports a figure for a paper, one metric of several runs against another, as SVG, PDF, CSV or LaTeX.
 *
 * @param y the key of a column, with dashes or underscores
 * @param x the key of the x axis's column, written like {@code y}
 * @param spread how several seeds are drawn
 * @param legend names and colours of the curves
 * @param width in points of 1/72 inch, the unit of {@code height} and {@code letters} too
 */
public record FigureFile(
        String y, String x, SeedSpread spread, Legend legend, double width, double height, double letters) {

    private static final String BYTES = "bytes";
    private static final String BATCH_LOSS = "batch_loss";
    private static final double DECADES_MIN = 2;
    private static final int POINTS_MAX = 1000;
    /** The ratio of two runs' lengths beyond which the shorter curve is only a line at the edge. */
    private static final double LENGTHS_MAX = 10;

    /** Whether the file's extension is a supported format. */
    public static boolean supports(Path file) {
        return Stream.of(".svg", ".pdf", ".csv", ".tex").anyMatch(file.toString()::endsWith);
    }

    /** @throws IllegalArgumentException if the runs lack a quantity; the message lists the available ones */
    private Plot plot(List<Run> given) {
        List<Run> runs =
                showsTrainers(given) ? given.stream().map(Run::validated).toList() : given;
        String up = column(given);
        String across = key(x.equals(BYTES) ? Run.TOTAL_BYTES : x, Page.xAxes(runs));
        boolean log = spansDecades(runs, up);
        List<String> labels = Comparison.labels(runs);
        List<Plot.Curve> curves = new ArrayList<>();
        for (SeedGroup group : legend.of(runs)) {
            List<Plot.Curve> members = group.members().stream()
                    .map(i -> curve(labels.get(i), runs.get(i), across, up))
                    .toList();
            if (members.size() > 1
                    && spread == SeedSpread.EACH
                    && legend.entries().isEmpty()) {
                curves.addAll(members);
            } else if (members.size() > 1 && spread == SeedSpread.EACH) {
                for (int m = 0; m < members.size(); m++) {
                    long seed = runs.get(group.members().get(m)).seed();
                    curves.add(members.get(m)
                            .named(group.label() + ", seed " + seed)
                            .in(group.style()));
                }
            } else {
                Plot.Curve one = members.get(0);
                curves.add((members.size() > 1 ? spread.of(group.label(), members, up) : one.named(group.label()))
                        .in(group.style()));
            }
        }
        Plot.Axis wide = Page.axis(across).logarithmic(differInLength(runs, across));
        String name = showsTrainers(given) ? Losses.VALIDATION : up.equals(BATCH_LOSS) ? Losses.TRAINING : null;
        Plot.Axis high = name == null ? Page.axis(up, runs) : new Plot.Axis(name, false);
        return new Plot(y + " against " + x, wide, high.logarithmic(log), curves);
    }

    private boolean showsTrainers(List<Run> runs) {
        return Losses.areOfTrainers(runs)
                && List.of(Column.LOSS.key(), ValidationCsv.LAST).contains(y.replace('-', '_'));
    }

    private String column(List<Run> runs) {
        return showsTrainers(runs) ? Column.LOSS.key() : key(y, Page.yAxes(runs));
    }

    /** Sentences on curves that may mislead. */
    public List<String> remarks(List<Run> runs) {
        return showsTrainers(runs) ? Losses.remarksOfTrainers(runs) : Losses.remarks(runs, column(runs));
    }

    private static boolean differInLength(List<Run> runs, String x) {
        DoubleSummaryStatistics ends = runs.stream()
                .mapToDouble(run -> run.column(x)[run.rows() - 1])
                .filter(end -> end > 0)
                .summaryStatistics();
        return ends.getMax() > LENGTHS_MAX * ends.getMin();
    }

    private static String key(String asked, List<String> available) {
        String key = asked.replace('-', '_');
        return available.stream()
                .filter(each -> each.equals(key) || (each + "s").equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(asked + " is not known of these runs; known are "
                        + available.stream().map(each -> each.replace('_', '-')).collect(Collectors.joining(", "))));
    }

    private static Plot.Curve curve(String label, Run run, String x, String y) {
        int[] rows = Downsampling.rows(List.of(run), POINTS_MAX).get(0);
        double[] across = run.column(x);
        double[] up = run.column(y);
        return new Plot.Curve(
                label,
                Arrays.stream(rows).mapToDouble(i -> across[i]).toArray(),
                Arrays.stream(rows).mapToDouble(i -> up[i]).toArray());
    }

    private static boolean spansDecades(List<Run> runs, String key) {
        double[] all = runs.stream()
                .flatMapToDouble(run -> Arrays.stream(run.column(key)))
                .filter(Double::isFinite)
                .toArray();
        double[] positive =
                Arrays.stream(all).filter(value -> value > 0).sorted().toArray();
        return 2 * positive.length > all.length
                && Math.log10(positive[positive.length - 1] / positive[0]) > DECADES_MIN;
    }

    /** The caption's note on the runs' seeds; empty if none is needed. */
    public String caption(List<Run> runs) {
        return spread.caption(runs, column(runs));
    }

    /** Writes the figure atomically, in the format of the file's extension. */
    public void write(List<Run> runs, Path file) throws IOException {
        Plot plot = plot(runs);
        String name = file.toString();
        if (name.endsWith(".pdf")) {
            AtomicFile.write(file, out -> Pdf.write(PlotLayout.of(plot, width, height, letters), out));
            return;
        }
        String text = name.endsWith(".csv")
                ? csv(plot)
                : name.endsWith(".tex")
                        ? Latex.figure(plot, width, height, caption(runs))
                        : PlotLayout.of(plot, width, height, letters).svg();
        AtomicFile.write(file, text);
    }

    private String csv(Plot plot) {
        boolean bands = plot.curves().stream().anyMatch(curve -> curve.low().length > 0);
        StringBuilder text = new StringBuilder("curve," + x.replace('-', '_') + "," + y.replace('-', '_'))
                .append(bands ? ",low,high\n" : "\n");
        for (Plot.Curve curve : plot.curves()) {
            for (int i = 0; i < curve.x().length; i++) {
                text.append('"').append(curve.label().replace("\"", "\"\"")).append("\",");
                text.append(Decimal.exact(curve.x()[i])).append(',').append(Decimal.exact(curve.y()[i]));
                if (bands) {
                    text.append(
                            curve.low().length == 0
                                    ? ",,"
                                    : "," + Decimal.exact(curve.low()[i]) + "," + Decimal.exact(curve.high()[i]));
                }
                text.append('\n');
            }
        }
        return text.toString();
    }
}
