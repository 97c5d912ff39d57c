package laconic.research.figures;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import laconic.report.page.CurveStyle;
import laconic.report.page.Plot;
import laconic.research.figures.Drawing.Anchor;
import laconic.research.figures.Drawing.Path;
import laconic.research.figures.Drawing.Shape;
import laconic.research.figures.Drawing.Text;

/**
 * Lays out a plot as a vector drawing for print: legend, axes and curves, all scaled to the font size.
 *
 * @param em the font size, the unit of all lengths
 */
record PlotLayout(Plot plot, double width, double height, double em, List<Shape> shapes) {

    private static final String INK = "#000000";
    private static final String GRID = "#dddddd";
    private static final double BAND_OPACITY = 0.18;
    private static final int FEW_POINTS = 16;

    /** In font sizes: the distance between a curve's markers, and a marker's radius. */
    private static final double MARKERS_APART = 6;

    private static final double MARKER_SIZE = 0.27;
    private static final double FRAME = 1.45;

    /** Lays out a plot. Width, height and font size are in points of 1/72 inch. */
    static Drawing of(Plot plot, double width, double height, double size) {
        return new PlotLayout(plot, width, height, size, new ArrayList<>()).drawing();
    }

    private Drawing drawing() {
        AxisScale across =
                AxisScale.of(plot.x(), plot.curves().stream().flatMapToDouble(curve -> DoubleStream.of(curve.x())), 0);
        AxisScale up = AxisScale.of(
                plot.y(),
                plot.curves().stream()
                        .flatMapToDouble(curve ->
                                Stream.of(curve.y(), curve.low(), curve.high()).flatMapToDouble(DoubleStream::of)),
                0.04);
        double top = legend() + 0.6 * em;
        double bottom = height - 2.9 * em;
        List<AxisScale.Tick> rows = up.ticks((int) Math.max(3, (bottom - top) / (3.2 * em)));
        double widest = rows.stream()
                .mapToDouble(tick -> text(tick, 0, 0, Anchor.END).width())
                .max()
                .orElse(0);
        double left = 1.7 * em + widest + 0.5 * em;
        double right = width - 1.2 * em;
        for (AxisScale.Tick tick : rows) {
            double y = bottom - (tick.place() - up.low()) / (up.high() - up.low()) * (bottom - top);
            shapes.add(Path.line(left, y, right, y, GRID, 0.05 * em));
            shapes.add(text(tick, left - 0.5 * em, y + 0.35 * em, Anchor.END));
        }
        for (AxisScale.Tick tick : across.ticks((int) Math.max(3, (right - left) / (5 * em)))) {
            double x = left + (tick.place() - across.low()) / (across.high() - across.low()) * (right - left);
            shapes.add(Path.line(x, top, x, bottom, GRID, 0.05 * em));
            shapes.add(text(tick, x, bottom + 1.15 * em, Anchor.MIDDLE));
        }
        double[] box = {left, right, bottom, top};
        for (int c = 0; c < plot.curves().size(); c++) {
            band(plot.curves().get(c), plot.style(c), across, up, box);
        }
        for (int c = 0; c < plot.curves().size(); c++) {
            curve(plot.curves().get(c), c, across, up, box);
        }
        shapes.add(Path.line(left, bottom, right, bottom, INK, 0.07 * em));
        shapes.add(Path.line(left, bottom, left, top, INK, 0.07 * em));
        if (across.zero()) {
            gap(left + AxisScale.ZERO_SHARE / 2 * (right - left), bottom);
        }
        shapes.add(new Text((left + right) / 2, height - 0.5 * em, Anchor.MIDDLE, em, across.label(), "", false));
        shapes.add(new Text(em, (top + bottom) / 2, Anchor.MIDDLE, em, up.label(), "", true));
        return new Drawing(width, height, shapes);
    }

    private Text text(AxisScale.Tick tick, double x, double y, Anchor anchor) {
        return new Text(x, y, anchor, 0.9 * em, tick.text(), tick.raised(), false);
    }

    /** Draws the legend from left to right, in as many columns as fit. Returns its lower edge. */
    private double legend() {
        int count = plot.curves().size();
        if (count < 2) {
            return 0;
        }
        double[] widths = plot.curves().stream()
                .mapToDouble(curve -> 4.1 * em + Typeface.width(curve.label(), 0.9 * em))
                .toArray();
        int columns = count;
        while (columns > 1 && Arrays.stream(columns(widths, columns)).sum() > width - 0.4 * em) {
            columns--;
        }
        double[] places = columns(widths, columns);
        double y = 1.1 * em;
        for (int c = 0; c < count; c++) {
            double x = em + Arrays.stream(places, 0, c % columns).sum();
            y = (1.1 + 1.25 * (c / columns)) * em;
            shapes.add(line(new double[] {x, x + 2.4 * em}, new double[] {y - 0.3 * em, y - 0.3 * em}, plot.style(c)));
            marker(x + 1.2 * em, y - 0.3 * em, plot.style(c));
            String label = plot.curves().get(c).label();
            shapes.add(new Text(x + 2.8 * em, y, Anchor.START, 0.9 * em, label, "", false));
        }
        return y;
    }

    /** The column widths when entries fill the columns from left to right. */
    private static double[] columns(double[] widths, int columns) {
        double[] widest = new double[columns];
        for (int c = 0; c < widths.length; c++) {
            widest[c % columns] = Math.max(widest[c % columns], widths[c]);
        }
        return widest;
    }

    private Path line(double[] x, double[] y, CurveStyle style) {
        double stroke = 0.11 * em;
        double[] dash =
                DoubleStream.of(style.dashes()).map(length -> length * stroke).toArray();
        return new Path(x, y, false, style.colour(), 1, stroke, dash);
    }

    /** Draws an axis break: two strokes through the x axis. */
    private void gap(double x, double y) {
        for (double at : new double[] {x - 0.15 * em, x + 0.15 * em}) {
            shapes.add(Path.line(at - 0.12 * em, y + 0.3 * em, at + 0.12 * em, y - 0.3 * em, INK, 0.07 * em));
        }
    }

    /** Splits a curve at missing points. Each piece is a start index and an exclusive end. */
    private static List<int[]> pieces(Plot.Curve curve, AxisScale across, AxisScale up) {
        List<int[]> pieces = new ArrayList<>();
        int from = 0;
        for (int i = 0; i <= curve.x().length; i++) {
            if (i == curve.x().length
                    || !Double.isFinite(across.share(curve.x()[i]))
                    || !Double.isFinite(up.share(curve.y()[i]))) {
                if (i > from) {
                    pieces.add(new int[] {from, i});
                }
                from = i + 1;
            }
        }
        return pieces;
    }

    /** @param box left, right, lower and upper edge */
    private void band(Plot.Curve curve, CurveStyle style, AxisScale across, AxisScale up, double[] box) {
        for (int[] piece : curve.low().length == 0 ? List.<int[]>of() : pieces(curve, across, up)) {
            int count = piece[1] - piece[0];
            double[] x = new double[2 * count];
            double[] y = new double[2 * count];
            for (int k = 0; k < count; k++) {
                int at = piece[0] + k;
                x[k] = box[0] + across.share(curve.x()[at]) * (box[1] - box[0]);
                x[2 * count - 1 - k] = x[k];
                y[k] = box[2] - within(up.share(curve.high()[at])) * (box[2] - box[3]);
                y[2 * count - 1 - k] = box[2] - within(up.share(curve.low()[at])) * (box[2] - box[3]);
            }
            if (count > 1) {
                shapes.add(new Path(x, y, true, style.colour(), BAND_OPACITY, 0, new double[] {}));
            }
        }
    }

    private void curve(Plot.Curve curve, int number, AxisScale across, AxisScale up, double[] box) {
        CurveStyle style = plot.style(number);
        boolean few = plot.curves().stream().allMatch(each -> each.x().length <= FEW_POINTS);
        boolean several = plot.curves().size() > 1;
        List<double[]> markers = new ArrayList<>();
        double[] last = null;
        for (int[] piece : pieces(curve, across, up)) {
            double[] x = new double[piece[1] - piece[0]];
            double[] y = new double[x.length];
            for (int k = 0; k < x.length; k++) {
                x[k] = box[0] + across.share(curve.x()[piece[0] + k]) * (box[1] - box[0]);
                y[k] = box[2] - up.share(curve.y()[piece[0] + k]) * (box[2] - box[3]);
                last = new double[] {x[k], y[k]};
                if (few) {
                    markers.add(last);
                }
            }
            if (x.length > 1) {
                shapes.add(line(x, y, style));
            }
            if (several && !few) {
                // Staggers the markers of overlapping curves.
                double first =
                        MARKERS_APART * em * (number + 0.5) / plot.curves().size();
                markers.addAll(along(x, y, first, MARKERS_APART * em));
            }
        }
        if (several && !few && last != null) {
            double[] end = last;
            markers.removeIf(at -> Math.hypot(at[0] - end[0], at[1] - end[1]) < MARKERS_APART / 3 * em);
            markers.add(end);
        }
        markers.forEach(at -> marker(at[0], at[1], style));
    }

    /** Points along a line, beginning at distance {@code first} and spaced by {@code apart}. */
    private static List<double[]> along(double[] x, double[] y, double first, double apart) {
        List<double[]> points = new ArrayList<>();
        double[] from = {x[0], y[0]};
        double due = first;
        for (int k = 1; k < x.length; k++) {
            int steps = (int) Math.ceil(Math.hypot(x[k] - x[k - 1], y[k] - y[k - 1]) / (apart / 50));
            for (int step = 1; step <= steps; step++) {
                double share = (double) step / steps;
                double[] at = {x[k - 1] + share * (x[k] - x[k - 1]), y[k - 1] + share * (y[k] - y[k - 1])};
                if (Math.hypot(at[0] - from[0], at[1] - from[1]) >= due) {
                    points.add(at);
                    from = at;
                    due = apart;
                }
            }
        }
        return points;
    }

    /** Clamps a band's end to the axis. */
    private static double within(double share) {
        return share > 0 ? Math.min(1, share) : 0;
    }

    private void marker(double x, double y, CurveStyle style) {
        shapes.add(polygon(x, y, style, FRAME * MARKER_SIZE * em, "#ffffff"));
        shapes.add(polygon(x, y, style, MARKER_SIZE * em, style.colour()));
    }

    private static Path polygon(double x, double y, CurveStyle style, double size, String colour) {
        double[][] corners = style.marker();
        double[] xs = Arrays.stream(corners).mapToDouble(at -> x + size * at[0]).toArray();
        double[] ys = Arrays.stream(corners).mapToDouble(at -> y + size * at[1]).toArray();
        return new Path(xs, ys, true, colour, 1, 0, new double[] {});
    }
}
